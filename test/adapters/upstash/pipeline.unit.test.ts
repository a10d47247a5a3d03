// Commands that are sent together over REST share a request. The interleavings that matter:
//
// 1. A runtime drops the microtask that would have sent the first command.
// 2. One command times out or fails while its neighbors still wait.
// 3. A proxy refuses the pipeline before it has run (403, 404, 405), or perhaps afterwards (400, 413).
// 4. After that, a command's own request is refused too.
// 5. The token is released, or the command times out, before the refusal arrives.
// 6. The connection drops, perhaps after the pipeline has run.
// 7. A command starts while a request is in flight, and may time out before the event loop turns.
import { Redis } from "@upstash/redis";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { isReleaseScript } from "../../../adapters/support/open-requests.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { classifyRedis } from "../../../src/backend/redis-errors.ts";
import type { Transport } from "../../../src/index.ts";
import { NAME_BY_SOURCE } from "../../../src/protocol/all.ts";
import { ACQUIRE, RELEASE } from "../../../src/protocol/lock-scripts.ts";
import { SIGNATURES } from "../../../src/protocol/signatures.ts";
import { faulty } from "../../../src/testing.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { rejection } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";
import { busyReply, errorResponse, hang, type RestStub, withRestStub } from "../../support/upstash/stub.ts";

const TOO_LARGE = "ERR max request size exceeded";
const SUSPENDED = "ERR This database has been suspended for exceeding the defined budget limit";

const acquire = (transport: Transport, key: string, timeout?: number) =>
  transport.eval(ACQUIRE, [key], [`token-${key}`], timeout);
const acquireBoth = (transport: Transport) => [acquire(transport, "a"), acquire(transport, "b")];
const sizesOf = ({ requests }: RestStub) => requests.map(({ commands }) => commands.length);
const failuresOf = async (calls: Promise<unknown>[]) => (await Promise.all(calls.map(rejection))).map(classifyRedis);

function releaseBoth(transport: Transport): Promise<unknown[]> {
  return Promise.all([transport.eval(RELEASE, ["a"], ["token-a"]), transport.eval(RELEASE, ["b"], ["token-b"])]);
}

describe("what shares a request", () => {
  test("commands that start together go to /pipeline, and each gets its own response", () =>
    withRestStub(async ({ transport, requests }) => {
      expect(await Promise.all(acquireBoth(transport))).toEqual([busyReply("a"), busyReply("b")]);
      expect(requests).toMatchObject([{ path: "/pipeline" }]);
    }));

  test("a lone command goes to the URL itself, and does not wait for a later one", () =>
    withRestStub(async ({ transport, requests }) => {
      const first = acquire(transport, "a");
      await undefined;
      await Promise.all([first, acquire(transport, "b")]);

      expect(requests).toMatchObject(Array(2).fill({ path: "", isPipeline: false }));
    }));

  test.for([
    ["/", "/pipeline"],
    ["/redis/", "/redis/pipeline"],
    ["/?region=eu", "/pipeline?region=eu"],
  ])("a URL that ends in %s has its pipeline at %s", ([ending, path]) =>
    withRestStub(async ({ url, requests }) => {
      await Promise.all(acquireBoth(upstash({ url: url + ending, token: "token" })));

      expect(requests).toMatchObject([{ path }]);
    }),
  );

  test("a command is sent although the microtask of an earlier one was dropped", () =>
    withRestStub(async ({ transport }) => {
      await withOwnFakeTimers(async () => {
        const resolve = vi.spyOn(Promise, "resolve").mockReturnValueOnce(new Promise(() => {}));
        const terminated = acquire(transport, "a");
        resolve.mockRestore();

        expect(await acquire(transport, "b")).toEqual(busyReply("b"));
        await terminated;
      });
    }));

  test("a request has at most 128 commands", () =>
    withRestStub(async (stub) => {
      await Promise.all(Array.from({ length: 257 }, (_, index) => acquire(stub.transport, `${index}`)));

      expect(sizesOf(stub)).toEqual([128, 128, 1]);
    }));

  test.for([
    { result: "x".repeat(16_000), sizes: [3] },
    { result: "x".repeat(16_001), sizes: [2, 1] },
    { result: "€".repeat(6000), sizes: [2, 1] },
  ])("a result above 16 kB goes alone: $sizes", ({ result, sizes }) =>
    withRestStub(async (stub) => {
      await Promise.all([stub.transport.eval(RELEASE, ["c"], ["token", result]), ...acquireBoth(stub.transport)]);

      expect(sizesOf(stub)).toEqual(sizes);
    }),
  );
});

