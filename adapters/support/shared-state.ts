/**
 * State that all copies of holdfast keep only once per client. A development server evaluates holdfast again after
 * every edit while the client lives on, and each copy would otherwise add its own listeners. Other versions use the
 * same state, so its members are a contract: do not remove one, or change its meaning, without changing the key.
 */
export class SharedState<State> {
  readonly #key: symbol;
  /** For clients that are sealed. */
  readonly #stateByClient = new WeakMap<object, State>();

  /** `key` is registered with `Symbol.for`. */
  constructor(key: string) {
    this.#key = Symbol.for(key);
  }

  getOrCreate(client: object, createState: () => State): State {
    const known: State | undefined =
      this.#stateByClient.get(client) ?? Object.getOwnPropertyDescriptor(client, this.#key)?.value;
    if (known) return known;

    const state = createState();
    this.#stateByClient.set(client, state);
    // Unless the property is configurable, a `Proxy` that does not report it would throw.
    Reflect.defineProperty(client, this.#key, { value: state, configurable: true });
    return state;
  }
}
