// What an entry in clients/ and servers/ declares.
import type { Transport } from "../../../src/index.ts";

export type Refusal = "wrongPassword" | "missingPrivilege" | "closedClient";
type MaxOutageFault = "cronBlip" | "cronSilent" | "outageDuringWait";
export type FaultName =
  | "silent"
  | "stall"
  | "outage"
  | "lateStart"
  | "reset"
  | "resetDefaultPool"
  | "callBesideDrop"
  | MaxOutageFault
  | Refusal;

export interface Server {
  /** Includes the password, or the token in its place. */
  url: string;
  /** The URL for a user who can log in, but may not acquire locks. */
  restrictedUrl?: string;
  /** What the error must tell the user to do. */
  advice: Partial<Record<Refusal, RegExp>>;
  isRedis?: boolean;
  isHttp?: boolean;
}

export interface ClientOptions {
  /** Leads through the proxy. */
  url: string;
  /** Undefined for the client's default. */
  poolSize: number | undefined;
  /** Replaces the 10 seconds that the manual gives a connection to respond, in milliseconds. */
  responseTimeout: number;
  /** Replaces the 5 seconds that the manual gives a connection to open or an HTTP request to end, in milliseconds. */
  connectTimeout: number;
  /** Whether those two differ from the manual, so that they should also replace the client's default timeouts. */
  isScaled: boolean;
}

export interface Connection {
  transport: Transport;
  /** Is called a second time after the fault `closedClient`. */
  close(): unknown;
}

export interface Client<ServerName extends string = string> {
  name: string;
  /** Its name in the manual, which several entries can share. @default its name */
  row?: string;
  server: ServerName;
  /** Sets the client up as the manual does. Imports its package only now, so that reading the entries needs none. */
  open(options: ClientOptions): Promise<Connection>;
  /** Whether it only runs in `npm run test:long`. */
  isLongOnly?: boolean;
  /** How long it waits for a silent connection, in milliseconds, if no option shortens that. */
  fixedTimeout?: number;
  /** The settings without which it does not survive a fault, as the manual writes them. */
  needs?: Partial<Record<FaultName, string[]>>;
  /** The faults that it does not survive, and the error with which their tests must fail. */
  limits?: Partial<Record<FaultName, RegExp>>;
  /** The faults that cannot be tested with it here, and why. */
  exempt?: Partial<Record<FaultName, string>>;
}

/** Part of every password and token, so that a test can search an error for all of them. */
export const SECRET = "sesame";

/** How a holder and a cron job fail when their client never leaves a silent connection. */
export const STAYS_ON_SILENT_CONNECTION: Client["limits"] = {
  silent: /^Lost lock/,
  cronSilent: /^Could not acquire lock "job".*(did not respond|timed out)/,
};

/** How a refusal fails its test when holdfast mistakes it for an outage. */
export const KEEPS_WAITING: RegExp = /^The call kept waiting/;

export const ignore = (): void => {};

export function withLogin(url: string, username: string, password: string = SECRET): string {
  return Object.assign(new URL(url), { username, password }).href;
}

/** Splits a server's URL for a client that takes a token. */
export function endpointOf(url: string): { url: string; token: string } {
  const { origin, password } = new URL(url);
  return { url: origin, token: password };
}
