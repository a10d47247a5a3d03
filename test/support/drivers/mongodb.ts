// The MongoDB driver, which is installed in test/adapters/mongodb. An area that imports this file must list that folder.
import { createRequire } from "node:module";
import type { MongooseConnection } from "../../../adapters/mongodb.ts";
import type * as mongodb from "../../adapters/mongodb/node_modules/mongodb/mongodb.js";

const requireInstalled = createRequire(new URL("../../adapters/mongodb/package.json", import.meta.url));

export const MongoClient: typeof mongodb.MongoClient = requireInstalled("mongodb").MongoClient;
export type MongoClient = mongodb.MongoClient;

interface Mongoose {
  createConnection(url: string, options: object): MongooseConnection & { close(): Promise<void> };
}

/** Mongoose, which brings the previous major version of the driver. Its types can only be imported by name. */
export const loadMongoose = (): Mongoose => requireInstalled("mongoose");
