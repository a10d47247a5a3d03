import { NamedObject } from "../../../../adapters/durable-object/object.ts";
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { today } from "../versions.ts";
import { scenario } from "./scenario.ts";

type Entries = [key: string, entry: unknown][];

/** A request to a Durable Object, with the state that was stored before it and the response. */
export interface Recorded {
  /** The object's time, in milliseconds since 1970. */
  at: number;
  stored: Entries;
  operation: string;
  body: unknown;
  reply: unknown;
}

interface State {
  storage: { kv: { list(): Iterable<Entries[number]>; put(key: string, entry: unknown): void } };
}

const recorded: Recorded[] = [];
/** The fake time while recording. Each request advances it by a few milliseconds. */
let at = Date.UTC(2026, 11, 20);

/** A Durable Object that records its requests or replays recorded ones. */
export class LocksObject extends NamedObject {
  readonly #state: State;

  constructor(state: unknown) {
    super(state);
    this.#state = state as State;
  }

  override async fetch(request: Request): Promise<unknown> {
    if (request.headers.has("upgrade")) return super.fetch(request);
    const { kv } = this.#state.storage;
    if (new URL(request.url).pathname === "/play") {
      const { at, stored, operation, body } = (await request.json()) as Recorded;
      for (const [key, entry] of stored) kv.put(key, entry);
      Date.now = () => at;
      return super.fetch({ url: `http://object/${operation}`, json: async () => body });
    }
    const body = await request.json();
    const stored = [...kv.list()];
    at += 7;
    const now = at;
    Date.now = () => now;
    const response = (await super.fetch({ url: request.url, json: async () => body })) as Response;
    const reply = await response.clone().json();
    recorded.push({ at: now, stored, operation: new URL(request.url).pathname.slice(1), body, reply });
    return response;
  }
}

export default {
  async fetch(request: Request, { LOCKS }: { LOCKS: LocksNamespace }): Promise<unknown> {
    const { searchParams } = new URL(request.url);
    if (searchParams.has("record")) {
      await scenario(today, durableObject(LOCKS));
      return Response.json(recorded);
    }
    const init = { method: request.method, headers: Object.fromEntries(request.headers), body: request.body as never };
    return LOCKS.get(LOCKS.idFromName(searchParams.get("object") ?? "")).fetch(request.url, init);
  },
};
