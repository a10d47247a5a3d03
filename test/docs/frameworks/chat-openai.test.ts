/** Stops a reply of the chat route in docs/tasks/streaming.md, with the SDK's real OpenAI provider in front of a mock API. */
import type { ServerResponse } from "node:http";
import { createOpenAI } from "@ai-sdk/openai";
import type { UIMessage } from "ai";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { sampleBody } from "../../support/docs/samples.ts";
import { serveHttp } from "../../support/network/http.ts";
import { loadRoute } from "./chat-routes.ts";

const ENDLESS = "Write an essay";
const REPLY = "A reply";

/** What the model does before it writes its text. The provider refers to each of these by its ID in later turns. */
const ITEMS = [
  { type: "reasoning" },
  { type: "web_search_call", status: "completed", action: { type: "search", query: "news" } },
];

function sendEvent(response: ServerResponse, type: string, fields: object): void {
  response.write(`data: ${JSON.stringify({ type: `response.${type}`, ...fields })}\n\n`);
}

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
    if (JSON.stringify(input.at(-1)).includes(ENDLESS)) return;

    sendEvent(response, "output_item.done", { output_index: 1, item: message });
    sendEvent(response, "completed", { response: { usage: { input_tokens: 1, output_tokens: 1 } } });
    storedIds.add(item.id).add(message.id);
    return response.end();
  });
  onTestFinished(() => server.close());

  return { url: server.url, inputs };
}

test.for(ITEMS)("the chat continues after a Stop that follows an item of the type $type", async (item) => {
  const api = await startApi(item);
  await using locks = createLocks(memory());
  let history: UIMessage[] = [];
  const route = await loadRoute(sampleBody("chat.ts"), "POST", {
    locks,
    model: createOpenAI({ baseURL: api.url, apiKey: "local" })("gpt-5"),
    loadChat: async () => history,
    async saveChat(_id: string, messages: UIMessage[]) {
      history = structuredClone(messages);
    },
  });

  /** Resolves to whether the model replied. It stops an endless reply by disconnecting. */
  async function send(text: string): Promise<boolean> {
    const body = JSON.stringify({ id: "42", message: { role: "user", parts: [{ type: "text", text }] } });
    const response = await route(new Request("https://app.example/", { method: "POST", body }));
    if (text !== ENDLESS) return (await response.text()).includes(REPLY);

    const reader = (response.body as ReadableStream).pipeThrough(new TextDecoderStream()).getReader();
    await expect.poll(async () => (await reader.read()).value, { interval: 0 }).toContain(REPLY);
    await reader.cancel();
    return true;
  }

  await send("Hello");
  await send(ENDLESS);

  expect(await send("Make it short")).toBe(true);
  expect(api.inputs.at(-1)).toContain(ENDLESS);
  expect(api.inputs.at(-1)).toContain("item_1");
});
