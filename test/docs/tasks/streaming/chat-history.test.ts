/** Checks what the model sees in the next turn, after a turn of the chat route in docs/tasks/streaming.md has gone wrong. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createOpenAI } from "@ai-sdk/openai";
import type { UIMessage } from "ai";
import * as ai from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { memory } from "../../../../adapters/memory.ts";
import { createLocks } from "../../../../src/index.ts";
import { sampleBody } from "../../../support/docs/samples.ts";
import { serveHttp } from "../../../support/network/http.ts";
import { clearTimersAfterTest, loadRoute, stoppableRoutesCode } from "./chat-routes.ts";

/** The provider calls the tool, ends the turn, or fails with this HTTP status. */
type Step = "tool" | "stop" | number;

function respondWith(step: Step) {
  if (typeof step === "number") {
    const responseHeaders = { "retry-after-ms": "1" };
    throw new ai.APICallError({ message: "Failed", statusCode: step, responseHeaders, url: "", requestBodyValues: {} });
  }

  const call = { type: "tool-call", toolCallId: ai.generateId(), toolName: "refund", input: "{}" };
  const calls = step === "tool" ? [call] : [];
  const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
  const finish = { type: "finish", finishReason: { unified: step === "tool" ? "tool-calls" : "stop" }, usage };
  return { stream: ai.simulateReadableStream({ chunks: [...calls, finish] as never[] }) };
}

/** A chat whose provider takes these steps, and ends every turn after that. */
function createChat(steps: Step[], code = sampleBody("chat.ts")) {
  clearTimersAfterTest();
  const model = new MockLanguageModelV4({ doStream: async () => respondWith(steps.shift() ?? "stop") });
  const refund = vi.fn(async (_input: object, _call: { abortSignal?: AbortSignal }) => "Refund 81 is paid");
  const tools = { refund: ai.tool({ inputSchema: z.object({}), execute: refund }) };
  const store = memory();
  const locks = createLocks(store);
  onTestFinished(() => locks.close());

  let history: ai.UIMessage[] = [];
  const scope = {
    locks,
    model,
    streamText: (options: { model: never; messages: never }) =>
      ai.streamText({ ...options, tools, stopWhen: ai.stepCountIs(3), onError() {} }),
    loadChat: async () => history,
    saveChat: vi.fn(async (_id: string, messages: ai.UIMessage[]) => {
      history = structuredClone(messages);
    }),
  };

  async function send(method: "POST" | "DELETE", text: string, signal?: AbortSignal): Promise<void> {
    const route = await loadRoute(code, method, scope);
    const body = JSON.stringify({ id: "42", message: { role: "user", parts: [{ type: "text", text }] } });
    const response = await route(new Request("https://app.example/", { method, body }));
    await response.body?.pipeTo(new WritableStream(), { signal }).catch(() => {});
  }

  /** Resolves to the prompt of one more turn, which must reach the model. */
  async function nextPrompt(): Promise<string> {
    await send("POST", "Next message");
    const prompt = JSON.stringify(model.doStreamCalls.at(-1)?.prompt);
    expect(prompt).toContain("Next message");
    return prompt;
  }

  return { send, nextPrompt, refund, locks, observer: createLocks(store), saveChat: scope.saveChat };
}

/** Starts a turn whose tool runs until it is aborted. */
async function startEndlessTool({ send, refund }: ReturnType<typeof createChat>, signal?: AbortSignal) {
  refund.mockImplementation((_input, { abortSignal }) => sleep(600_000, "", { signal: abortSignal }));
  const ended = send("POST", "Refund order 81", signal);

  await expect.poll(() => refund).toHaveBeenCalled();
  return { ended };
}

test("the chat continues after a disconnect during a tool call", async () => {
  const chat = createChat(["tool"]);
  const client = new AbortController();
  const { ended } = await startEndlessTool(chat, client.signal);

  client.abort();
  await ended;

  expect(await chat.nextPrompt()).toContain("Refund order 81");
});

test("the chat continues after another request has stopped a tool call", async () => {
  const chat = createChat(["tool"], stoppableRoutesCode());
  const { ended } = await startEndlessTool(chat);

  await chat.send("DELETE", "");
  await ended;

  expect(await chat.nextPrompt()).toContain("Refund order 81");
});

