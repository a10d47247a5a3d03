import { expect, test } from "vitest";
import { RespError } from "../redis/resp.ts";
import { upstashDialect } from "./dialect.ts";

/** Recorded from Redis 6.0.16, which `npm test` unpacks on Ubuntu 22.04. */
const SCRIPT_ERROR =
  "ERR Error running script (call to f_d3c21d0c2b9ca22f82737626a27bcaf5d288f99f): @user_script:1: WRONGTYPE Operation against a key holding the wrong kind of value";

test("the emulator gives Upstash's traceback for a script's error from Redis 6", () => {
  const reply = upstashDialect({}).fromRedis(new RespError(SCRIPT_ERROR));

  expect(String(reply)).toMatch(/ERR Error running script: @user_script:1: WRONGTYPE .*\nstack traceback:/);
});
