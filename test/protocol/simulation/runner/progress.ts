import type { Sum } from "./batch.ts";

/** Formats the progress, the rate, the estimated time left and the first failed seeds. */
function progressLine({ seeds, failed }: Sum, total: number, seconds: number): string {
  const width = 30;
  const done = seeds / total;
  const filled = Math.floor(done * width);
  const rate = seeds / Math.max(seconds, 0.001);
  const left = rate > 0 ? duration((total - seeds) / rate) : "?";
  const bar = `${"█".repeat(filled)}${"░".repeat(width - filled)}`;
  const percent = `${Math.floor(done * 100)} %`.padStart(5);
  const which = failed.slice(0, 5).map(({ seed }) => ` ${seed}`);
  return `${bar} ${percent}  ${seeds} of ${total} seeds, ${Math.round(rate)} per second, ${left} left, ${failed.length} failed${which.join("")}`;
}

function duration(seconds: number): string {
  const whole = Math.ceil(seconds);
  if (whole < 60) return `${whole} s`;
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  return `${Math.floor(whole / 3600)} h ${Math.floor((whole % 3600) / 60)} min`;
}

/** Updates the progress line in place on a terminal, and otherwise prints it periodically. */
export function showProgress(total: number): { update(sum: Sum): void; end(): void } {
  const { stderr } = process;
  const began = performance.now();
  const pause = stderr.isTTY ? 100 : 15_000;
  let shown = began;
  return {
    update(sum) {
      const now = performance.now();
      if (now - shown < pause) return;
      shown = now;
      const line = progressLine(sum, total, (now - began) / 1000);
      stderr.write(stderr.isTTY ? `\r\x1b[K${line.slice(0, (stderr.columns ?? 100) - 1)}` : `${line}\n`);
    },
    end() {
      if (stderr.isTTY) stderr.write("\r\x1b[K");
    },
  };
}
