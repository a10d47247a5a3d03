import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findOnPath, installWithApt } from "../install/apt.ts";
import { freePort } from "./free-port.ts";
import { type RedisServer, startRedis } from "./redis.ts";
import { untilReplicating } from "./redis-replica.ts";
import { startSentinel } from "./redis-sentinel.ts";

/** The address that a Sentinel announces for its primary. The certificate is valid for no other. */
export type Announced = "127.0.0.1" | "localhost";

/** A primary with one replica, and its Sentinel. Their `url` is a plain port, through which a test inspects them. */
export interface TlsDeployment {
  primary: RedisServer;
  sentinel: RedisServer;
  /** The Sentinel's TLS port. It announces the primary's TLS port. */
  address: { host: Announced; port: number };
  /** The options of `tls.connect()` that a client needs. Both servers require its certificate. */
  tls: { ca: Buffer; cert: Buffer; key: Buffer };
  stop(): Promise<void>;
}

interface CertificateFiles {
  certFile: string;
  keyFile: string;
}

async function createCertificate(folder: string, host: Announced): Promise<CertificateFiles> {
  if (!findOnPath("openssl")) await installWithApt("openssl");

  const [certFile, keyFile] = [join(folder, "cert.pem"), join(folder, "key.pem")];
  const name = host === "localhost" ? `DNS:${host}` : `IP:${host}`;
  // An RSA key would take much longer to generate.
  const key = "ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve";
  const request = `req -x509 -newkey ${key} -nodes -subj /CN=test -addext subjectAltName=${name}`;
  execFileSync("openssl", [...request.split(" "), "-keyout", keyFile, "-out", certFile], { stdio: "pipe" });
  return { certFile, keyFile };
}

function listTlsArguments(port: number, { certFile, keyFile }: CertificateFiles): string[] {
  return [
    // "localhost" may resolve to either address. The minus sign makes the second one optional.
    ...["--bind", "127.0.0.1", "-::1", "--tls-port", `${port}`],
    ...["--tls-cert-file", certFile, "--tls-key-file", keyFile, "--tls-ca-cert-file", certFile],
  ];
}

export async function startTlsDeployment(host: Announced): Promise<TlsDeployment> {
  const folder = await mkdtemp(join(tmpdir(), "holdfast-tls-"));
  const files = await createCertificate(folder, host);
  const [cert, key] = await Promise.all([readFile(files.certFile), readFile(files.keyFile)]);

  const primaryPort = await freePort();
  const primary = await startRedis({
    args: [...listTlsArguments(primaryPort, files), "--repl-diskless-sync-delay", "0"],
  });

  const replica = await startRedis({
    args: [
      ...listTlsArguments(await freePort(), files),
      ...["--tls-replication", "yes", "--replicaof", host, `${primaryPort}`, "--replica-announce-ip", host],
    ],
  });
  await untilReplicating(primary);

  const sentinelPort = await freePort();
  const sentinel = await startSentinel(
    { host, port: primaryPort },
    {
      settings: ["resolve-hostnames yes", "announce-hostnames yes"],
      args: [...listTlsArguments(sentinelPort, files), "--tls-replication", "yes"],
    },
  );

  return {
    primary,
    sentinel,
    address: { host, port: sentinelPort },
    tls: { ca: cert, cert, key },
    async stop() {
      await Promise.all([primary, replica, sentinel].map((server) => server.stop()));
      await rm(folder, { recursive: true });
    },
  };
}
