export type FaultKind =
  | "delay" // executes after `ms`, even if the client has disconnected
  | "delayReply" // executes immediately, responds after `ms`
  | "dropRequest" // closes the connection without executing
  | "reset" // like dropRequest, but with a TCP reset
  | "dropReply" // executes, then closes the connection
  | "twice" // executes twice
  | "twiceLate" // executes and responds, then executes again after `ms`
  | "badGateway" // 502 with HTML
  | "html" // 200 with HTML, as a captive portal does
  | "aborted" // 200 with the result "Aborted", which @upstash/redis returns for an aborted call
  | "rateLimit" // 429
  | "unauthorized" // 401
  | "quota" // 400 with the error for an exhausted quota
  | "truncated" // executes, then sends half of the JSON as a complete response
  | "stall" // never responds
  | "stallBody" // executes, sends half of the body, then stalls
  | "hold" // executes when its handle is released, even if the client has disconnected
  | "error" // 400 with `text`, not executed
  | "errorAfter"; // executes, then 400 with `text`

/** One HTTP request under the control of a fault, which decides when to execute it and how to respond. */
export interface Exchange {
  execute(): Promise<RestReply>;
  answer(reply: RestReply, portion?: Portion): void;
  /** Closes the connection without a response. */
  drop(): void;
  reset(): void;
  sleep(ms: number): Promise<void>;
  /** Resolves when the client disconnects or the server closes. */
  gone: Promise<void>;
  /** Resolves when the fault's handle is released. */
  released: Promise<void>;
}

/** How much of the body is sent: all of it, half with a matching Content-Length, or half with the full one. */
export type Portion = "all" | "truncated" | "stalled";

export interface RestReply {
  status: number;
  body: string;
  html?: boolean;
}

export interface FaultOptions {
  /** How many requests the fault hits. Defaults to 1 for `next`. */
  times?: number;
  /** Hits only requests that contain a matching command. By default, all requests match. */
  when?: (command: string[]) => boolean;
  /** The delay in ms for `delay`, `delayReply` and `twiceLate`, and between the two executions of `twice`. */
  ms?: number;
  /** Which of its two replies `twice` sends. @default "second" */
  answer?: "first" | "second";
  /** The message of `error` and `errorAfter`. */
  text?: string;
  /** Execute the request before `badGateway`, `html`, `stall` or `aborted`. @default false */
  executed?: boolean;
}

const QUOTA =
  "ERR max requests limit exceeded. Limit: 500000, Usage: 500000. " +
  "See https://upstash.com/docs/redis/troubleshooting/max_requests_limit for details";
const page = (title: string) => `<html><head><title>${title}</title></head><body><h1>${title}</h1></body></html>`;
export const json = (status: number, body: object): RestReply => ({ status, body: JSON.stringify(body) });

export type Fault = (x: Exchange, options: FaultOptions) => Promise<void>;

async function instead(reply: RestReply, x: Exchange, { executed }: FaultOptions): Promise<void> {
  if (executed) await x.execute();
  x.answer(reply);
}

export const faultTable: Record<FaultKind, Fault> = {
  delay: async (x, { ms = 100 }) => {
    await x.sleep(ms);
    x.answer(await x.execute());
  },
  delayReply: async (x, { ms = 100 }) => {
    const reply = await x.execute();
    await x.sleep(ms);
    x.answer(reply);
  },
  dropRequest: async (x) => x.drop(),
  reset: async (x) => x.reset(),
  dropReply: async (x) => {
    await x.execute();
    x.drop();
  },
  twice: async (x, { answer = "second", ms = 0 }) => {
    const first = await x.execute();
    if (ms > 0) await x.sleep(ms);
    const second = await x.execute();
    x.answer(answer === "first" ? first : second);
  },
  twiceLate: async (x, { ms = 100 }) => {
    x.answer(await x.execute());
    await x.sleep(ms);
    await x.execute();
  },
  badGateway: (x, o) => instead({ status: 502, body: page("502 Bad Gateway"), html: true }, x, o),
  html: (x, o) => instead({ status: 200, body: page("Welcome"), html: true }, x, o),
  aborted: (x, o) => instead(json(200, { result: "Aborted" }), x, o),
  rateLimit: async (x) => x.answer(json(429, { error: "Too Many Requests" })),
  unauthorized: async (x) => x.answer(json(401, { error: "Unauthorized" })),
  quota: async (x) => x.answer(json(400, { error: QUOTA })),
  truncated: async (x) => x.answer(await x.execute(), "truncated"),
  stall: async (x, { executed }) => {
    if (executed) await x.execute();
    await x.gone;
  },
  stallBody: async (x) => {
    x.answer(await x.execute(), "stalled");
    await x.gone;
  },
  hold: async (x) => {
    await x.released;
    x.answer(await x.execute());
  },
  error: async (x, { text = "ERR injected fault" }) => x.answer(json(400, { error: text })),
  errorAfter: async (x, { text = "ERR injected fault" }) => {
    await x.execute();
    x.answer(json(400, { error: text }));
  },
};
