import type { DemoEvent } from "./events.ts";
import { grantsOf, type Verdict } from "./history.ts";
import { narrate } from "./narration.ts";
import { paint } from "./paint.ts";
import type { Stage } from "./stage.ts";
import { drawLegend, drawTimeline } from "./timeline.ts";

/** The timeline, its legend, the narration and the fencing tokens. */
export function drawReport(events: readonly DemoEvent[], stage: Stage, columns: number): string {
  const fences = grantsOf(events).map(({ number, fence, who }) => `#${number}  ${fence}  ${who}`);
  return [
    drawTimeline(events, columns),
    "",
    drawLegend(),
    "",
    ...narrate(events, stage),
    "",
    paint("strong", "Fencing tokens: each is larger than the one before"),
    ...fences,
    "",
  ].join("\n");
}

/** "6 acquisitions, no overlaps; 1 stale write rejected." */
export function lastLine({ grants, overlaps, refused, ordered }: Verdict): string {
  const together = overlaps === 0 ? "no overlaps" : `${overlaps} OVERLAPPING`;
  const writes = `${refused} stale ${refused === 1 ? "write" : "writes"} rejected`;
  return `${grants} acquisitions, ${together}; ${writes}${ordered ? "" : "; tokens OUT OF ORDER"}.`;
}
