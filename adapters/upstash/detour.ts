// Gets the global `fetch` past connections that have gone silent. See "Silent connections over REST" in
// docs/internals/protocol.md.
//
// Upstash offers HTTP/2, so all requests share one connection, and aborting one of them leaves that connection in use.

/** After this many milliseconds without a response, a connection is suspect. It is below the default `commandTimeout`. */
const SILENCE = 3000;

/** The statuses of a firewall that only admits the application's proxy, which a detour may have gone around. */
const REFUSALS = [401, 403];

/** A way to send requests that avoids the connections which were open when it began. */
interface Detour {
  /** Returns the options to add to a `fetch`, or `undefined` if it should take the usual route for now. */
  getOptions(): object | undefined;
  /** Whether it costs too much to keep once the server has responded. */
  readonly endsOnResponse?: true;
  close?(): void;
  /** Whether a request with its options has had a response other than a refusal. */
  hasWorked?: true;
}

type Dispatch = (options: object, handler: unknown) => boolean;

/** The members of undici's dispatcher that we use. */
interface Dispatcher {
  compose?(interceptor: (dispatch: Dispatch) => Dispatch): unknown;
  /** Has a property for each origin with a connection. A proxy's dispatcher lacks it. */
  stats?: object;
}

interface DenoGlobal {
  createHttpClient?(options: object): { close(): void };
}

/** Kept for the module, because the connections belong to the process, and outlive an adapter. */
const detourByUrl = new Map<string, Detour>();

/** Returns the options with which a `fetch` avoids this database's suspect connections, if it has any. */
export function findDetourOptions(url: string): object | undefined {
  return detourByUrl.get(url)?.getOptions();
}

/** Sends a request, which must pass `options` to the global `fetch`, and abort with `signal` once it has timed out. */
export async function sendWithDetour<T extends { status: number }>(
  url: string,
  signal: AbortSignal,
  request: (options: object | undefined) => Promise<T>,
): Promise<T> {
  const detour = detourByUrl.get(url);
  const timer = setTimeout(() => onSilence(url, detour), SILENCE);
  try {
    const options = detour?.getOptions();
    const response = await request(options);
    if (detour && options) onResponse(url, detour, response.status);
    return response;
  } catch (error) {
    // The application may have replaced `fetch` with one that cannot take this detour, as that of undici 7 cannot.
    if (detour && !detour.hasWorked) replaceDetour(url, detour, undefined);
    else if (signal.aborted) onSilence(url, detour);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

function onResponse(url: string, detour: Detour, status: number): void {
  if (!REFUSALS.includes(status)) detour.hasWorked = true;
  if (!detour.hasWorked || detour.endsOnResponse) replaceDetour(url, detour, undefined);
}

function onSilence(url: string, detour: Detour | undefined): void {
  // A detour that has never worked must get to fail, or its successors could keep every request from the usual route.
  if (detour && !detour.hasWorked) return;
  replaceDetour(url, detour, createDetour(url));
}

/** Does nothing if `used` has been replaced already, so that the requests on one dead connection count once. */
function replaceDetour(url: string, used: Detour | undefined, next: Detour | undefined): void {
  if (detourByUrl.get(url) !== used) return;

  if (next) detourByUrl.set(url, next);
  else detourByUrl.delete(url);
  used?.close?.();
}

/** Returns `undefined` in a runtime that gives us no say, such as a Worker. */
function createDetour(url: string): Detour | undefined {
  // Each of these requests opens a connection.
  if ("Bun" in globalThis) return { getOptions: () => ({ keepalive: false }), endsOnResponse: true };

  const deno: DenoGlobal | undefined = Reflect.get(globalThis, "Deno");
  if (deno?.createHttpClient) return createDenoDetour(deno);

  return findGlobalDispatcher() && { getOptions: () => chooseHttp1(url) };
}

function createDenoDetour(deno: DenoGlobal): Detour {
  let client: { close(): void } | undefined;
  return {
    getOptions() {
      // Created for a request, so that an error fails that request, instead of being thrown in a timer.
      client ??= deno.createHttpClient?.({});
      return { client };
    },
    // Its open requests continue.
    close: () => client?.close(),
  };
}

/** The application may have given it a proxy or certificates, and can replace it at any time. */
function findGlobalDispatcher(): Dispatcher | undefined {
  return Reflect.get(globalThis, Symbol.for("undici.globalDispatcher.2"));
}

/** undici keeps these connections in a separate pool, and closes one when its request is aborted. */
function chooseHttp1(url: string): object | undefined {
  const dispatcher = findGlobalDispatcher();
  if (!dispatcher?.compose) return undefined;

  // Without a connection, it has none to avoid. A wrapper of `fetch` may then be using a proxy, which we must not bypass.
  const { stats } = dispatcher;
  if (stats && !(new URL(url).origin in stats)) return undefined;

  const withoutHttp2 = (dispatch: Dispatch): Dispatch => {
    return (options, handler) => dispatch({ ...options, allowH2: false }, handler);
  };
  return { dispatcher: dispatcher.compose(withoutHttp2) };
}
