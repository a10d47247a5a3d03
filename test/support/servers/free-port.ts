// Ports for servers that stop and come back, or that must stay down. The system assigns nothing below 32768, neither to
// an outgoing connection nor to a server on port 0, and each process has its own block, so no other test takes one.
import { createServer, type Server } from "node:net";

const FIRST_PORT = 11_000;
const BLOCK_SIZE = 200;
const BLOCK_COUNT = 50;

let block: Promise<number> | undefined;
let handedOut = 0;

/** Resolves to undefined if the port is in use. */
function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

/** A process owns a block by listening on its first port until it exits. */
async function reserveBlock(): Promise<number> {
  // Start anywhere, because the servers of a process that has just ended may still be shutting down.
  const start = Math.floor(Math.random() * BLOCK_COUNT);
  for (let index = 0; index < BLOCK_COUNT; index++) {
    const port = FIRST_PORT + ((start + index) % BLOCK_COUNT) * BLOCK_SIZE;
    const marker = await listenOn(port);
    marker?.unref();
    if (marker) return port;
  }
  throw new Error(`all ${BLOCK_COUNT} blocks of ports from ${FIRST_PORT} are in use: stop other test runs`);
}

async function isFree(port: number): Promise<boolean> {
  const probe = await listenOn(port);
  if (!probe) return false;

  await new Promise((resolve) => probe.close(resolve));
  return true;
}

/** Takes the next free port of this process's block, in turn. The ports at `offsets` from it must be free too. */
export async function freePort(offsets: number[] = [0]): Promise<number> {
  block ??= reserveBlock();
  const firstPort = await block;

  for (let attempt = 0; attempt < BLOCK_SIZE; attempt++) {
    const port = firstPort + (handedOut++ % BLOCK_SIZE);
    const free = await Promise.all(offsets.map((offset) => isFree(port + offset)));
    if (free.every(Boolean)) return port;
  }
  throw new Error(`all ${BLOCK_SIZE} ports from ${firstPort} are in use: a test has left its servers running`);
}