test.for(["succeeds", "fails"])("Stop waits for a tool that ignores its signal, if the save %s", async (save) => {
  const chat = createChat(["tool"], stoppableRoutesCode());
  const log: string[] = [];
  if (save === "fails") chat.saveChat.mockRejectedValue(new Error("The database is down"));
  chat.refund.mockImplementation(async (_input, { abortSignal }) => {
    await once(abortSignal as AbortSignal, "abort");
    await sleep(300);
    log.push("refunded");
    return "Refund 81 is paid";
  });
  const ended = chat.send("POST", "Refund order 81");
  await expect.poll(() => chat.refund).toHaveBeenCalled();

  await chat.send("DELETE", "");
  log.push("stopped");

  await ended;
  expect(log).toEqual(["refunded", "stopped"]);
});

test("after a disconnect, the message is saved although its tool outlasts the lock", async () => {
  const chat = createChat(["tool"]);
  chat.refund.mockReturnValue(new Promise(() => {}));
  const client = new AbortController();
  const ended = chat.send("POST", "Refund order 81", client.signal);
  await expect.poll(() => chat.refund).toHaveBeenCalled();

  client.abort();
  await ended;

  await expect.poll(async () => (await chat.observer.query("chat:42")).held).toBe(false);
  expect(await chat.nextPrompt()).toContain("Refund order 81");
});

test.for([
  { recipe: "the chat route", code: sampleBody("chat.ts") },
  { recipe: "the route with Stop", code: stoppableRoutesCode() },
])("in a deploy, $recipe saves the turn and then releases the lock", async ({ code }) => {
  const chat = createChat(["tool"], code);
  const saves: object[] = [];
  chat.saveChat.mockImplementation(async (_id, messages) => {
    await sleep(100);
    saves.push({ messages, isLocked: (await chat.observer.query("chat:42")).held });
  });
  const { ended } = await startEndlessTool(chat);

  await chat.locks.close({ grace: 50 });

  expect(saves).toMatchObject([{ messages: [{ parts: [{ text: "Refund order 81" }] }], isLocked: true }]);
  expect(await chat.observer.query("chat:42")).toMatchObject({ held: false });
  await ended;
});

test("a stopped turn keeps the result of a tool that has finished", async () => {
  const chat = createChat(["tool", "tool"]);
  chat.refund.mockResolvedValueOnce("Refund 80 is paid");
  const client = new AbortController();
  const { ended } = await startEndlessTool(chat, client.signal);
  await expect.poll(() => chat.refund).toHaveBeenCalledTimes(2);

  client.abort();
  await ended;

  expect(await chat.nextPrompt()).toContain("Refund 80 is paid");
});

test("a message that the provider refuses is not sent again", async () => {
  const chat = createChat([400]);

  await chat.send("POST", "A huge image");

  expect(await chat.nextPrompt()).not.toContain("A huge image");
});

test.for([429, 500])("a message is kept if the provider responds with %i until the retries run out", async (status) => {
  const chat = createChat([status, status, status]);

  await chat.send("POST", "Refund order 81");

  expect(await chat.nextPrompt()).toContain("Refund order 81");
});

test("a tool's result is kept if the provider refuses the following step", async () => {
  const chat = createChat(["tool", 402]);

  await chat.send("POST", "Refund order 81");

  expect(await chat.nextPrompt()).toContain("Refund 81 is paid");
});

// With the SDK's real OpenAI provider in front of a mock API.

const ENDLESS = "Write an essay";
const REPLY = "A reply";
const USAGE = { input_tokens: 1, output_tokens: 1 };

/** What the model does before it writes its text. The provider refers to each of these by its ID in later turns. */
const ITEMS = [
  { type: "reasoning" },
  { type: "web_search_call", status: "completed", action: { type: "search", query: "news" } },
];

function sendEvent(response: ServerResponse, type: string, fields: object): void {
  response.write(`data: ${JSON.stringify({ type: `response.${type}`, ...fields })}\n\n`);
}

/** How a reply can end halfway, by the text of the message that asks for it. */
const FAILURES: Record<string, (response: ServerResponse) => void> = {
  "a failed response"(response) {
    const failure = { error: { code: "server_error", message: "Failed" }, usage: USAGE };
    sendEvent(response, "failed", { sequence_number: 9, response: failure });
    response.end();
  },
  "an early end": (response) => response.end(),
  "a dropped connection": (response) => response.write("\n", () => response.destroy()),
};

