// Unlike MariaDB, MySQL creates a certificate for itself, and does not accept a password in every case without TLS.
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { createUser, expectRejected, explainsRejectedLogins, WITHOUT_TLS } from "./logins.ts";
import { serverOf, setUp } from "./setup.ts";

const store = serverOf("MySQL");
const { server } = store;

async function authority(): Promise<string> {
  const [{ data }] = (await server().admin("SELECT @@datadir AS data")) as [{ data: string }];
  return readFileSync(`${data}ca.pem`, "utf8");
}

explainsRejectedLogins(store);

test("a password without TLS ends the wait, and works with allowPublicKeyRetrieval", async () => {
  const url = await createUser(server(), "plain");
  await expectRejected(url, {}, /RSA public key/, /Set "ssl"/);
  expect(await setUp({ url }, { pool: WITHOUT_TLS }).locks.tryAcquire("a")).not.toBeNull();
});

test("an untrusted certificate and a wrong hostname end the wait", async () => {
  const url = await createUser(server(), "verifying");
  await expectRejected(url, { ssl: {} }, /self.signed certificate/, /"ssl\.ca"/);
  const ssl = { ca: await authority(), verifyIdentity: true };
  await expectRejected(url, { ssl }, /does not match/, /TLS certificate/);
});

test("a server that requires TLS ends the wait despite ssl-mode in the URL, and accepts ssl", async () => {
  const [url, ca] = [await createUser(server(), "encrypted"), await authority()];
  const { locks, pool } = setUp(server(), { pool: { ssl: { ca } } });
  await pool.query("SET GLOBAL require_secure_transport = ON");
  onTestFinished(async () => void (await pool.query("SET GLOBAL require_secure_transport = OFF")));
  await expectRejected(`${url}?ssl-mode=REQUIRED`, WITHOUT_TLS, /insecure transport/, /Set "ssl"/);
  expect(await locks.tryAcquire("a")).not.toBeNull();
});
