/** The diagrams that explain leases. Time runs from left to right, and each process has a row. */
import { BLUE, GREY, RED } from "./colors.ts";

/** The drawing is as wide as a phone, so that its text stays legible there. Wider screens enlarge it to `SHOWN`. */
const [WIDTH, SHOWN] = [360, 480];
const BAR = 18;

type Tone = "grey" | "blue" | "red";
type Anchor = "start" | "middle" | "end";

const label = (x: number, y: number, text: string, anchor: Anchor = "middle", tone: Tone = "grey") =>
  `<text class="${tone}" x="${x}" y="${y}" text-anchor="${anchor}">${text}</text>`;
const heading = (y: number, text: string) => `<text class="grey heading" x="4" y="${y}">${text}</text>`;

// In these shapes, `y` is the middle of the row.
const bar = (kind: "works" | "idle", from: number, to: number, y: number) =>
  `<rect class="${kind}" x="${from}" y="${y - BAR / 2}" width="${to - from}" height="${BAR}" rx="3"/>`;
const waits = (from: number, to: number, y: number) => `<path class="waits" d="M${from} ${y}H${to}"/>`;
const cross = (x: number, y: number) => `<path class="cross" d="M${x - 6} ${y - 6}l12 12m0 -12l-12 12"/>`;
const dot = (x: number, y: number, tone: Tone) => `<circle class="${tone}" cx="${x}" cy="${y}" r="5"/>`;

const guide = (x: number, from: number, to: number) => `<path class="line" d="M${x} ${from}V${to}"/>`;
const arrow = (x: number, from: number, to: number, tone: Tone) =>
  `<path class="${tone}" d="M${x - 1} ${from}V${to - 8}h-4l5 8l5 -8h-4V${from}z"/>`;

function axis(x: (seconds: number) => number, y: number, ticks: number[]): string[] {
  return [
    `<path class="line" d="M${x(0)} ${y}H${WIDTH - 4}"/>`,
    ...ticks.flatMap((seconds) => [guide(x(seconds), y, y + 5), label(x(seconds), y + 20, `${seconds} s`)]),
  ];
}

function svg(title: string, height: number, shapes: string[]): string {
  const size = `width="${SHOWN}" height="${Math.round((height * SHOWN) / WIDTH)}" viewBox="0 0 ${WIDTH} ${height}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img" aria-labelledby="title">
<title id="title">${title}</title>
<style>
text { font: 14px system-ui, sans-serif }
.heading { font-weight: 600 }
.grey { fill: ${GREY} }
.blue, .works { fill: ${BLUE} }
.red { fill: ${RED} }
.idle { fill: ${BLUE}; fill-opacity: 0.08; stroke: ${BLUE} }
.line { stroke: ${GREY} }
.waits { stroke: ${GREY}; stroke-width: 2; stroke-dasharray: 2 4 }
.cross { stroke: ${RED}; stroke-width: 3; stroke-linecap: round }
</style>
${shapes.join("\n")}
</svg>
`;
}

/** A holder renews its lease twice and crashes. The lease expires one TTL after the last renewal. */
export function lease(): string {
  const x = (seconds: number) => 52 + seconds * 4.4;
  const [ttl, crash] = [30, 27];
  const renewals = [ttl / 3, (2 * ttl) / 3];
  const lastRenewal = Math.max(...renewals);
  const expiry = lastRenewal + ttl;
  const [a, lock, b] = [36, 92, 148];
  return svg(
    `Process A renews its lease and then crashes. The lease expires ${ttl} seconds after the last renewal, and process B acquires the lock.`,
    202,
    [
      heading(a + 5, "A"),
      bar("works", x(0), x(crash) - 10, a),
      label(x(0), a - 15, "works", "start"),
      cross(x(crash), a),
      label(x(crash) + 14, a + 5, "crashes", "start", "red"),
      ...[0, ...renewals].map((seconds) => arrow(x(seconds) + 1, a + 10, lock - 10, "blue")),
      label(x(lastRenewal) + 10, a + 33, "renews", "start", "blue"),
      heading(lock + 5, "Lock"),
      bar("idle", x(0), x(expiry) - 2, lock),
      label(x(lastRenewal + ttl / 2), lock + 32, `TTL: ${ttl} s`),
      `<path class="line" fill="none" d="M${x(lastRenewal)} ${lock + 12}v4H${x(expiry) - 4}v-4"/>`,
      bar("idle", x(expiry) + 2, WIDTH - 4, lock),
      label(x(expiry / 2), lock + 5, "held by A"),
      label((x(expiry) + WIDTH) / 2, lock + 5, "held by B"),
      guide(x(expiry), a - 8, b + 26),
      label(x(expiry), a - 15, "lease expires"),
      heading(b + 5, "B"),
      waits(x(5), x(expiry), b),
      label(x(5), b - 9, "waits", "start"),
      bar("works", x(expiry) + 2, WIDTH - 4, b),
      label(x(expiry) + 8, b - 15, "acquires", "start"),
      ...axis(x, b + 26, [0, ...renewals, expiry]),
    ],
  );
}

/** A holder stalls past its lease, and the storage rejects its write because it has seen a higher token. */
export function stalledHolder(): string {
  const [start, stall, expiry, write, resume, staleWrite] = [30, 92, 150, 196, 286, 316];
  const [a, b, storage] = [52, 112, 172];
  return svg(
    "Process A holds fencing token 33 and stalls until its lease expires. Process B acquires the lock and writes with token 34. When A resumes, the storage rejects its write with token 33.",
    222,
    [
      heading(a + 5, "A"),
      label(start, a - 15, "token 33", "start"),
      bar("works", start, stall, a),
      waits(stall + 3, resume, a),
      label((expiry + resume) / 2, a - 9, "stalls"),
      bar("works", resume, WIDTH - 16, a),
      label(staleWrite, a - 15, "resumes"),
      guide(expiry, 22, b + 8),
      label(expiry, 15, "lease expires"),
      heading(b + 5, "B"),
      waits(start + 20, expiry, b),
      label(start + 20, b - 9, "waits", "start"),
      bar("works", expiry + 2, resume - 30, b),
      label(expiry + 8, b - 15, "token 34", "start"),
      heading(storage + 5, "Storage"),
      `<path class="line" d="M76 ${storage}H${WIDTH - 4}"/>`,
      arrow(write, b + 10, storage - 9, "blue"),
      label(write - 9, b + 35, "write (34)", "end", "blue"),
      dot(write, storage, "blue"),
      label(write, storage + 25, "accepted", "middle", "blue"),
      arrow(staleWrite, a + 10, storage - 11, "red"),
      label(staleWrite - 9, b + 35, "write (33)", "end", "red"),
      cross(staleWrite, storage),
      label(staleWrite, storage + 25, "rejected:", "middle", "red"),
      label(staleWrite, storage + 42, "33 &lt; 34", "middle", "red"),
    ],
  );
}