/** Like OpenAI's Responses API, this only remembers the items of a response that has completed. */
async function startApi(firstItem: object): Promise<{ url: string; inputs: string[] }> {
  const storedIds = new Set<string>();
  const inputs: string[] = [];

  const server = await serveHttp(async (_request, body, response) => {
    const input: { type?: string; id: string }[] = JSON.parse(body).input;
    inputs.push(JSON.stringify(input));
    const unknown = input.find(({ type, id }) => type === "item_reference" && !storedIds.has(id));
    if (unknown) return response.writeHead(404).end(JSON.stringify({ error: { message: `No item ${unknown.id}` } }));

    const item = { ...firstItem, id: `item_${inputs.length}` };
    const message = { type: "message", id: `msg_${inputs.length}` };
    response.writeHead(200, { "content-type": "text/event-stream" });
    sendEvent(response, "created", { response: { id: `resp_${inputs.length}`, created_at: 1, model: "gpt-5" } });
    sendEvent(response, "output_item.added", { output_index: 0, item });
    sendEvent(response, "output_item.done", { output_index: 0, item });
    sendEvent(response, "output_item.added", { output_index: 1, item: message });
    sendEvent(response, "output_text.delta", { output_index: 1, item_id: message.id, delta: REPLY });
    const question = JSON.stringify(input.at(-1));
    const [, fail] = Object.entries(FAILURES).find(([text]) => question.includes(text)) ?? [];
    if (fail) return fail(response);
    if (question.includes(ENDLESS)) return;

    sendEvent(response, "output_item.done", { output_index: 1, item: message });
    sendEvent(response, "completed", { response: { usage: USAGE } });
    storedIds.add(item.id).add(message.id);
    return response.end();
  });
  onTestFinished(() => server.close());

  return { url: server.url, inputs };
}

async function createChatWith(model: ai.LanguageModel) {
  const locks = createLocks(memory());
  onTestFinished(() => locks.close());
  let history: UIMessage[] = [];
  const route = await loadRoute(sampleBody("chat.ts"), "POST", {
    locks,
    model,
    streamText: (options: { model: never; messages: never }) => ai.streamText({ ...options, onError() {} }),
    loadChat: async () => history,
    async saveChat(_id: string, messages: UIMessage[]) {
      history = structuredClone(messages);
    },
  });

  /** Resolves to whether the model replied. It stops an endless reply by disconnecting. */
  async function send(text: string): Promise<boolean> {
    const body = JSON.stringify({ id: "42", message: { role: "user", parts: [{ type: "text", text }] } });
    const response = await route(new Request("https://app.example/", { method: "POST", body }));
    if (text !== ENDLESS) return (await response.text().catch(() => "")).includes(REPLY);

    const reader = (response.body as ReadableStream).pipeThrough(new TextDecoderStream()).getReader();
    await expect.poll(async () => (await reader.read()).value, { interval: 0 }).toContain(REPLY);
    await reader.cancel();
    return true;
  }
  return { send, readHistory: () => history };
}

async function createOpenAiChat(item: object) {
  const api = await startApi(item);
  const { send } = await createChatWith(createOpenAI({ baseURL: api.url, apiKey: "local" })("gpt-5"));
  return { api, send };
}

test.for(ITEMS)("the chat continues after a Stop that follows an item of the type $type", async (item) => {
  const { api, send } = await createOpenAiChat(item);

  await send("Hello");
  await send(ENDLESS);

  expect(await send("Make it short")).toBe(true);
  expect(api.inputs.at(-1)).toContain(ENDLESS);
  expect(api.inputs.at(-1)).toContain("item_1");
});

test.for(Object.keys(FAILURES))("the chat continues after %s", async (failure) => {
  const { api, send } = await createOpenAiChat({ type: "reasoning" });

  await send("Hello");
  await send(failure);

  expect(await send("Try again")).toBe(true);
  expect(api.inputs.at(-1)).toContain("item_1");
});

test("a reply is saved although its server omits finish_reason", async () => {
  const chunk = { id: "1", created: 1, model: "local", choices: [{ index: 0, delta: { content: REPLY } }] };
  const server = await serveHttp(async (_request, _body, response) => {
    response.writeHead(200, { "content-type": "text/event-stream" });
    response.end(`data: ${JSON.stringify(chunk)}\n\ndata: [DONE]\n\n`);
  });
  onTestFinished(() => server.close());
  const { send, readHistory } = await createChatWith(
    createOpenAI({ baseURL: server.url, apiKey: "local" }).chat("local"),
  );

  await send("Hello");

  expect(JSON.stringify(readHistory())).toContain(REPLY);
});