describe("while a request is in flight", () => {
  /** Starts two commands in separate microtasks, and resolves to the sizes of their requests. */
  async function sendBehindAnother(stub: RestStub): Promise<number[]> {
    const gate = latch();
    stub.respond = async ({ commands }) => void (commands[0]?.includes("slow") && (await gate.opened));
    const slow = acquire(stub.transport, "slow");
    await undefined;

    const first = acquire(stub.transport, "a");
    await undefined;
    await Promise.all([first, acquire(stub.transport, "b")]);

    gate.open();
    await slow;
    return sizesOf(stub).slice(1);
  }

  test("the commands of one turn of the event loop share a request", () =>
    withRestStub(async (stub) => {
      expect(await sendBehindAnother(stub)).toEqual([2]);
    }));

  test("they are sent although timers are fake", () =>
    withRestStub((stub) =>
      withOwnFakeTimers(async () => {
        expect(await sendBehindAnother(stub)).toEqual([2]);
      }),
    ));

  test.for(["WebSocketPair", "EdgeRuntime"])("a runtime with %s still flushes after each microtask", (name) =>
    withRestStub(async (stub) => {
      vi.stubGlobal(name, {});
      onTestFinished(() => void vi.unstubAllGlobals());

      expect(await sendBehindAnother(stub)).toEqual([1, 1]);
    }),
  );

  test("once it has ended, a command no longer waits for the turn", () =>
    withRestStub(async (stub) => {
      await sendBehindAnother(stub);

      const first = acquire(stub.transport, "c");
      await undefined;
      await Promise.all([first, acquire(stub.transport, "d")]);

      expect(sizesOf(stub).slice(2)).toEqual([1, 1]);
    }));

  test("a command that times out before the turn ends is not sent", () =>
    withRestStub((stub) =>
      withOwnFakeTimers(async () => {
        const gate = latch();
        stub.respond = async () => void (stub.requests.length === 1 && (await gate.opened));
        const slow = acquire(stub.transport, "slow", 60_000);
        await undefined;

        const late = rejection(acquire(stub.transport, "a", 6000));
        const patient = acquire(stub.transport, "b", 60_000);
        vi.advanceTimersByTime(6000);

        expect(await late).toMatchObject({ message: "no response within 6000 ms" });
        expect(await patient).toEqual(busyReply("b"));
        gate.open();
        await slow;
        expect(sizesOf(stub)).toEqual([1, 1]);
      }),
    ));
});

describe("each command has its own outcome", () => {
  test("an error fails only its command, and does not show the REST token", () =>
    withRestStub(async (stub) => {
      const token = "a-long-secret-token";
      stub.respond = () => Response.json([{ error: `WRONGTYPE for ${token}` }, { result: 7 }]);

      expect(await Promise.allSettled(acquireBoth(upstash({ url: stub.url, token })))).toMatchObject([
        { reason: { message: "WRONGTYPE for <secret>" } },
        { value: 7 },
      ]);
    }));

  test("a timeout fails only its command, and the request is aborted with the last one", () =>
    withRestStub((stub) =>
      withOwnFakeTimers(async () => {
        stub.respond = hang;
        const short = rejection(acquire(stub.transport, "a", 6000));
        const long = rejection(acquire(stub.transport, "b", 9000));

        await vi.advanceTimersByTimeAsync(6000);
        expect(await short).toMatchObject({ message: "no response within 6000 ms" });
        expect(stub.requests[0]?.init.signal?.aborted).toBe(false);

        await vi.advanceTimersByTimeAsync(3000);
        expect(await long).toMatchObject({ message: "no response within 9000 ms" });
        expect(stub.requests[0]?.init.signal?.aborted).toBe(true);
        expect(stub.requests).toHaveLength(1);
      }),
    ));

  test("commands with nearly the same limit time out together, so that their retries share a request", () =>
    withRestStub((stub) =>
      withOwnFakeTimers(async () => {
        stub.respond = () => (stub.requests.length === 1 ? new Promise<never>(() => {}) : undefined);
        const retries = [6000, 6001, 6002].map((limit) =>
          acquire(stub.transport, `${limit}`, limit).catch(() => acquire(stub.transport, `${limit}`)),
        );

        await vi.advanceTimersByTimeAsync(6002);
        await Promise.all(retries);

        expect(sizesOf(stub)).toEqual([3, 3]);
      }),
    ));

  test("a hanging pipeline blocks no later one", () =>
    withRestStub(async (stub) => {
      const gate = latch();
      stub.respond = async () => void (stub.requests.length === 1 && (await gate.opened));
      const hanging = acquireBoth(stub.transport);
      await expect.poll(() => sizesOf(stub)).toEqual([2]);

      await Promise.all(acquireBoth(stub.transport));

      gate.open();
      await Promise.all(hanging);
      expect(sizesOf(stub)).toEqual([2, 2]);
    }));

  test.for([[{ result: "OK" }], [[{ result: "OK" }]], [[null, {}]], [null]])(
    "the response %j is nobody's result, and leaves both commands in doubt",
    ([body]) =>
      withRestStub(async (stub) => {
        stub.respond = () => Response.json(body);

        expect(await failuresOf(acquireBoth(stub.transport))).toMatchObject(Array(2).fill({ refused: false }));
        expect(sizesOf(stub)).toEqual([2]);
      }),
  );

  test("a pipeline whose connection drops is resent as one", () =>
    withRestStub(async (stub) => {
      stub.respond = () => (stub.requests.length === 1 ? Promise.reject(new TypeError("fetch failed")) : undefined);

      await releaseBoth(stub.transport);

      expect(sizesOf(stub)).toEqual([2, 2]);
    }));
});

