import { VERSION } from "../../src/protocol/version.ts";

/** What is stored on a client. */
export interface Mark<State> {
  /** A `Proxy` shows the mark of its target, but may lead to another client, so the state is only for this object. */
  owner: object;
  state: State;
}

/**
 * State that all copies of holdfast keep only once per client. A development server evaluates holdfast again after
 * every edit while the client lives on, and each copy would otherwise add its own listeners.
 */
export class SharedState<State> {
  readonly #key: symbol;
  /** For clients that cannot be marked. */
  readonly #stateByClient = new WeakMap<object, State>();

  /** `key` is registered with `Symbol.for`, along with the version, because the state may differ in another. */
  constructor(key: string) {
    this.#key = Symbol.for(`${key}.${VERSION}`);
  }

  getOrCreate(client: object, createState: () => State): State {
    const known = this.#stateByClient.get(client);
    if (known) return known;

    const mark: Mark<State> | undefined = Object.getOwnPropertyDescriptor(client, this.#key)?.value;
    if (mark?.owner === client) return mark.state;

    const state = createState();
    this.#stateByClient.set(client, state);
    this.#markClient({ owner: client, state });
    return state;
  }

  #markClient(mark: Mark<State>): void {
    try {
      // Unless the property is configurable, a `Proxy` that does not report it would throw.
      Object.defineProperty(mark.owner, this.#key, { value: mark, configurable: true });
    } catch {
      // The client is sealed, or behind a read-only `Proxy`, so each copy of holdfast keeps its own state.
    }
  }
}
