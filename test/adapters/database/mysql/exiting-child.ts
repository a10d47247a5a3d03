// Uses a connection, and again after the parent has silenced it and sent SIGUSR2. It must then exit by itself.
import { once } from "node:events";
import { createLocks } from "../../../../src/index.ts";
import { connect } from "./client.ts";

const { transport, close } = connect(process.env.DATABASE_URL as string, { connectionLimit: 1 });
const locks = createLocks(transport, { wait: "1m" });
await locks.request("exiting", () => {});
const silenced = once(process, "SIGUSR2");
console.log("connected");
await silenced;
await locks.request("exiting", () => {});
await locks.close();
await close();