describe("a pipeline whose connection drops", () => {
  const drop = () => Promise.reject(new TypeError("fetch failed"));
  const acquireMany = ({ transport }: RestStub) =>
    Array.from({ length: 100 }, (_, key) => acquire(transport, `${key}`));

  test("gets past the dead connections that concurrent requests have left", () =>
    withRestStub(async (stub) => {
      stub.respond = () => (stub.requests.length <= 16 ? drop() : undefined);

      await Promise.all(acquireMany(stub));

      expect(sizesOf(stub)).toEqual(Array(17).fill(100));
    }));

  test("leaves a Worker most of its 50 subrequests in an outage", () =>
    withRestStub(async (stub) => {
      stub.respond = drop;

      await failuresOf(acquireMany(stub));

      expect(stub.requests.length).toBeLessThanOrEqual(21);
    }));

  test.for([
    { kind: "the pipeline", respond: () => errorResponse(429, "Too Many Requests") },
    { kind: "each command", respond: () => Response.json(Array(2).fill({ error: "OOM" })) },
    { kind: "the pipeline and then each command", respond: () => errorResponse(403, "Forbidden") },
  ])("stays in doubt if the server then refuses $kind", ({ respond }) =>
    withRestStub(async (stub) => {
      stub.respond = () => (stub.requests.length === 1 ? drop() : respond());

      expect(await failuresOf(acquireBoth(stub.transport))).toMatchObject(Array(2).fill({ refused: false }));
    }),
  );

  test("is resent without an acquisition whose token has been released", () =>
    withRestStub(async (stub) => {
      stub.respond = async () => {
        if (stub.requests.length > 1) return undefined;
        await stub.transport.eval(RELEASE, ["a"], ["token-a"]);
        return drop();
      };
      const released = failuresOf([acquire(stub.transport, "a")]);

      expect(await acquire(stub.transport, "b")).toEqual(busyReply("b"));
      expect(await released).toMatchObject([{ refused: false }]);
      expect(sizesOf(stub)).toEqual([2, 1, 1]);
    }));
});

