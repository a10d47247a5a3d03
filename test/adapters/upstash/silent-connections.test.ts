// The global `fetch` of each runtime, against a gateway that offers HTTP/2 over TLS, as Upstash does.
import { once } from "node:events";
import { createServer } from "node:http";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { createInterface } from "node:readline";
import { pipeline, type Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { createCertificate } from "../../support/network/certificate.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { tryCommand } from "../../support/processes/command.ts";
import { BUN, DENO, NODE } from "../../support/processes/executables.ts";

const CHILD = fileURLToPath(new URL("silent-connections-child.ts", import.meta.url));

const COMMANDS = {
  "Node.js": [NODE],
  Deno: [DENO, "run", "--no-config", "--allow-net", "--allow-env"],
  Bun: [BUN, "run"],
};

/** Responds to every MGET with the HTTP version, and to the one for "slow" only after `respondToSlow`. */
async function startGateway() {
  const { file, ...credentials } = await createCertificate();
  const slow = Promise.withResolvers<void>();
  const server = createSecureServer({ ...credentials, allowHTTP1: true }, async (request, response) => {
    const [, key] = (await json(request).catch(() => [])) as string[];
    if (key === "slow") await slow.promise;
    response.end(JSON.stringify({ result: [request.httpVersion] }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());

  const network = await startTcpProxy((server.address() as AddressInfo).port);
  onTestFinished(network.close);
  return { network, certificateFile: file, respondToSlow: slow.resolve };
}

type Gateway = Awaited<ReturnType<typeof startGateway>>;

/** An HTTP proxy that leads only to the gateway. */
async function startTunnel({ network }: Gateway) {
  const tunnel = { url: "", connections: 0 };
  const server = createServer().on("connect", (_, client) => {
    tunnel.connections++;
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(client, connect(network.port, "127.0.0.1"), client, () => {});
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());

  tunnel.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return tunnel;
}

function startApplication(runtime: keyof typeof COMMANDS, gateway: Gateway, variables: object = {}) {
  const [executable = "", ...args] = COMMANDS[runtime];
  const env = {
    PATH: process.env.PATH,
    REST_URL: `https://127.0.0.1:${gateway.network.port}`,
    NODE_EXTRA_CA_CERTS: gateway.certificateFile,
    DENO_CERT: gateway.certificateFile,
    DENO_NO_UPDATE_CHECK: "1",
    ...variables,
  };
  const running = tryCommand(executable, [...args, CHILD], { env });
  onTestFinished(() => void running.child.kill());

  const lines = createInterface(running.child.stdout as Readable)[Symbol.asyncIterator]();
  const readLine = async (): Promise<string> => (await lines.next()).value ?? (await running).stderr;
  return {
    readLine,
    /** Resolves to the HTTP version, an error's message, or "silent" while there is still no response. */
    read(key = "key"): Promise<string> {
      running.child.stdin?.write(`${key}\n`);
      return readLine();
    },
  };
}

const OPTIONS = { timeout: 60_000 };

test.for([
  ["Node.js", "1.1"],
  ["Deno", "2.0"],
] as const)("%s gets past a silent HTTP/2 connection", OPTIONS, async ([runtime, versionAfter]) => {
  const gateway = await startGateway();
  const application = startApplication(runtime, gateway);
  expect(await application.read()).toBe("2.0");

  gateway.network.forget();
  expect(await application.read()).toBe("silent");

  for (let request = 0; request < 3; request++) expect(await application.read()).toBe(versionAfter);
});

test("Bun skips its other silent connections until a response arrives", OPTIONS, async () => {
  const gateway = await startGateway();
  const application = startApplication("Bun", gateway);
  const burst = application.read("slow slow slow");
  await expect.poll(() => gateway.network.connections, { timeout: 30_000 }).toBe(3);
  gateway.respondToSlow();
  await burst;

  // In three seconds, Bun would discard its idle connections because of this server's keep-alive timeout.
  gateway.network.forget();
  expect(await application.read("impatient")).toMatch(/no response/);

  expect(await application.read()).toBe("1.1");
});

test("Deno replaces a silent detour, whose slow request still gets its response", OPTIONS, async () => {
  const gateway = await startGateway();
  const application = startApplication("Deno", gateway);
  await application.read();
  gateway.network.forget();
  await application.read("impatient");
  await application.read();

  expect(await application.read("slow")).toBe("silent");
  const { accepted } = gateway.network;
  expect(await application.read()).toBe("2.0");
  expect(gateway.network.accepted).toBe(accepted + 1);

  gateway.respondToSlow();
  expect(await application.readLine()).toBe("2.0");
});

test("the detour uses the proxy of the global dispatcher", OPTIONS, async () => {
  const gateway = await startGateway();
  const tunnel = await startTunnel(gateway);
  const application = startApplication("Node.js", gateway, { NODE_USE_ENV_PROXY: "1", HTTPS_PROXY: tunnel.url });
  expect(await application.read()).toBe("2.0");

  gateway.network.forget();
  expect(await application.read()).toBe("silent");

  expect(await application.read()).toBe("1.1");
  expect(tunnel.connections).toBe(gateway.network.accepted);
});

test("no request bypasses the proxy that a wrapper of fetch supplies", OPTIONS, async () => {
  const gateway = await startGateway();
  const tunnel = await startTunnel(gateway);
  const application = startApplication("Node.js", gateway, { WRAPPER_PROXY: tunnel.url });

  expect(await application.read("slow")).toBe("silent");

  expect(await application.read()).toBe("2.0");
  expect(tunnel.connections).toBe(gateway.network.accepted);
});

test("a fetch that refuses the dispatcher keeps working, although the detour began unused", OPTIONS, async () => {
  const gateway = await startGateway();
  const application = startApplication("Node.js", gateway, { REFUSES_DISPATCHER: "1" });
  await application.read();
  gateway.network.forget();
  await application.read("impatient");

  // The dispatcher then has no connection to avoid, until the next request has opened one.
  gateway.network.cut();
  await expect.poll(() => gateway.network.connections).toBe(0);

  for (let request = 0; request < 3; request++) expect(await application.read()).toBe("2.0");
});
