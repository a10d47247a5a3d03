// Finds or installs the MongoDB server. This runs before the test folders' packages are installed.
import { runCommand } from "../processes/command.ts";
import { findOnPath } from "./apt.ts";
import { installedWithConda, installWithConda } from "./conda.ts";

const MONGOD_ADVICE =
  "These tests need MongoDB. Put mongod on PATH, or install micromamba (https://mamba.readthedocs.io) " +
  "or Docker, with which the tests download it.";

export function installedMongod(): string | undefined {
  return findOnPath("mongod") ?? installedWithConda("mongodb", "mongod");
}

async function canGetMongod(): Promise<boolean> {
  if (installedMongod() ?? findOnPath("micromamba")) return true;
  return runCommand("docker", ["info"]).then(
    () => true,
    () => false,
  );
}

/** The path of mongod, from PATH or conda-forge. Undefined if it has to run in Docker. */
export async function getMongod(): Promise<string | undefined> {
  if (!(await canGetMongod())) throw new Error(MONGOD_ADVICE);
  if (!installedMongod()) await installWithConda("mongodb");
  return installedMongod();
}
