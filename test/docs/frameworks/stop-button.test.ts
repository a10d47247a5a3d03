/** Follows "Stop from another request" in docs/tasks/streaming.md, with clients that never disconnect. */
import { setTimeout as sleep } from "node:timers/promises";
import type * as ai from "ai";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { clearTimersAfterTest, loadRoute, stoppableRoutesCode } from "./chat-routes.ts";
import { mockModel } from "./chat-server.ts";

function setUp(code = stoppableRoutesCode()) {
  clearTimersAfterTest();

  const store = memory();
  const chat = { messages: [] as ai.UIMessage[], prompts: [] as number[], isPaused: true, isSaveBroken: false };

  /** Sends a request to a new instance and reads the body. The reply to "endless" continues while the chat is paused. */
  async function send(method: "POST" | "DELETE", text = ""): Promise<string> {
    const locks = createLocks(store);
    onTestFinished(() => locks.close());
    const scope = {
      locks,
      model: mockModel(chat, async () => text === "endless" && chat.isPaused),
      loadChat: async () => chat.messages,
      async saveChat(_id: string, messages: ai.UIMessage[]) {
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
    queued: () => expect.poll(async () => (await observer.query("chat:42")).waiting, { message: "not queued" }).toBe(1),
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
  await sleep(1200); // Two polls of the holder.
  chat.isPaused = false;

  await Promise.all([first, second]);
  expect(saved()).toEqual(["endless", expect.stringMatching(/^Hello\.+ world$/), "second", "Hello world"]);
});

test("a new message stops the reply if the route calls stopHolder first", async () => {
  const { send, replying, saved } = setUp(
    stoppableRoutesCode().replace("return await respond(", 'await stopHolder(locks, "chat:" + id); $&'),
  );
  const first = send("POST", "endless");
  await replying();

  await Promise.all([first, send("POST", "second")]);

  expect(saved()).toEqual(["endless", "second", "Hello world"]);
});
