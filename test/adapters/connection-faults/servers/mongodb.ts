import { MongoClient } from "../../../support/drivers/mongodb.ts";
import { startMongo } from "../../../support/servers/mongodb.ts";
import { SECRET, type Server, withLogin } from "../entries.ts";

const advice = {
  wrongPassword: /Check the username, the password and "authSource"/,
  missingPrivilege: /readWrite role/,
  closedClient: /Close the locks before closing their client/,
};

export async function startMongoServers(stack: AsyncDisposableStack): Promise<Record<"mongodb", Server>> {
  const server = await startMongo("--auth");
  stack.defer(() => server.stop());
  await server.admin({ createUser: "root", pwd: SECRET, roles: ["root"] });
  const root = new MongoClient(withLogin(server.url, "root"), { authSource: "admin" });
  stack.defer(() => root.close());
  await root.db().command({ createUser: "locks", pwd: SECRET, roles: ["readWrite"] });
  await root.db().command({ createUser: "restricted", pwd: SECRET, roles: ["read"] });
  return {
    mongodb: { url: withLogin(server.url, "locks"), restrictedUrl: withLogin(server.url, "restricted"), advice },
  };
}
