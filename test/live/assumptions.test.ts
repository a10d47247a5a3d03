// A check that cannot fail would mislead, so each one meets a database with its fault, here or in live.test.ts.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { assumptions } from "./assumptions.ts";
import { startEmulator } from "./run.ts";

type Fault = (url: string, init: RequestInit & { body: string }) => Promise<Response>;

const editRequest =
  (from: string, to: string): Fault =>
  (url, init) =>
    fetch(url, { ...init, body: init.body.replace(from, to) });

/** Passes what each command returns to a script through a Lua expression, in which it is `reply`. */
const editReplies = (expression: string): Fault =>
  editRequest("= redis.call,", `= function(...) local reply = redis.call(...) return ${expression} end,`);

const roundIntegers: Fault = async (url, init) => {
  const text = await (await fetch(url, init)).text();
  return new Response(text.replace(/\d{16}/, (digits) => Number(digits).toPrecision(14)));
};

const failWholePipeline: Fault = async (url, init) => {
  const body = await (await fetch(url, init)).json();
  const failure = [body].flat().find(({ error }) => error);
  return Response.json(failure ?? body, { status: failure ? 400 : 200 });
};

/** Runs a script's last statement by itself, so that time passes for the keys. */
const interruptScript: Fault = async (url, init) => {
  await fetch(url, init);
  await sleep(10);
  return editRequest("call('SET', key, 'value', 'PX', '1')", "")(url, init);
};

/** Like a gateway that decodes the path before it routes the request. */
const refuseInPath =
  (character: string): Fault =>
  async (url, init) =>
    url.includes(encodeURIComponent(character)) ? new Response("{}", { status: 404 }) : fetch(url, init);

const FAULTS: [check: string, fault: Fault, error: object][] = [
  ["each command of a pipeline has its own result or error", failWholePipeline, { actual: 400 }],
  ["a key-locked script can PUBLISH", refuseInPath("/"), { message: expect.stringContaining("404") }],
  ["a key-locked script can PUBLISH", refuseInPath("+"), { message: expect.stringContaining("404") }],
  ["a script's integer keeps 16 digits", roundIntegers, { actual: 1_798_765_432_109_900 }],
  ["a script gets an integer as a number", editReplies("tostring(reply)"), { actual: "string" }],
  ["a script gets a stored number as a string", editReplies("tonumber(reply) or reply"), { actual: "number" }],
  [
    "a script gets an empty array as a table",
    editReplies("#reply > 0 and reply"),
    { message: expect.stringContaining("attempt to get length") },
  ],
  [
    "a script gets members and scores in a flat table",
    editReplies("type(reply) == 'table' and { { reply[1], reply[2] }, { reply[3], reply[4] } }"),
    { actual: null },
  ],
  ["ZRANGE with REV counts ranks from the largest score", editRequest("'REV', ", ""), { actual: "c" }],
  [
    "ZRANGE with REV finds nothing beyond the last rank",
    editRequest("'2147483647', '2147483647'", "'-1', '-1'"),
    { actual: 2 },
  ],
  ["pcall catches the error of a command", editRequest("= redis.call,", "= redis.pcall,"), { actual: "true" }],
  [
    "a script can write after TIME",
    editRequest("call('TIME')", "call = function() error('no writes after TIME') end"),
    { message: expect.stringContaining("no writes after TIME") },
  ],
  ["no key expires while a script runs", interruptScript, { actual: null }],
];

test.for(FAULTS)("a database can fail the check that %s", async ([name, fault, error]) => {
  const { url, token } = (await startEmulator()).rest;
  const check = assumptions({ url, token, fetch: fault }, "live:").find((each) => each.name === name);

  await expect(check?.run()).rejects.toMatchObject(error);
});
