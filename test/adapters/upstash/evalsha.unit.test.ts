// Over REST, a script goes by its hash once the server has run its source. The interleavings that matter:
//
// 1. The server forgets its scripts between two commands, once or every time.
// 2. The token is released while the NOSCRIPT for its acquisition is on its way.
// 3. A proxy or a mock responds to a hash with anything at all.
// 4. A gateway fails after it has forwarded the hash, and the source is then refused.
import { createHash } from "node:crypto";
import { describe, expect, test, vi } from "vitest";
import { isReleaseScript } from "../../../adapters/support/open-requests.ts";
import { findHash, hashInBackground } from "../../../adapters/support/script-hashes.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { classifyRedis } from "../../../src/backend/redis-errors.ts";
import { NAME_BY_SOURCE } from "../../../src/protocol/all.ts";
import { ACQUIRE, EXTEND, RELEASE } from "../../../src/protocol/lock-scripts.ts";
import { QUEUE_RELEASE } from "../../../src/protocol/queue-scripts.ts";
import { SHARED_QUERY } from "../../../src/protocol/shared-scripts.ts";
import { SIGNATURES } from "../../../src/protocol/signatures.ts";
import { outcome, rejection } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";
import {
  busyReply,
  errorResponse,
  hang,
  type RestStub,
  type StubRequest,
  withRestStub,
} from "../../support/upstash/stub.ts";

const noScript = () => errorResponse(400, "NOSCRIPT No matching script. Please use EVAL.");
const isHash = ({ commands }: StubRequest) => commands[0]?.[0] === "EVALSHA";

const run = ({ transport }: RestStub, script = ACQUIRE, timeout = 5000) =>
  transport.eval(script, ["key"], ["token"], timeout);

/** Returns the names of the commands that were sent since the last call. */
const takeNames = ({ requests }: RestStub) =>
  requests.splice(0).flatMap(({ commands }) => commands.map(([name]) => name));

/** Runs the script's source, and waits until its hash is available. The adapter does not hash most releases. */
async function load(stub: RestStub, script = ACQUIRE): Promise<void> {
  await run(stub, script);
  const source = `${stub.requests.splice(0)[0]?.commands[0]?.[1]}`;
  if (isReleaseScript(script)) hashInBackground(source);
  await expect.poll(() => findHash(source)).toBeTruthy();
}

function respondToHashes(stub: RestStub, respond: RestStub["respond"]): void {
  stub.respond = (request) => (isHash(request) ? respond(request) : undefined);
}

describe("when a hash is sent", () => {
  test("it is the SHA-1 of the source with its key-locking flag", () =>
    withRestStub(async (stub) => {
      await load(stub);

      expect(await run(stub)).toEqual(busyReply("key"));
      const hash = createHash("sha1").update(`#!lua flags=allow-key-locking${ACQUIRE}`).digest("hex");
      expect(stub.requests).toMatchObject([{ commands: [["EVALSHA", hash, "1", "key", "token"]] }]);
    }));

  test("a new adapter sends it to the same server, but not to another", () =>
    withRestStub(async (stub) => {
      await load(stub);

      for (const url of [stub.url, `${stub.url}/other`, stub.url]) {
        await run({ ...stub, transport: upstash({ url, token: "token" }) });
      }

      expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVALSHA"]);
    }));

  test("another token may lead to another database, which gets the source", () =>
    withRestStub(async (stub) => {
      await load(stub);

      await run({ ...stub, transport: upstash({ url: stub.url, token: "another" }) });

      expect(takeNames(stub)).toEqual(["EVAL"]);
    }));

  test("a source that has failed does not count as loaded", () =>
    withRestStub(async (stub) => {
      await load({ ...stub, transport: upstash({ url: `${stub.url}/other`, token: "token" }) });
      stub.respond = () => errorResponse(503, "Service Unavailable");

      for (let turn = 0; turn < 2; turn++) await rejection(run(stub));

      expect(takeNames(stub)).toEqual(["EVAL", "EVAL"]);
    }));

  test("only the plain release goes by its hash if it has a receipt", () =>
    withRestStub(async (stub) => {
      const releases = [
        [RELEASE, ["token", "0", "", "rename"]],
        [QUEUE_RELEASE, ["token", "0", "", "rename", "", "", "rename"]],
      ] as const;
      for (const [script, args] of releases) {
        await load(stub, script);
        for (let turn = 0; turn < 2; turn++) await stub.transport.eval(script, ["key"], [...args]);

        expect(takeNames(stub)).toEqual(["EVAL", script === RELEASE ? "EVALSHA" : "EVAL"]);
      }
    }));

  test("a release without a receipt carries its source", () =>
    withRestStub(async (stub) => {
      const releases = [...NAME_BY_SOURCE].filter(([, name]) => SIGNATURES[name].kind === "release");
      for (const [script] of releases) await load(stub, script);

      for (const [script] of releases) await run(stub, script);

      expect(new Set(takeNames(stub))).toEqual(new Set(["EVAL"]));
    }));

  test("so does a command with less than a second left", () =>
    withRestStub(async (stub) => {
      await load(stub);

      for (const timeout of [999, 1000]) await run(stub, ACQUIRE, timeout);

      expect(takeNames(stub)).toEqual(["EVAL", "EVALSHA"]);
    }));

  test("so does a script whose response could not be told from a mock's", () =>
    withRestStub(async (stub) => {
      stub.respond = () => Response.json({ result: 1 });
      await load(stub, "return redis.call('INCR', KEYS[1])");

      await run(stub, "return redis.call('INCR', KEYS[1])");

      expect(takeNames(stub)).toEqual(["EVAL"]);
    }));

  test.for([
    { script: ACQUIRE, result: 1_798_765_432_109_877 },
    { script: SHARED_QUERY, result: ["=900 token"] },
    { script: SHARED_QUERY, result: [] },
  ])("the response $result needs no second request", ({ script, result }) =>
    withRestStub(async (stub) => {
      stub.respond = () => Response.json({ result });
      await load(stub, script);

      expect(await run(stub, script)).toEqual(result);
      expect(takeNames(stub)).toEqual(["EVALSHA"]);
    }),
  );
});

