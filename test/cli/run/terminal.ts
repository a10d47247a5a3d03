/** The part of Bun's API that is used here. Bun can create pseudo-terminals, and Node cannot. */
declare const Bun: {
  spawn(
    words: string[],
    options: { terminal: { data(terminal: unknown, bytes: Uint8Array): void; exit(): void } },
  ): { terminal: { write(bytes: Uint8Array): void }; exited: Promise<number> };
};

/**
 * Runs a command as the session leader of a new pseudo-terminal, and passes through its input, output and exit code.
 */
async function host(words: string[]): Promise<void> {
  let code: Promise<number> | undefined;
  await new Promise<void>((closed) => {
    const data = (_: unknown, bytes: Uint8Array) => void process.stdout.write(bytes);
    const { terminal, exited } = Bun.spawn(words, { terminal: { data, exit: closed } });
    process.stdin.on("data", (bytes: Buffer) => terminal.write(bytes));
    code = exited;
  });
  const ended = await code;
  process.stdout.write("", () => process.exit(ended));
}

void host(process.argv.slice(2));
