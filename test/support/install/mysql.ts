// Finds or installs the MariaDB and MySQL servers. This runs before the test folders' packages are installed.
import { existsSync } from "node:fs";
import { findOnPath, installWithApt } from "./apt.ts";
import { getWithConda } from "./conda.ts";

/** Debian installs the server outside the PATH of ordinary users. */
const DEBIAN_MARIADBD = "/usr/sbin/mariadbd";

/** The script that creates the system tables needs a program from the second package. */
export const MARIADB_PACKAGES: string[] = ["mariadb-server-core", "mariadb-client-core"];

export function installedMariadbd(): string | undefined {
  return findOnPath("mariadbd") ?? (existsSync(DEBIAN_MARIADBD) ? DEBIAN_MARIADBD : undefined);
}

/** The path of MariaDB's server, from PATH or apt. */
export async function getMariadbd(): Promise<string> {
  const outcome = installedMariadbd() ?? (await installWithApt(...MARIADB_PACKAGES));
  const path = installedMariadbd();
  if (!path) throw new Error(`These tests need MariaDB, but ${outcome}. Put mariadbd on PATH.`);
  return path;
}

/** The path of MySQL's server, from conda-forge. The `mysqld` on PATH is often MariaDB. */
export const getMysqld = (version?: string): Promise<string> =>
  getWithConda(version ? `mysql-server=${version}` : "mysql-server", "mysqld");
