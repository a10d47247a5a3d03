import { expect, test } from "vitest";
import type { PoolOptions } from "../../../support/drivers/mysql.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import type { MysqlServer } from "../../../support/servers/mysql.ts";
import type { Store } from "../../../support/stores/store.ts";
import { setUp } from "./setup.ts";

export const PASSWORD = "hunter2";

/** Creates a user with a password, and returns its URL. `clause` ends the CREATE USER statement. */
export async function createUser({ admin, host, url }: MysqlServer, name: string, clause = ""): Promise<string> {
  const account = `${name}@'${host}'`;
  await admin(`CREATE USER ${account} IDENTIFIED BY '${PASSWORD}' ${clause}; GRANT ALL ON test.* TO ${account}`);
  return url.replace("root", `${name}:${PASSWORD}`);
}

/** Without TLS, mysql2 needs this to send a password to MySQL. */
export const WITHOUT_TLS: PoolOptions = { allowPublicKeyRetrieval: true };

/** Asserts that a login fails long before its wait is over, and that the error does not show the password. */
export async function expectRejected(url: string, pool: PoolOptions, says: RegExp, hint: RegExp): Promise<void> {
  const { message } = await expectBackendError(
    setUp({ url }, { pool }).locks.acquire("a", { wait: "10m" }),
    says,
    hint,
  );
  expect(message).not.toContain(PASSWORD);
}

export function explainsRejectedLogins({ server }: Store<MysqlServer>): void {
  test.each([
    ["a locked account", "locked", "ACCOUNT LOCK", /account is locked/i, /Unlock the account/],
    ["an expired password", "expired", "PASSWORD EXPIRE", /password/i, /Change this user's password/],
    ["a user who requires TLS", "secure", "REQUIRE SSL", /Access denied/, /"ssl"/],
  ])("%s ends the wait", async (_, name, clause, says, hint) => {
    await expectRejected(await createUser(server(), name, clause), WITHOUT_TLS, says, hint);
  });

  test("a pool works again after its expired password has been renewed", async () => {
    const url = await createUser(server(), "renewed", "PASSWORD EXPIRE");
    const { locks } = setUp({ url }, { pool: WITHOUT_TLS });
    await expectBackendError(locks.acquire("a", { wait: "10m" }), /password/i, /Change this user's password/);
    await server().admin(`ALTER USER renewed@'${server().host}' IDENTIFIED BY '${PASSWORD}'`);
    expect(await locks.tryAcquire("a")).not.toBeNull();
  });
}
