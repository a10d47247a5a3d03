/** Parses server-sent events from chunks that may be split anywhere. Calls `onData` for each complete event. */
export function createSseParser(onData: (data: string) => void): (chunk: string) => void {
  let unread = "";
  let data: string[] = [];
  return (chunk) => {
    // A carriage return at the end may be the first half of `\r\n`.
    const lines = (unread + chunk).split(/\r\n|\n|\r(?!$)/);
    unread = lines.pop() as string;
    for (const line of lines) {
      const [, value] = /^data(?:: ?|$)(.*)/s.exec(line) ?? [];
      if (value !== undefined) data.push(value);
      if (line !== "" || !data.length) continue;
      onData(data.join("\n"));
      data = [];
    }
  };
}
