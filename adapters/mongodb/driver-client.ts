/** The members of a `Db` that the adapter reads. They are not in the public type, so that any database still matches it. */
export interface DatabaseInternals {
  client?: DriverClient;
  /** Older drivers have no public `client`. */
  s?: { client?: DriverClient };
}

export interface DriverClient {
  options?: { directConnection?: boolean; maxPoolSize?: number; socketTimeoutMS?: number };
}

/** Returns the `MongoClient` of a `Db` or a Mongoose connection. Mongoose has none until it has been given a URL. */
export function driverClientOf(db: object): DriverClient | undefined {
  const internals = db as DatabaseInternals;
  return internals.client ?? internals.s?.client;
}