describe("a refused pipeline", () => {
  const REFUSALS = [
    { status: 400, mayHaveRun: true },
    { status: 413, mayHaveRun: true },
    { status: 403, mayHaveRun: false },
    { status: 404, mayHaveRun: false },
    { status: 405, mayHaveRun: false },
  ];

  test.for(REFUSALS)("after $status, its commands are sent one by one", ({ status }) =>
    withRestStub(async (stub) => {
      stub.respond = ({ isPipeline }) => (isPipeline ? new Response("No", { status }) : undefined);

      expect(await Promise.all(acquireBoth(stub.transport))).toEqual([busyReply("a"), busyReply("b")]);
      expect(sizesOf(stub)).toEqual([2, 1, 1]);
    }),
  );

  test.for([
    { status: 429, error: "Too Many Requests", failure: { refused: true, situation: "rate-limited" } },
    { status: 200, error: "Your database has been temporarily rate-limited", failure: { situation: "rate-limited" } },
    { status: 401, error: "Unauthorized", failure: { refused: true, retryable: false } },
    { status: 403, error: SUSPENDED, failure: { refused: true, retryable: false, kind: "capacity" } },
    { status: 503, error: "Service Unavailable", failure: { refused: false, retryable: true } },
  ])("after $status, every command fails without another request", ({ status, error, failure }) =>
    withRestStub(async (stub) => {
      stub.respond = () => errorResponse(status, error);

      expect(await failuresOf(acquireBoth(stub.transport))).toMatchObject([failure, failure]);
      expect(sizesOf(stub)).toEqual([2]);
    }),
  );

  test.for(REFUSALS)("after $status, a refused acquisition stays in doubt: $mayHaveRun", ({ status, mayHaveRun }) =>
    withRestStub(async (stub) => {
      stub.respond = ({ isPipeline, commands }) => {
        if (isPipeline) return errorResponse(status, TOO_LARGE);
        return commands[0]?.[3] === "a" ? errorResponse(429, "Too Many Requests") : errorResponse(422, "Not today");
      };

      expect(await failuresOf(acquireBoth(stub.transport))).toMatchObject([
        { refused: !mayHaveRun, retryable: true, situation: "rate-limited" },
        { refused: !mayHaveRun, retryable: false, text: "HTTP 422: Not today" },
      ]);
      expect(sizesOf(stub)).toEqual([2, 1, 1]);
    }),
  );

  test("a release that is too large by itself is still refused, so that it can drop its result", () =>
    withRestStub(async (stub) => {
      stub.respond = () => errorResponse(400, TOO_LARGE);
      const releases = ["a", "b"].map((key) => stub.transport.eval(RELEASE, [key], [key]));

      expect(await failuresOf(releases)).toMatchObject(Array(2).fill({ refused: true }));
    }));

  test.for(REFUSALS)("after $status, an acquisition whose token was released is not sent", ({ status, mayHaveRun }) =>
    withRestStub(async (stub) => {
      stub.respond = async ({ isPipeline }) => {
        if (!isPipeline) return undefined;
        await stub.transport.eval(RELEASE, ["a"], ["token-a"]);
        await stub.transport.eval(RELEASE, ["b"], ["token-b"]);
        return errorResponse(status, TOO_LARGE);
      };
      const calls = [acquire(stub.transport, "a"), stub.transport.set("b", "token-b", { nx: true, px: 1000 })];

      expect(await failuresOf(calls)).toMatchObject(Array(2).fill({ situation: "overtaken", refused: !mayHaveRun }));
      expect(sizesOf(stub)).toEqual([2, 1, 1]);
    }),
  );

  test("a command that has timed out is not sent", () =>
    withRestStub((stub) =>
      withOwnFakeTimers(async () => {
        const gate = latch();
        stub.respond = ({ isPipeline }) => (isPipeline ? gate.opened.then(() => errorResponse(404, "No")) : undefined);
        const short = rejection(acquire(stub.transport, "a", 6000));
        const long = acquire(stub.transport, "b", 9000);

        await vi.advanceTimersByTimeAsync(6000);
        gate.open();

        expect(await long).toEqual(busyReply("b"));
        expect(await short).toMatchObject({ kind: "unanswered" });
        expect(sizesOf(stub)).toEqual([2, 1]);
      }),
    ));
});

test("an acquisition whose connection drops is not resent once its token has been released", () =>
  withRestStub(async (stub) => {
    stub.respond = async () => {
      if (stub.requests.length > 1) return undefined;
      await stub.transport.eval(RELEASE, ["a"], ["token-a"]);
      throw new TypeError("fetch failed");
    };

    expect(await failuresOf([acquire(stub.transport, "a")])).toMatchObject([{ refused: false }]);
    expect(stub.requests).toHaveLength(2);
  }));

test("the adapters recognize exactly the scripts that release", () => {
  for (const [script, name] of NAME_BY_SOURCE) {
    expect(isReleaseScript(script), name).toBe(SIGNATURES[name].kind === "release");
  }
});

test("an adapter declares whether it pipelines, and faulty passes that on", () => {
  const credentials = { url: "https://example.invalid", token: "token" };
  const transports = [
    upstash(credentials),
    upstash({ url: "http://127.0.0.1:7840", token: "local" }),
    // It batches commands too, but sends reads separately from scripts.
    upstash(new Redis(credentials)),
    memory(),
  ];
  const expected = [true, true, false, false];

  expect(transports.map(({ pipelines }) => !!pipelines)).toEqual(expected);
  expect(transports.map((transport) => !!faulty(transport).pipelines)).toEqual(expected);
});
