/** Serves the chat route from docs/tasks/streaming.md in any runtime, with a mock model and a history in memory. */
import * as ai from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { memory } from "../../../../adapters/memory.ts";
import { createLocks, isLockError, type Lease } from "../../../../src/index.ts";
import { type RespondOptions, respond } from "../../../../src/respond.ts";

export type Stage = "load" | "reply" | "save";

/** How a turn behaves. The test sends this as JSON in the query string. */
export interface Turn {
  /** The turn stays in this stage until the test requests `/resume`. */
  pauseIn?: Stage;
  /** Overrides the route's options. */
  options?: Pick<RespondOptions, "drain" | "wait">;
  isBackendDown?: boolean;
  isModelDown?: boolean;
}

export interface Chat {
  messages: ai.UIMessage[];
  /** Whether the turn still held its lock at the end of each save. */
  savedUnderLock: boolean[];
  /** How many messages the model received in each turn. */
  prompts: number[];
  pausedIn?: Stage;
  command?: string;
}

/** Evaluates the route with these imports and globals. */
export type Load = (modules: Record<string, unknown>, globals: object) => { POST(request: Request): Promise<Response> };

const store = memory();
const observer = createLocks(store);
const chats = new Map<string, Chat>();
const sleep = (ms: number) => new Promise<void>((resolve) => void setTimeout(resolve, ms));
const refuse = () => Promise.reject(Object.assign(new Error("NOPERM no permissions"), { definitive: true }));

/** Replies "Hello world", with dots after the first word for as long as it is paused. */
export function mockModel(chat: Pick<Chat, "prompts">, isPaused: () => Promise<boolean>): ai.LanguageModel {
  const delta = (text: string) => ({ type: "text-delta", id: "1", delta: text });
  const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
  return new MockLanguageModelV4({
    async doStream({ prompt, abortSignal }) {
      chat.prompts.push(prompt.length);
      const stream = new ReadableStream({
        start(controller) {
          controller.enqueue({ type: "text-start", id: "1" });
          controller.enqueue(delta("Hello"));
        },
        async pull(controller) {
          await sleep(20);
          abortSignal?.throwIfAborted();
          if (await isPaused()) return controller.enqueue(delta("."));
          controller.enqueue(delta(" world"));
          controller.enqueue({ type: "text-end", id: "1" });
          controller.enqueue({ type: "finish", finishReason: { unified: "stop" }, usage });
          controller.close();
        },
      });
      return { stream };
    },
  });
}

export async function handle(load: Load, request: Request, waitUntil?: RespondOptions["waitUntil"]): Promise<Response> {
  const url = new URL(request.url);
  const [, action = "", id = ""] = url.pathname.split("/");
  const chat = chats.get(id) ?? { messages: [], savedUnderLock: [], prompts: [] };
  chats.set(id, chat);
  if (action === "state") return Response.json({ ...chat, ...(await observer.query(`chat:${id}`)) });
  if (action !== "turn") {
    chat.command = action;
    return new Response(null);
  }

  const { pauseIn, options, isBackendDown, isModelDown }: Turn = JSON.parse(url.searchParams.get("turn") ?? "{}");
  let lease: Lease;
  // Polled, because a Worker must not resolve the promises of another request.
  async function isPaused(stage: Stage): Promise<boolean> {
    if (stage !== pauseIn) return false;
    chat.pausedIn = stage;
    if (chat.command === "lose") await observer.forceRelease(lease.name).then(() => lease.verify());
    return chat.command !== "resume";
  }
  const respondWithOptions = (...[locks, name, own, callback]: Parameters<typeof respond>) =>
    respond(locks, name, { ...own, ...options }, (acquired) => {
      lease = acquired as Lease;
      return callback(lease);
    });
  const modules = { ai, holdfast: { isLockError }, "holdfast/respond": { respond: respondWithOptions } };
  const { set, eval: run } = isBackendDown ? { set: refuse, eval: refuse } : store;
  const { POST } = load(modules, {
    locks: createLocks({ set, eval: run }, { waitUntil }),
    model: isModelDown ? new MockLanguageModelV4({ doStream: refuse }) : mockModel(chat, () => isPaused("reply")),
    console: { error() {} },
    findChat: async () => ({ id }),
    async loadChat() {
      const { messages } = chat;
      while (await isPaused("load")) await sleep(10);
      return messages;
    },
    async saveChat(_id: string, messages: ai.UIMessage[]) {
      // Slow enough for a release that does not wait for the save to come first.
      do await sleep(100);
      while (await isPaused("save"));
      chat.messages = messages;
      chat.savedUnderLock.push(lease.held);
    },
  });
  return POST(request);
}
