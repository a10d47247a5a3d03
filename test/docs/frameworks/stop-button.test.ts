/** Follows "Stop from another request" in docs/streaming.md, with clients that never disconnect. */
import * as ai from "ai";
import { expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { interruptSignal } from "../../../examples/patterns/interrupt.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { read } from "../../support/docs/markdown.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { rejection } from "../../support/outcome.ts";
import { mockModel } from "./chat-server.ts";

const PAGE = "docs/streaming.md";
const PARTIAL = expect.stringMatching(/^Hello\.*$/);

type Route = (request: Request) => Promise<Response>;

/** Both routes, with the page's diff applied. */
function routesCode(): string {
  let code = sampleBody(PAGE, "streamText(") + sampleBody(PAGE, "function DELETE(");
  for (const [, removed = "", added = ""] of read(PAGE).matchAll(/^- +(.*)[,;]\n\+ +(.*)[,;]$/gm)) {
    expect(code).toContain(removed);
    code = code.replace(removed, added);
  }
  return code;
}

function setUp() {
  // The last poll of `interruptSignal` is still scheduled when a reply ends.
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => {
    for (const { value } of timers.mock.results) clearTimeout(value);
    timers.mockRestore();
  });

  const store = memory();
  const chat = { messages: [] as ai.UIMessage[], prompts: [] as number[], isSaveBlocked: false, isSaveBroken: false };

  /** Sends a request to a new instance and reads the body. The reply to "endless" only ends if it is stopped. */
  async function send(method: "POST" | "DELETE", text = ""): Promise<string> {
    const locks = createLocks(store);
    onTestFinished(() => locks.close());
    const scope = {
      ...ai,
      isLockError,
      respond,
      locks,
      interruptSignal,
      model: mockModel(chat, async () => text === "endless"),
      findChat: async () => ({ id: "42" }),
      loadChat: async () => chat.messages,
      async saveChat(_id: string, messages: ai.UIMessage[]) {
        await expect.poll(() => chat.isSaveBlocked, { message: "the save stays blocked" }).toBeFalsy();
        if (chat.isSaveBroken) throw new Error("The database is down");
        chat.messages = messages;
      },
    };
    const load = new AsyncFunction(...Object.keys(scope), `${routesCode()}return ${method};`);
    const route: Route = await load(...Object.values(scope));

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

test("Stop responds with the saved partial reply, whose stream reports the abort", async () => {
  const { chat, send, replying, saved } = setUp();
  const reply = send("POST", "endless");
  await replying();

  expect(JSON.parse(await send("DELETE"))).toEqual(chat.messages);
  expect(saved()).toEqual(["endless", PARTIAL]);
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
  expect(saved()).toEqual(["endless", PARTIAL, "second", expect.any(String), "third", "Hello world"]);
});
