// Runs the Upstash setups for Node.js and Deno on a silent connection, against a gateway that offers HTTP/2.
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { startUpstash } from "../../support/docs/upstash-worker.ts";
import { createCertificate } from "../../support/network/certificate.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { runCommand } from "../../support/processes/command.ts";
import { DENO, NODE } from "../../support/processes/executables.ts";

const RUNTIMES = [
  { name: "Node.js", command: [NODE, "--input-type=module", "--eval"], page: "docs/backends/upstash.md" },
  { name: "Deno", command: [DENO, "eval", "--no-config"], page: "docs/platforms/deno.md" },
];

/** Uses a lock, silences the open connections, and reports the outcome of the next call. */
async function callAfterSilence([executable = "", ...args]: string[], setup: string): Promise<string | undefined> {
  const { url, token } = await startUpstash();
  const { file, ...credentials } = await createCertificate();
  const gateway = createSecureServer({ ...credentials, allowHTTP1: true }, async (request, response) => {
    const headers = { authorization: `Bearer ${token}` };
    const reply = await fetch(url + request.url, { method: "POST", headers, body: await text(request) });
    response.writeHead(reply.status).end(await reply.text());
  });
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void gateway.close());

  const proxy = await startTcpProxy((gateway.address() as AddressInfo).port);
  onTestFinished(() => proxy.close());

  const program = `
    import { once } from "node:events";
    import { hostname } from "node:os";
    import { createLocks } from "${new URL("../../../dist/index.js", import.meta.url)}";
    import { upstash } from "${new URL("../../../dist/upstash.js", import.meta.url)}";
    ${setup}
    await locks.query("job");
    console.log("connected");
    await once(process.stdin, "data");
    console.log(await locks.request("job", { wait: "15s" }, () => "acquired").catch(({ code }) => code));
    process.exit();`;
  const env = {
    PATH: process.env.PATH,
    UPSTASH_REDIS_REST_URL: `https://127.0.0.1:${proxy.port}`,
    UPSTASH_REDIS_REST_TOKEN: token,
    LOCK_PREFIX: "lock:",
    NODE_EXTRA_CA_CERTS: file,
    DENO_CERT: file,
    DENO_NO_UPDATE_CHECK: "1",
  };
  const running = runCommand(executable, [...args, program], { env, timeout: 60_000 });
  running.child.stdout?.once("data", () => {
    proxy.forget();
    running.child.stdin?.end("continue");
  });

  const { stdout } = await running;
  return stdout.trim().split("\n").at(-1);
}

test.for(RUNTIMES)("$name acquires a lock despite a silent connection", { timeout: 90_000 }, async (runtime) => {
  expect(await callAfterSilence(runtime.command, sampleBody(runtime.page, "// locks.ts"))).toBe("acquired");
});
