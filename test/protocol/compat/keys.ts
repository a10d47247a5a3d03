/**
 * Keys that released versions wrote to Redis. They are verbatim, except that the fencing tokens are far in the future.
 */
export interface State {
  /** The values of the lock key and its auxiliary keys, by key prefix. */
  keys: Record<string, string>;
  /** The holder's lease, as `handOver` would serialize it. */
  lease?: { token: string; fence?: number };
  owner?: string;
  /** Whether the lock was released but is still kept by `minHold`. */
  kept?: boolean;
}

/** In the year 2100, in microseconds. */
export const FENCE = 4_102_444_800_000_000;

export const RECORD = "fence.7t5:";
export const QUEUE = "queue.b0v5:";
export const RESULT = "result.qdb:";
const MARK = "alive.dcr7:";
export const HOLDERS = "shared.nla:";

export const TAKEN: Record<string, State> = {
  held: {
    keys: { "": "tai8HFgYH5y4F6_D_UIjj3U:", [RECORD]: `${FENCE}+tai8HFgYH5y4F6_D_UIjj3U` },
    lease: { token: "tai8HFgYH5y4F6_D_UIjj3U:", fence: FENCE },
  },
  "held with an owner label": {
    keys: { "": "tXge9ygbIoUQOF7_AQFp-Mi: worker 7", [RECORD]: `${FENCE}+tXge9ygbIoUQOF7_AQFp-Mi` },
    lease: { token: "tXge9ygbIoUQOF7_AQFp-Mi: worker 7", fence: FENCE },
    owner: "worker 7",
  },
  "held after queuing, or over REST": {
    keys: { "": "ttiX7780v98jyyrWyla73Ja w1", [RECORD]: `${FENCE}+ttiX7780v98jyyrWyla73Ja.tYK0hXvHAFBUcxshNJOYcib` },
    lease: { token: "ttiX7780v98jyyrWyla73Ja w1", fence: FENCE },
    owner: "w1",
  },
  "held without a fencing token": {
    keys: { "": "tRVUpxN9-sqautSn89en1Kg:" },
    lease: { token: "tRVUpxN9-sqautSn89en1Kg:" },
  },
  "held while another process waits": {
    keys: { "": "tDpG9DyzRawoXcxTzUuypZV:", [RECORD]: `${FENCE}+tDpG9DyzRawoXcxTzUuypZV`, [MARK]: "1" },
    lease: { token: "tDpG9DyzRawoXcxTzUuypZV:", fence: FENCE },
  },
  "handed to the first waiter, unconfirmed": {
    keys: { "": "?tbZB0HYcNBqaC-KPIop_6ur w", [RECORD]: `${FENCE}+tbZB0HYcNBqaC-KPIop_6ur.tnVFEHIRWKz5j0Ndwk8yM8A` },
  },
  "handed by ab04b0e to a waiter that has already started": {
    keys: {
      "": "?tdBx0cbujQn-fId7YPZunxS: next",
      [RECORD]: `${FENCE}+tdBx0cbujQn-fId7YPZunxS.tSZobLHO3TV60KTTDHao1yb`,
    },
    lease: { token: "tdBx0cbujQn-fId7YPZunxS: next", fence: FENCE },
    owner: "next",
  },
  "handed by ab04b0e to a waiter that will share it": {
    keys: {
      "": "?tjqlixcJI3WO2fB6Bn6WwXD:3 next",
      [RECORD]: `${FENCE}+tjqlixcJI3WO2fB6Bn6WwXD.tc9mZcNoBmvcGfeI7ysV0_O`,
    },
  },
  "kept until its `minHold`": {
    keys: { "": ".tNjy1extGbG69y8ghAMCzPd:", [RECORD]: `${FENCE}+tNjy1extGbG69y8ghAMCzPd` },
    kept: true,
  },
};

/** A record with the last grant, a spent token, a force-released token and a token released on a quorum server. */
export const RECORDED: string = `${FENCE}+txkS-lLgqlUKYU1rhzn4QwA.tvf2iMy3JvxH5gjfJ0nil47!tOgfupilgO1UbYJUFxzI7DO,tUZcxj1EplQieH5O9MP8SVC`;

/** A shared lock of ab04b0e. Its holders are in a separate sorted set, scored by expiry. */
export const SHARED: Record<string, string> = {
  "": `t${FENCE}:`,
  [RECORD]: `${FENCE}+tJaCXQp5un8HR3vlK9HyEG9`,
};

/** The current holders, with no limit, limit 3 and limit 2. The fraction 0.5 marks a holder admitted from the queue. */
export const SHARING: Record<string, number> = {
  "tJaCXQp5un8HR3vlK9HyEG9:* r1": 60_000,
  "tB5G8Pwpj0oDMZN1jXv6ixX:3 r2": 50_000,
  "tEGQJxCqiNFoB8-tjAYxiqj:2 l3": 40_000.5,
};

/** A permit that was released but is still kept by `minHold`. */
export const SHARED_KEPT: Record<string, number> = { ".tXValRCxaLwFOSX2dWF6VFM:3 r3": 30_000 };

/** Former holders: one released its permit, and the other lost it (marked by the fraction 0.25). */
export const SHARED_BEFORE: Record<string, number> = {
  "tXValRCxaLwFOSX2dWF6VFM:3 r3": -100,
  "tEaE-lnGyvbYJUHVlk00UJH:3 r4": -0.75,
};

/** Holders of three permits, and of one with a limit of 1. */
export const WEIGHTED: Record<string, number> = {
  "tq3VnK0c8Zr1uYw-Lb7HdEa:5*3 heavy": 60_000,
  "tM4xGf_2sPj9TeRk6WoAyNc:1*1": 50_000,
};

/** The heavy holder's second and third permit. */
export const FURTHER_PERMITS: Record<string, number> = {
  ".tq3VnK0c8Zr1uYw-Lb7HdEa#2": 60_000,
  ".tq3VnK0c8Zr1uYw-Lb7HdEa#3": 60_000,
};

/** The longest that a released version keeps a queue entry without a new request, in milliseconds. */
export const LONGEST_PLACE = 11_000;

/** A queue entry written by ab04b0e. */
export interface Place {
  who: string;
  token: string;
  /** When it expires, in milliseconds from now. The current version ignores the fraction. */
  lapses: number;
  /** Whether a release hands the lock to this entry. */
  isNext: boolean;
}

const CHANNEL = "holdfast:tIT4KyxM2hmvab8UdKpc";
const LISTENING = "tsE0uyuqRbDeCPiOQoKSS3c: w1";
const POLLING = "tSX32MyaxkXVWbGjphgrQ_c";

export const PLACES: Record<string, Place> = {
  "is next even if its notification reaches no subscriber": {
    who: CHANNEL,
    token: LISTENING,
    lapses: LONGEST_PLACE,
    isNext: true,
  },
  "is next if PUBLISH cannot count its subscription": {
    who: CHANNEL,
    token: LISTENING,
    lapses: LONGEST_PLACE + 0.25,
    isNext: true,
  },
  "is next if it polls at the head of the queue": {
    who: POLLING,
    token: `${POLLING} p1`,
    lapses: LONGEST_PLACE + 0.25,
    isNext: true,
  },
  "is next if it polls rarely": { who: POLLING, token: `${POLLING} p1`, lapses: LONGEST_PLACE + 0.5, isNext: true },
  "is skipped if its entry has expired": { who: POLLING, token: `${POLLING} p1`, lapses: -99.75, isNext: false },
};