describe("after NOSCRIPT", () => {
  test("every script is sent with its source once, and then by its hash again", () =>
    withRestStub(async (stub) => {
      for (const script of [ACQUIRE, EXTEND]) await load(stub, script);

      for (let flush = 0; flush < 3; flush++) {
        respondToHashes(stub, noScript);
        for (const script of [ACQUIRE, EXTEND]) await run(stub, script);
        stub.respond = () => undefined;
        await run(stub);

        expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVAL", "EVALSHA"]);
      }
    }));

  test("the commands of a pipeline are repeated together, and count as one refusal", () =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, ({ commands }) => Response.json(commands.map(() => ({ error: "NOSCRIPT" }))));
      await Promise.all([run(stub), run(stub), run(stub)]);
      stub.respond = () => undefined;
      await run(stub);

      expect(stub.requests).toHaveLength(3);
      expect(takeNames(stub).slice(-2)).toEqual(["EVAL", "EVALSHA"]);
    }));

  test("a server that never keeps a script soon gets only sources", () =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, noScript);

      for (let turn = 0; turn < 4; turn++) await run(stub);

      expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVALSHA", "EVAL", "EVAL", "EVAL"]);
    }));

  test("the source is not sent if the token has been released", () =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, async () => {
        await run(stub, RELEASE);
        return noScript();
      });

      expect(classifyRedis(await rejection(run(stub)))).toMatchObject({ situation: "overtaken", refused: true });
      expect(stub.requests).toHaveLength(2);
    }));
});

describe("after any other response to a hash", () => {
  const FAILURES: Record<string, RestStub["respond"]> = {
    "an error page": () => new Response("Bad Gateway", { status: 502 }),
    "a dropped connection": () => Promise.reject(new TypeError("fetch failed")),
  };
  const REFUSALS: Record<string, RestStub["respond"]> = {
    "an ACL's error": () => errorResponse(400, "NOPERM this user has no permissions to run this command"),
    "an allow list's error": () => errorResponse(403, "Command not allowed"),
    "a rate limiter's result": () => Response.json({ result: [9, 10] }),
    "an empty list": () => Response.json({ result: [] }),
    "the number 1": () => Response.json({ result: 1 }),
    null: () => Response.json({ result: null }),
    OK: () => Response.json({ result: "OK" }),
  };

  test.for(Object.entries({ ...FAILURES, ...REFUSALS }))("%s leads to the source from then on", ([, respond]) =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, respond);

      for (let turn = 0; turn < 3; turn++) expect(await run(stub)).toEqual(busyReply("key"));

      expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVAL", "EVAL"]);
    }),
  );

  test.for(Object.entries({ ...FAILURES, ...REFUSALS }))(
    "%s only ends hashes that have worked before if it is a refusal",
    ([kind, respond]) =>
      withRestStub(async (stub) => {
        await load(stub);
        await run(stub);
        respondToHashes(stub, respond);
        await run(stub);
        stub.respond = () => undefined;

        await run(stub);

        expect(takeNames(stub).at(-1)).toBe(kind in FAILURES ? "EVALSHA" : "EVAL");
      }),
  );

  test("an outage costs one extra request, and does not end hashes", () =>
    withRestStub(async (stub) => {
      await load(stub);
      stub.respond = () => errorResponse(503, "Service Unavailable");
      for (let turn = 0; turn < 2; turn++) await rejection(run(stub));
      stub.respond = () => undefined;
      for (let turn = 0; turn < 2; turn++) await run(stub);

      expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVAL", "EVAL", "EVALSHA"]);
    }));

  test.for([
    { kind: "a rate limit", respond: () => errorResponse(429, "Too Many Requests") },
    { kind: "an exhausted quota", respond: () => errorResponse(400, "ERR max requests limit exceeded") },
    {
      kind: "a framework's signal",
      respond: () => Promise.reject(Object.assign(new Error("render"), { digest: "X" })),
    },
  ])("$kind is not followed by the source", ({ respond }) =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, respond);

      await rejection(run(stub));

      expect(takeNames(stub)).toEqual(["EVALSHA"]);
    }),
  );

  test("a proxy that never responds to a hash fails only one command", () =>
    withRestStub(async (stub) => {
      await load(stub);
      respondToHashes(stub, hang);

      await withOwnFakeTimers(async () => {
        const first = outcome(run(stub));
        await vi.advanceTimersByTimeAsync(5000);
        expect(await first).toMatchObject({ error: { kind: "unanswered" } });
      });
      for (let turn = 0; turn < 2; turn++) await run(stub);

      expect(takeNames(stub)).toEqual(["EVALSHA", "EVAL", "EVAL"]);
    }));

  test.for([
    { status: 408, refused: false },
    { status: 502, refused: false },
    { status: 403, refused: true },
  ])("after $status, a refusal of the source shows that nothing ran: $refused", ({ status, refused }) =>
    withRestStub(async (stub) => {
      await load(stub);
      stub.respond = (request) => (isHash(request) ? errorResponse(status, "No") : errorResponse(401, "Unauthorized"));

      expect(classifyRedis(await rejection(run(stub)))).toMatchObject({ kind: "authentication", refused });
    }),
  );
});
