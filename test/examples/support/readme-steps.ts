// Reads the variables and requests in an example's shell blocks, so that a mistake in the steps fails its tests.
import { samplesOf } from "../../support/docs/samples.ts";
import { runCommand } from "../../support/processes/command.ts";

/** For each port in the steps, the URL of the test's own server. Only its port is used. */
type Servers = Record<number, string | URL>;

const LOCAL_ADDRESS = /(?<![\w.-])(localhost|127\.0\.0\.1):(\d+)/g;
/** The host and port of a URL. curl also accepts a URL without a scheme. */
const ANY_ADDRESS = /(?<=:\/\/|@)[\w.:-]+(?![\w.:@-])|[\w.-]+:\d+/g;

function shellBlocksOf(example: string): string[] {
  return samplesOf(`examples/${example}/README.md`, "sh");
}

/** Throws for any other host or port, because the steps do not start it and the test must not contact it. */
function withPorts(text: string, servers: Servers): string {
  const remote = text.match(ANY_ADDRESS)?.find((address) => !address.match(LOCAL_ADDRESS));
  if (remote) throw new Error(`The steps use ${remote}, which is not a local address with a port.`);

  return text.replace(LOCAL_ADDRESS, (address, host: string, port: string) => {
    const server = servers[Number(port)];
    if (!server) throw new Error(`The steps use ${address}, where no server is listening.`);
    return `${host}:${new URL(server).port}`;
  });
}

/** The variables that the steps export or write to a file. */
export function documentedVariables(example: string, servers: Servers): Record<string, string> {
  const assignments = shellBlocksOf(example).flatMap((code) => [...code.matchAll(/^(?:export )?([A-Z_]+)=(.*)$/gm)]);
  return Object.fromEntries(assignments.map(([, name, value = ""]) => [name, withPorts(value, servers)]));
}

/** Runs the step that calls these servers with curl, and resolves to the responses in sorted order. */
export async function sendDocumentedRequests(example: string, servers: Servers): Promise<string[]> {
  const addresses = Object.keys(servers).map((port) => `localhost:${port}`);
  const step = shellBlocksOf(example)
    .filter((code) => code.includes("curl "))
    .find((code) => addresses.every((address) => code.includes(address)));
  if (!step) throw new Error(`No step of ${example} sends requests to ${addresses.join(" and ")}.`);

  const options = { env: { PATH: process.env.PATH }, timeout: 60_000 };
  const { stdout, stderr } = await runCommand("/bin/sh", ["-ec", withPorts(step, servers)], options);
  // The shell ignores the exit code of a background command.
  if (!stdout.trim()) throw new Error(`The requests of ${example} got no response:\n${stderr}`);

  // Concurrent curl processes can print two JSON responses before either newline.
  return stdout
    .trim()
    .split(/\n+|(?<=})(?={)/)
    .sort();
}
