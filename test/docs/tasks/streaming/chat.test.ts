// Runs the chat of docs/tasks/streaming.md over HTTP, with the AI SDK and its mock model, including its Stop button.
import { request as httpRequest, type IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type * as ai from "ai";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../../adapters/memory.ts";
import { createLocks } from "../../../../src/index.ts";
import { bundleWithDist } from "../../../support/cloudflare/bundle.ts";
import {
  DIRECT_SOCKET,
  LATEST_DATE,
  QUIET,
  startWorkerd,
  workerOptionsFor,
} from "../../../support/cloudflare/workerd.ts";
import { sampleAsCommonJs, sampleExports } from "../../../support/docs/samples.ts";
import { type HttpServer, serveHttp } from "../../../support/network/http.ts";
import { rejection } from "../../../support/outcome.ts";
import { clearTimersAfterTest, interruptingRoutesCode, loadRoute, stoppableRoutesCode } from "./chat-routes.ts";
import { type Chat, handle, type Load, mockModel, type Stage, type Turn } from "./chat-server.ts";

const SAMPLE = ["chat.ts", "streamText("] as const;

// A Worker cannot evaluate code, so the route is part of its bundle.
const WORKER = `
import { handle } from "./chat-server.ts";
export default { fetch: (request, env, context) => handle(route, request, context) };
function route(modules, { locks, model, console, findChat, loadChat, saveChat }) {
  const module = {};
  const require = (name) => modules[name];
  { ${sampleAsCommonJs(...SAMPLE)} }
  return module.exports;
}`;

/** With `abortsSignal`, a disconnect aborts `request.signal`, although workerd can miss one during a response. */
const SERVERS: Record<"Node.js" | "workerd", (abortsSignal: boolean) => Promise<HttpServer>> = {
  "Node.js": (abortsSignal) =>
    serveHttp(async ({ url }, body, out) => {
      const client = new AbortController();
      if (abortsSignal) out.on("close", () => out.writableEnded || client.abort());
      const request = new Request(`http://localhost${url}`, { method: "POST", body, signal: client.signal });
      const load: Load = (modules, globals) => sampleExports(...SAMPLE, modules, globals);
      const response = await handle(load, request);
      out.writeHead(response.status, [...response.headers].flat());
      await pipeline(response.body ? Readable.fromWeb(response.body as never) : [], out);
      // A request stops following its signal once it has been garbage collected.
      return request;
    }),
  async workerd(abortsSignal) {
    const contents = await bundleWithDist({ stdin: { contents: WORKER, resolveDir: import.meta.dirname } });
    const miniflare = startWorkerd({
      ...workerOptionsFor(contents, LATEST_DATE),
      compatibilityFlags: abortsSignal ? [] : ["disable_request_signal"],
      ...DIRECT_SOCKET,
      // workerd logs each failed body.
      ...QUIET,
    });
    return { url: (await miniflare.unsafeGetDirectURL()).origin, close: () => miniflare.dispose() };
  },
};

const WHOLE = expect.stringMatching(/^Hello\.* world$/);

/** A client for a new chat. */
function chatOn({ url }: HttpServer) {
  const id = crypto.randomUUID();
  const command = (action: string) => fetch(`${url}/${action}/${id}`, { method: "POST" });
  const state = async (): Promise<Chat & { held: boolean }> => (await command("state")).json();

  function send(words: string, turn: Turn = {}, fields: { id?: string } = { id: words }) {
    const path = `/turn/${id}?turn=${encodeURIComponent(JSON.stringify(turn))}`;
    // A reset connection fails the request as well as its response.
    const request = httpRequest(url + path, { method: "POST", agent: false }).on("error", () => {});
    request.end(JSON.stringify({ id, message: { ...fields, role: "user", parts: [{ type: "text", text: words }] } }));
    let received = "";
    const response = new Promise<IncomingMessage>((resolve) => request.on("response", resolve));
    request.on("response", (body) => {
      body.on("error", () => {});
      body.on("data", (chunk) => {
        received += chunk;
      });
    });
    return {
      status: async () => (await response).statusCode,
      receives: (part: string) => expect.poll(() => received, { message: `${part} is not received` }).toContain(part),
      disconnect: () => request.socket?.resetAndDestroy(),
    };
  }

  return {
    send,
    command,
    pausesIn: (stage: Stage) =>
      expect.poll(async () => (await state()).pausedIn, { message: `${stage} is not reached` }).toBe(stage),
    /** Sends a message that waits for the lock, so that it would read a stale history after an early release. */
    sendNext: () => send("second", { options: { wait: "1m" } }),
    /** Waits for the release, and returns what was saved. */
    async saved() {
      await expect.poll(async () => (await state()).held, { message: "the lock is not released" }).toBeFalsy();
      const { messages, savedUnderLock, prompts } = await state();
      const texts = messages.map(({ parts }) => parts.map((part) => (part.type === "text" ? part.text : "")).join(""));
      return { texts, ids: messages.map(({ id }) => id), savedUnderLock, prompts };
    },
  };
}

const bothTurns = (firstReply: unknown) => ({
  texts: ["first", firstReply, "second", "Hello world"],
  savedUnderLock: [true, true],
});

/** Both messages, but only the second reply. */
const STOPPED_TURN = { texts: ["first", "second", "Hello world"], savedUnderLock: [true, true] };

describe.for(Object.entries(SERVERS))("%s", ([, start]) => {
  let aborting: HttpServer;
  let silent: HttpServer;
  beforeAll(async () => {
    aborting = await start(true);
    silent = await start(false);
  });
  afterAll(() => Promise.all([aborting?.close(), silent?.close()]));

  test("a turn is streamed and saved, and the next one gives the model the history", async () => {
    const chat = chatOn(aborting);
    for (const words of ["first", "second"]) await chat.send(words).receives("[DONE]");
    expect(await chat.saved()).toMatchObject({ ...bothTurns("Hello world"), prompts: [1, 3] });
  });

  test("messages without an ID keep the earlier turns", async () => {
    const chat = chatOn(aborting);
    for (const words of ["first", "second"]) await chat.send(words, {}, {}).receives("[DONE]");
    expect(await chat.saved()).toMatchObject(bothTurns("Hello world"));
  });

  test("a retry whose model fails keeps the saved reply", async () => {
    // The SDK logs the model's error.
    const log = vi.spyOn(console, "error").mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());

    const chat = chatOn(aborting);
    await chat.send("first").receives("[DONE]");
    await chat.send("first", { isModelDown: true }).receives("[DONE]");
    expect((await chat.saved()).texts).toEqual(["first", "Hello world"]);
  });

  test("a retried message is appended with an ID of its own", async () => {
    const chat = chatOn(aborting);
    for (const words of ["first", "first"]) await chat.send(words).receives("[DONE]");
    const { texts, ids } = await chat.saved();
    expect(texts).toEqual(["first", "Hello world", "first", "Hello world"]);
    expect(new Set(ids).size).toBe(4);
  });

  test("a message sent at the final event waits for the save", async () => {
    const chat = chatOn(aborting);
    await chat.send("first", { pauseIn: "save" }).receives('"type":"finish"');
    const second = chat.send("second");
    await chat.command("resume");
    expect(await second.status()).toBe(200);
    expect(await chat.saved()).toMatchObject(bothTurns("Hello world"));
  });

  test("a busy chat responds with 409, and a failing backend with 503", async () => {
    const chat = chatOn(aborting);
    await chat.send("first", { pauseIn: "reply" }).receives("Hello");
    expect(await chat.send("busy", { options: { wait: 0 } }).status()).toBe(409);
    expect(await chat.send("down", { isBackendDown: true }).status()).toBe(503);
    await chat.command("resume");
    expect((await chat.saved()).texts).toEqual(["first", WHOLE]);
  });

  test("a turn that has lost its lock does not overwrite the history", async () => {
    const chat = chatOn(aborting);
    await chat.send("first", { pauseIn: "reply" }).receives("Hello");
    await chat.command("lose");
    await chat.sendNext().receives("[DONE]");
    expect(await chat.saved()).toMatchObject({ texts: ["second", "Hello world"], savedUnderLock: [true] });
  });

  test("without request.signal, the whole reply is saved if it ends before the drain timeout", async () => {
    const chat = chatOn(silent);
    const first = chat.send("first", { pauseIn: "reply", options: { drain: "25s" } });
    await first.receives("Hello");
    first.disconnect();
    const second = chat.sendNext();
    await chat.command("resume");
    await second.receives("[DONE]");
    expect(await chat.saved()).toMatchObject(bothTurns(WHOLE));
  });

  describe.for([
    ["may abort", () => aborting],
    ["does not abort", () => silent],
  ] as const)("if a disconnect %s request.signal", ([, server]) => {
    test.for([
      ["before the response", "load"],
      ["during the reply", "reply"],
      ["during the save", "save"],
    ] as const)("no message is lost to a disconnect %s", async ([, stage]) => {
      const chat = chatOn(server());
      const first = chat.send("first", { pauseIn: stage });
      await chat.pausesIn(stage);
      first.disconnect();
      const second = chat.sendNext();
      await chat.command("resume");
      await second.receives("[DONE]");
      // Before the save, the reply may still finish before the disconnect is noticed.
      const texts = [bothTurns(WHOLE).texts, ...(stage === "save" ? [] : [STOPPED_TURN.texts])];
      expect(await chat.saved()).toMatchObject({ texts: expect.toBeOneOf(texts), savedUnderLock: [true, true] });
    });

    test("Stop saves the message without the partial reply, and releases the lock", async () => {
      const chat = chatOn(server());
      const first = chat.send("first", { pauseIn: "reply" });
      await first.receives("Hello");
      first.disconnect();
      // The default drain would outlast this wait.
      expect(await chat.send("second", { options: { wait: "20s" } }).status()).toBe(200);
      expect(await chat.saved()).toMatchObject(STOPPED_TURN);
    });

    test("a message whose reply outlasts a longer drain is saved under the lock", async () => {
      const chat = chatOn(server());
      const first = chat.send("first", { pauseIn: "reply", options: { drain: 200 } });
      await first.receives("Hello");
      first.disconnect();
      await chat.sendNext().receives("[DONE]");
      expect(await chat.saved()).toMatchObject(STOPPED_TURN);
    });
  });
});

