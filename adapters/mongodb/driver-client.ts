/** The members of a `MongoClient` that the adapter reads. */
export interface DriverClient {
  options?: { directConnection?: boolean; maxPoolSize?: number; socketTimeoutMS?: number };
}

/**
 * Returns the `MongoClient` of a `Db` or a Mongoose connection. It is not in the public types, because a wrapper may
 * hide it, and Mongoose has none until it has been given a URL.
 */
export function driverClientOf(db: object): DriverClient | undefined {
  return (db as { client?: DriverClient }).client;
}
