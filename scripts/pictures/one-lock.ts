import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";
import { BLUE, GREY } from "./colors.ts";

const REQUESTS = 9;
const [LEFT, TOP, ROW, WIDTH] = [84, 38, 20, 360];

/** The times of one request, in milliseconds since the start of the run. */
interface Bar {
  came: number;
  began: number;
  ended: number;
}

/** Simulates requests that arrive at random in four processes and each hold the lock for a while. */
async function run(): Promise<Bar[]> {
  const clock = virtualClock(7);
  const store = memory({ clock });
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
  const processes = Array.from({ length: 4 }, () => createLocks({ ...store, sharesProcess: true }, { clock }));
  const start = clock.monotonic();
  const since = () => clock.monotonic() - start;
  const requests = Array.from({ length: REQUESTS }, async (_, index): Promise<Bar> => {
    await sleep(index * 12 + clock.random() * 10);
    const came = since();
    const { request } = processes[index % processes.length] as (typeof processes)[number];
    return request("invoice:42", async () => {
      const began = since();
      await sleep(16 + clock.random() * 24);
      return { came, began, ended: since() };
    });
  });
  const bars = await clock.runUntilSettled(Promise.all(requests));
  await clock.runUntilSettled(Promise.all(processes.map((locks) => locks.close())));
  return bars;
}

function draw(bars: readonly Bar[]): string {
  const scale = (WIDTH - LEFT - 16) / Math.max(...bars.map(({ ended }) => ended));
  const x = (ms: number) => (LEFT + ms * scale).toFixed(1);
  const height = TOP + ROW * (bars.length + 1) + 14;
  const bottom = TOP + ROW * bars.length + 4;
  const rows = bars.map(({ came, began, ended }, row) => {
    const y = TOP + row * ROW;
    const length = ((ended - began) * scale).toFixed(1);
    return [
      `<text x="${LEFT - 12}" y="${y + 11}" text-anchor="end">request ${row + 1}</text>`,
      `<path class="waits" d="M${x(came)} ${y + 7}H${x(began)}"/>`,
      `<rect class="holds" x="${x(began)}" y="${y}" width="${length}" height="14" rx="3"/>`,
      `<rect class="holds" x="${x(began)}" y="${bottom}" width="${length}" height="14" rx="3"/>`,
    ].join("\n");
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-labelledby="title">
<title id="title">${bars.length} requests want one lock. Each waits until the one before it has ended.</title>
<style>
text { font: 14px system-ui, sans-serif; fill: ${GREY} }
.waits { stroke: ${GREY}; stroke-width: 2; stroke-dasharray: 2 4 }
.holds { fill: ${BLUE} }
.lock { font-weight: 600 }
</style>
<path class="waits" d="M${LEFT} 16h32"/><text x="${LEFT + 40}" y="20">waits</text>
<rect class="holds" x="${LEFT + 96}" y="9" width="32" height="14" rx="3"/><text x="${LEFT + 136}" y="20">holds the lock</text>
${rows.join("\n")}
<text class="lock" x="${LEFT - 12}" y="${bottom + 11}" text-anchor="end">the lock</text>
</svg>
`;
}

/** Draws a timeline of requests that contend for one lock, based on a run with `memory()`. */
export async function oneLock(): Promise<string> {
  return draw(await run());
}