test("an aborted request.signal stops the reply without waiting for the drain", async () => {
  const server = await SERVERS["Node.js"](true);
  onTestFinished(() => server.close());
  const chat = chatOn(server);
  const first = chat.send("first", { pauseIn: "reply", options: { drain: "1h" } });
  await first.receives("Hello");
  first.disconnect();
  await chat.sendNext().receives("[DONE]");
  expect(await chat.saved()).toMatchObject(STOPPED_TURN);
});

// Stop from another request, with clients that never disconnect.

function setUp(code = stoppableRoutesCode()) {
  clearTimersAfterTest();

  const store = memory();
  const chat = { messages: [] as ai.UIMessage[], prompts: [] as number[], isPaused: true, isSaveBroken: false };

  /** Sends a request to a new instance and reads the body. The reply to "endless" continues while the chat is paused. */
  async function send(method: "POST" | "DELETE", text = "", isSaveAllowed?: Promise<void>): Promise<string> {
    const locks = createLocks(store);
    onTestFinished(() => locks.close());
    const scope = {
      locks,
      model: mockModel(chat, async () => text === "endless" && chat.isPaused),
      loadChat: async () => chat.messages,
      async saveChat(_id: string, messages: ai.UIMessage[]) {
        await isSaveAllowed;
        if (chat.isSaveBroken) throw new Error("The database is down");
        chat.messages = messages;
      },
    };
    const route = await loadRoute(code, method, scope);

    const body = JSON.stringify({ id: "042", message: { id: text, role: "user", parts: [{ type: "text", text }] } });
    const response = await route(new Request("https://app.example/", { method, body }));
    expect(response.ok).toBe(true);
    return response.text();
  }

  const observer = createLocks(store);
  return {
    chat,
    send,
    replying: () => expect.poll(() => chat.prompts.length, { message: "the reply does not start" }).toBeGreaterThan(0),
    queued: (name = "chat:42") =>
      expect.poll(async () => (await observer.query(name)).waiting, { message: "not queued" }).toBe(1),
    saved: () => chat.messages.map(({ parts }) => parts.map((part) => ("text" in part ? part.text : "")).join("")),
  };
}

