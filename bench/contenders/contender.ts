/** The addresses of a benchmark's servers. */
export interface Place {
  /** The local port of Redis. */
  port: number;
  /** The URL of the REST server in front of it. */
  url?: string;
  token?: string;
}

export type Release = () => Promise<unknown>;

/** A library instance with its own connection. */
export interface Opened {
  /** Acquires the lock, with no timeout. */
  take(name: string): Promise<Release>;
  /** Acquires and releases the lock in one call, if the library supports that. */
  cycle?(name: string): Promise<unknown>;
  close(): Promise<unknown>;
}

/** A lock library in one configuration. */
export interface Contender {
  name: string;
  over: "TCP" | "REST";
  /** @throws {Unsupported} if it is not available in this build or installation. */
  open(place: Place): Promise<Opened>;
}

/** Longer than any operation in the benchmarks. */
export const TTL = 10_000;

/** Explains why a contender cannot run. The table shows the reason. */
export class Unsupported extends Error {
  override name = "Unsupported";
}

/** Loads a competing library, which is available only if the benchmarks' own packages are installed. */
export async function peer<Module>(name: string, load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (error) {
    if ((error as { code?: string }).code !== "ERR_MODULE_NOT_FOUND") throw error;
    throw new Unsupported(`${name} is not installed`);
  }
}
