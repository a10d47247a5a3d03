/** Follows "Stop from another request" in docs/tasks/streaming.md, with clients that never disconnect. */
import type * as ai from "ai";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { clearTimersAfterTest, loadRoute, stoppableRoutesCode } from "./chat-routes.ts";
import { mockModel } from "./chat-server.ts";

function setUp() {
  clearTimersAfterTest();

  const store = memory();
  const chat = { messages: [] as ai.UIMessage[], prompts: [] as number[], isSaveBlocked: false, isSaveBroken: false };

  /** Sends a request to a new instance and reads the body. The reply to "endless" only ends if it is stopped. */
  async function send(method: "POST" | "DELETE", text = ""): Promise<string> {
    const locks = createLocks(store);
    onTestFinished(() => locks.close());
    const scope = {
      locks,
      model: mockModel(chat, async () => text === "endless"),
      loadChat: async () => chat.messages,
      async saveChat(_id: string, messages: ai.UIMessage[]) {
        await expect.poll(() => chat.isSaveBlocked, { message: "the save stays blocked" }).toBeFalsy();
        if (chat.isSaveBroken) throw new Error("The database is down");
        chat.messages = messages;
      },
    };
    const route = await loadRoute(stoppableRoutesCode(), method, scope);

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
    queued: (count: number) =>
      expect.poll(async () => (await observer.query("chat:42")).waiting, { message: "not queued" }).toBe(count),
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

test("new messages interrupt the reply, and all of them are saved", async () => {
  const { chat, send, replying, queued, saved } = setUp();
  chat.isSaveBlocked = true;
  const first = send("POST", "endless");
  await replying();
  const second = send("POST", "second");
  await queued(1);
  const third = send("POST", "third");
  await queued(2);
  chat.isSaveBlocked = false;

  await Promise.all([first, second]);
  expect(await third).toContain('"type":"finish"');
  expect(saved()).toEqual(["endless", "second", "third", "Hello world"]);
});
