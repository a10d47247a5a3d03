import { BLUE, GREY } from "./colors.ts";

export interface Step {
  file: string;
  job: string;
}

/** In the order in which a stack trace first shows them. */
export const TO_THE_BACKEND: Step[] = [
  { file: "src/create-locks.ts", job: "checks the options and names the keys" },
  { file: "src/core/acquire/acquisition.ts", job: "makes attempts until the wait ends" },
  { file: "src/queue/waiter.ts", job: "chooses the script: poll or join the queue" },
  { file: "src/backend/runner.ts", job: "encodes the script's arguments" },
  { file: "src/core/send/late-responses.ts", job: "decides how long to wait for a response" },
  { file: "src/core/send/timers-and-cancellation.ts", job: "ends that wait on a timeout or an abort" },
  { file: "src/core/acquire/token-and-cleanup.ts", job: "tracks whether the token needs a cleanup" },
  { file: "adapters/support/resend.ts", job: "resends after a dropped connection" },
  { file: "adapters/upstash.ts", job: "builds the Redis command" },
  { file: "adapters/upstash/rest.ts", job: "sends it with fetch" },
  { file: "adapters/support/timers.ts", job: "aborts a fetch that takes too long" },
];

export const STAGES: Record<string, Step[]> = {
  "The call": TO_THE_BACKEND,
  "The backend": [{ file: "src/protocol/lock-scripts.ts", job: "sets the key and issues a fencing token" }],
  "The response": [
    { file: "src/backend/reply.ts", job: "parses the outcome" },
    { file: "src/core/acquire/acquisition.ts", job: "returns the grant, or sleeps and tries again" },
    { file: "src/core/hold/hold.ts", job: "keeps the lease's deadline and signal" },
  ],
  "Your callback": [
    { file: "src/core/hold/renewal.ts", job: "renews the lock while it runs" },
    { file: "src/core/hold/release.ts", job: "releases the lock when it ends" },
  ],
};

const WIDTH = 360;
const STAGE_HEIGHT = 38;
const STEP_HEIGHT = 42;

/** Draws the files that one `request` passes through, from top to bottom. */
export function requestPath(): string {
  const shapes: string[] = [];
  let y = 2;

  for (const [stage, steps] of Object.entries(STAGES)) {
    shapes.push(`<rect x="0" y="${y}" width="130" height="26" rx="5"/>`);
    shapes.push(`<text class="stage" x="12" y="${y + 18}">${stage}</text>`);
    y += STAGE_HEIGHT;

    for (const { file, job } of steps) {
      shapes.push(`<path d="M10 ${y + 3}h12l-6 11z"/>`);
      shapes.push(`<text class="file" x="32" y="${y + 12}">${file}</text>`);
      shapes.push(`<text x="32" y="${y + 29}">${job}</text>`);
      y += STEP_HEIGHT;
    }
  }

  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y}" width="${WIDTH}" role="img" aria-labelledby="title">
<title id="title">The path of one lock, from the call to the backend and back, with the job of each file.</title>
<style>
text { font: 14px system-ui, sans-serif; fill: ${GREY} }
rect, path { fill: ${BLUE} }
line { stroke: ${BLUE}; stroke-width: 2 }
.stage { font-weight: 600; fill: white }
.file { font: 13px ui-monospace, monospace; fill: ${BLUE} }
</style>
<line x1="16" y1="10" x2="16" y2="${y - STEP_HEIGHT + 6}"/>
${shapes.join("\n")}
</svg>
`;
}
