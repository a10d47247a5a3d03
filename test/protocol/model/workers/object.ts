import { NamedObject } from "../../../../adapters/durable-object/object.ts";
import { findOperation } from "../../../../adapters/durable-object/operations.ts";
import type { LocksNamespace } from "../../../../adapters/durable-object.ts";
import { type Run, runPorts } from "../js-scripts.ts";

interface State {
  storage: { kv: { list(): Iterable<[key: string, entry: [value: string, expires: number]]> } };
}

/** A Durable Object that executes a whole run in one call, with each step as a request to itself. */
export class LocksObject extends NamedObject {
  readonly #state: State;

  constructor(state: unknown) {
    super(state);
    this.#state = state as State;
  }

  async #ask(operation: string | undefined, keys: string[], args: string[]): Promise<unknown> {
    const request = { method: "POST", body: JSON.stringify([keys, args]) };
    const response = (await super.fetch(new Request(`http://object/${operation}`, request))) as Response;
    if (response.status !== 200) throw new Error(await response.text());
    return response.json();
  }

  override async fetch(request: Request): Promise<Response> {
    let now = 0;
    Date.now = () => Math.floor(now);
    const states = await runPorts(
      {
        set: (key, value, { px }) => this.#ask("set/1", [key], [value, `${px}`]),
        eval: (script, keys, args) => this.#ask(findOperation(script), keys, args),
        entries: () =>
          [...this.#state.storage.kv.list()].flatMap(([key, [value, expires]]) =>
            Date.now() <= expires ? { key, value, pttl: expires - Date.now() } : [],
          ),
        setTime(time) {
          now = time;
        },
      },
      (await request.json()) as Run,
    );
    return Response.json(states);
  }
}

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace }): Promise<unknown> {
    const body = await request.text();
    // Each run gets its own object.
    return env.LOCKS.get(env.LOCKS.idFromName(request.url)).fetch("http://object/", { method: "POST", body });
  },
};
