import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { findOnPath, installWithApt } from "../install/apt.ts";
import { runCommand } from "../processes/command.ts";

/** Creates a self-signed certificate for 127.0.0.1. `file` is for NODE_EXTRA_CA_CERTS, and lasts until the test ends. */
export async function createCertificate(): Promise<{ key: Buffer; cert: Buffer; file: string }> {
  if (!findOnPath("openssl")) await installWithApt("openssl");

  const folder = mkdtempSync(join(tmpdir(), "holdfast-certificate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout key -out cert";
  // Deno rejects a server whose certificate is a CA.
  const extensions = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE";
  await runCommand("openssl", `${request} ${extensions}`.split(" "), { cwd: folder });

  const file = join(folder, "cert");
  return { key: readFileSync(join(folder, "key")), cert: readFileSync(file), file };
}
