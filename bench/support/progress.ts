/** Updates a progress line in place on a terminal, and otherwise prints it periodically. */
export function showProgress(screen: NodeJS.WriteStream): {
  update(activity: string, fraction?: number): void;
  end(): void;
} {
  const startedAt = performance.now();
  const pause = screen.isTTY ? 100 : 20_000;
  let shown = screen.isTTY ? 0 : startedAt;
  let since = startedAt;
  let last = "";
  return {
    update(activity, fraction) {
      const now = performance.now();
      if (activity !== last) since = now;
      last = activity;
      if (now - shown < pause) return;
      shown = now;
      const line = progressLine(activity, fraction, (now - startedAt) / 1000, (now - since) / 1000);
      screen.write(screen.isTTY ? `\r\x1b[K${line.slice(0, (screen.columns ?? 100) - 1)}` : `${line}\n`);
    },
    end() {
      if (screen.isTTY) screen.write("\r\x1b[K");
    },
  };
}

/** `seconds` is the total elapsed time, and `spent` is the time on the current task. */
export function progressLine(activity: string, fraction: number | undefined, seconds: number, spent: number): string {
  const time = `${Math.round(seconds)} s`;
  if (fraction === undefined) return `${time}  ${activity}`;
  const left = fraction > 0 ? `, ${Math.ceil((spent / fraction) * (1 - fraction))} s left` : "";
  return `${time}  ${activity}: ${Math.floor(fraction * 100)}%${left}`;
}
