// TypeScript's API has no hover, so this asks its language server, as an editor does.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { NODE, TSC } from "../../support/processes/executables.ts";

const HEAD = `import type { Locks } from "../../../src/index.ts";
declare const locks: Locks;
`;

/** Returns what an editor shows for the last word of an incomplete line of code. */
export async function hoverOver(line: string): Promise<string> {
  const server = spawn(NODE, [TSC, "--lsp", "--stdio"], { stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(server, "close");

  function send(message: object): void {
    const body = JSON.stringify({ jsonrpc: "2.0", ...message });
    server.stdin.write(`Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  }

  const uri = new URL("typed.ts", import.meta.url).href;
  const textDocument = { uri, languageId: "typescript", version: 1, text: HEAD + line };
  const position = { line: 2, character: line.length - 1 };
  send({ id: "start", method: "initialize", params: { processId: null, rootUri: null, capabilities: {} } });

  try {
    for await (const { id, method, result } of readMessages(server.stdout)) {
      if (id === "hover") return result?.contents.value ?? "";
      if (id === "start") {
        send({ method: "initialized", params: {} });
        send({ method: "textDocument/didOpen", params: { textDocument } });
        send({ id: "hover", method: "textDocument/hover", params: { textDocument: { uri }, position } });
      } else if (id !== undefined && method) {
        // The server waits for a response to each of its own requests.
        send({ id, result: null });
      }
    }
    throw new Error("The language server exited without a response.");
  } finally {
    server.stdin.end();
    await closed;
  }
}

interface Message {
  id?: string | number;
  method?: string;
  result?: { contents: { value: string } } | null;
}

async function* readMessages(stream: AsyncIterable<Buffer>): AsyncGenerator<Message> {
  let unread = Buffer.alloc(0);
  for await (const chunk of stream) {
    unread = Buffer.concat([unread, chunk]);
    for (;;) {
      const [header, length] = /^Content-Length: (\d+)\r\n\r\n/.exec(unread.toString()) ?? [];
      if (!header) break;
      const end = header.length + Number(length);
      if (unread.length < end) break;

      yield JSON.parse(unread.subarray(header.length, end).toString());
      unread = unread.subarray(end);
    }
  }
}
