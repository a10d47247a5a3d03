/** The durations of a run, in milliseconds, and the size of its traffic. */
export interface Scale {
  isLong: boolean;
  ttl: number;
  commandTimeout: number;
  /** Replaces every timeout during the faults in which none should fire. */
  patience?: number;
  responseTimeout: number;
  connectTimeout: number;
  stall: number;
  /** How long the backend is down after the client was created. At full scale, it outlasts every client's first attempt. */
  lateStart: number;
  /** The `wait` of the calls that fail during a stall or an outage. */
  wait: number;
  /** The `maxOutage` of the calls that are expected to use it up. Other calls get `patience`, if there is one. */
  maxOutage: number;
  /** The `minHold` of a cron job, which has to outlast its `maxOutage`. */
  minHold: number;
  /** The shortest time for which a cron job's connections are refused. */
  blip: number;
  outage: {
    /**
     * How long each phase lasts. The second one outlasts the cleanup of the calls in the first, plus the time for which
     * a client may keep a command: 30 seconds in MongoDB's driver.
     */
    phases: [number, number];
    callsPerPhase: number;
    /** The TTL of those calls, which limits how long their cleanup is retried. */
    ttl: number;
  };
}

/** holdfast's defaults, the manual's client and cron options, and the durations that the README names. */
export const REAL: Scale = {
  isLong: true,
  ttl: 30_000,
  commandTimeout: 5000,
  responseTimeout: 10_000,
  connectTimeout: 5000,
  stall: 12_000,
  lateStart: 60_000,
  wait: 2000,
  maxOutage: 20_000,
  minHold: 30_000,
  blip: 10_000,
  outage: { phases: [10_000, 50_000], callsPerPhase: 100, ttl: 10_000 },
};

/** The TTL shrinks much less than the timeouts do, which leaves a holder time to spare on a busy machine. */
export const SHORT: Scale = {
  isLong: false,
  ttl: 24_000,
  commandTimeout: 3000,
  patience: 30_000,
  responseTimeout: 2000,
  connectTimeout: 2000,
  stall: 4000,
  lateStart: 2500,
  wait: 300,
  maxOutage: 4000,
  minHold: 60_000,
  blip: 500,
  outage: { phases: [1000, 7000], callsPerPhase: 20, ttl: 1000 },
};
