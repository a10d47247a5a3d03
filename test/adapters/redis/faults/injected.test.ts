import { Redis } from "ioredis";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { faulty } from "../../../../src/testing.ts";
import { rejection } from "../../../support/outcome.ts";

/** An error that the library does not retry. */
const REFUSED = Object.assign(new Error("NOAUTH"), { definitive: true });
const OUTAGE = { code: "BACKEND" };

test("fail, hang and loseReply behave the same with a real Redis as with memory()", async () => {
  const redis = new Redis(inject("redisUrl"));
  try {
    const network = faulty(ioredis(redis));
    const prefix = `${inject("redisPrefix")}faulty:`;
    const locks = createLocks(network, { prefix });
    const lease = await locks.acquire("x");
    // A refused release is sent again without its receipt.
    for (let copy = 0; copy < 2; copy++) network.next("fail", { on: "release", error: REFUSED });
    expect(await rejection(lease.extend("1m").then(() => lease.release()))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(1);
    await locks.forceRelease("x");
    network.next("hang", { on: "acquire" });
    expect(await rejection(locks.tryAcquire("x", { commandTimeout: "30ms" }))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(0);
    network.next("loseReply", { on: "acquire", error: REFUSED });
    expect(await rejection(locks.tryAcquire("x"))).toMatchObject(OUTAGE);
    expect(await redis.exists(`${prefix}x`)).toBe(1);
    await locks.forceRelease("x");
    await locks.close();
  } finally {
    redis.disconnect();
  }
});
