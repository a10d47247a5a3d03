// This folder has what only the ioredis adapter needs. This file sends its commands.

import type { Transport } from "../../../src/api/transport.ts";
import type { SendCommand } from "../../support/command.ts";
import { Backlog } from "../backlog.ts";
import { clientClosedError } from "../errors.ts";
import { withReplicas } from "../replicas.ts";
import { createWriteBatcher, type HasSocket } from "../write-batcher.ts";
import { type ConnectionState, connectionOptionsOf, type IoredisClient, isCluster } from "./client.ts";
import { callOnCluster } from "./cluster.ts";
import { openDedicatedConnection } from "./connections.ts";
import { callInDatabase, refusalOf } from "./database.ts";

/** ioredis lowercases every command name to look it up, which is faster if the name is already lowercase. */
const LOWERCASE_COMMANDS: Record<string, string> = { GET: "get", SET: "set", EVAL: "eval", EVALSHA: "evalsha" };

/** Sends over the client's own connection. adapters/support/command.ts builds the commands. */
export function createClientTransport(client: IoredisClient & HasSocket): Transport {
  const batchNextWrite = createWriteBatcher(client);
  const send: SendCommand = (command) => {
    if (client.status === "end") return Promise.reject(clientClosedError());

    const words = command.words as [string];
    words[0] = LOWERCASE_COMMANDS[words[0]] ?? words[0];
    batchNextWrite();
    return isCluster(client) ? callOnCluster(client, words) : callInDatabase(client, command);
  };
  return backlogOf(client).transport(send);
}

/** Sends writes over a second connection, on which it waits for the replicas. */
export function createConfirmingTransport(
  client: IoredisClient & ConnectionState,
  replicas: number | "all",
): Transport {
  return withReplicas(createClientTransport(client), replicas, {
    client,
    isClosed: () => client.status === "end",
    send: (words) => callInDatabase(client, { kind: "read", words }),
    configuredDatabase: connectionOptionsOf(client).db,
    getRecordedDatabase: () => client.condition?.select,
    connect: (onEnded) => openDedicatedConnection(client, onEnded),
  });
}

interface Emitter {
  on?(event: "ready" | "close", listener: () => void): unknown;
  off?(event: "ready" | "close", listener: () => void): unknown;
}

/** The commands that are held back while this client connects. */
export function backlogOf(client: IoredisClient & HasSocket & Emitter): Backlog {
  return Backlog.of(client, {
    isConnecting: () => !!client.status && client.status !== "ready" && client.status !== "end",
    commandTimeout: connectionOptionsOf(client).commandTimeout,
    failsWholeQueue: (error) => Object(error).name === "MaxRetriesPerRequestError",
    watch(onReady, onError) {
      // Reads the error from the socket, because an `error` listener would stop ioredis from logging unhandled errors.
      const onClose = () => onError(refusalOf(client) ?? client.stream?.errored);
      client.on?.("ready", onReady);
      client.on?.("close", onClose);
      return () => {
        client.off?.("ready", onReady);
        client.off?.("close", onClose);
      };
    },
  });
}
