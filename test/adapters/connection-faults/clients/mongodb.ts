import { mongoClientOptions, mongodb } from "../../../../adapters/mongodb.ts";
import { until } from "../../../support/until.ts";
import type { Client } from "../entries.ts";
import { REAL } from "../scales.ts";

const DEFAULT_POOL_SIZE = 100;

export const MONGODB_CLIENTS: Client<"mongodb">[] = [
  {
    name: "MongoDB",
    server: "mongodb",
    needs: { silent: ["mongoClientOptions"] },
    exempt: { lateStart: "The manual awaits connect(), which rejects. See adapters/mongodb/connections.test.ts." },
    async open({ url, poolSize, responseTimeout, connectTimeout, isScaled }) {
      const { MongoClient } = await import("../../../support/drivers/mongodb.ts");
      const mongo = new MongoClient(url, {
        ...mongoClientOptions,
        maxPoolSize: poolSize ?? DEFAULT_POOL_SIZE,
        ...(isScaled && { socketTimeoutMS: responseTimeout, serverSelectionTimeoutMS: connectTimeout }),
      });
      // A busy machine can miss a short timeout. Otherwise the first command connects, so that a wrong password reaches
      // holdfast.
      const connects = () => mongo.connect().then(Boolean, () => false);
      if (connectTimeout < REAL.connectTimeout) await until(connects, "the MongoDB client did not connect", 60_000);
      return { transport: mongodb(mongo.db()), close: () => mongo.close() };
    },
  },
];