test("Stop responds with the saved message, and the reply's stream reports the abort", async () => {
  const { chat, send, replying, saved } = setUp();
  const reply = send("POST", "endless");
  await replying();

  expect(JSON.parse(await send("DELETE"))).toEqual(chat.messages);
  expect(saved()).toEqual(["endless"]);
  expect(await reply).toContain('"type":"abort"');
  expect(await reply).not.toContain('"type":"finish"');
});

test("if the save fails, the reply's stream fails, and Stop responds without the reply", async () => {
  const { chat, send, replying } = setUp();
  chat.isSaveBroken = true;
  const failure = rejection(send("POST", "endless"));
  await replying();

  expect(await send("DELETE")).toBe("[]");
  expect(await failure).toMatchObject({ message: "The database is down" });
});

test("a new message waits for the reply without stopping it", async () => {
  const { chat, send, replying, queued, saved } = setUp();
  const first = send("POST", "endless");
  await replying();

  const second = send("POST", "second");
  await queued();
  await sleep(2200); // Two polls of the holder.
  chat.isPaused = false;

  await Promise.all([first, second]);
  expect(saved()).toEqual(["endless", expect.stringMatching(/^Hello\.+ world$/), "second", "Hello world"]);
});

test("a new message stops the reply if the route asks it to", async () => {
  const { send, replying, saved } = setUp(interruptingRoutesCode());
  const first = send("POST", "endless");
  await replying();

  await Promise.all([first, send("POST", "second")]);

  expect(saved()).toEqual(["endless", "second", "Hello world"]);
});

test("of two quick messages, the newer one stops the reply to the older one", async () => {
  const { send, replying, queued, saved } = setUp(interruptingRoutesCode());
  const { promise: isSaveAllowed, resolve: allowSave } = Promise.withResolvers<void>();
  const first = send("POST", "endless", isSaveAllowed);
  await replying();

  const older = send("POST", "endless");
  await queued();
  const newer = send("POST", "newer");
  await queued("stop:chat:42");
  allowSave();
  await Promise.all([first, older, newer]);

  expect(saved().filter(Boolean)).toEqual(["endless", "endless", "newer", "Hello world"]);
});
