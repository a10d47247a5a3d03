import { BLUE, GREY } from "./colors.ts";

const [LEFT, TOP, ROW, WIDTH] = [180, 12, 26, 500];

/** The columns that the chart shows, of the table in the same section. */
const [COLUMN, COMMANDS] = [2, 4];

/** Draws a bar chart of the mean wait times in docs/internals/benchmarks.md. */
export function waits(page: string): string {
  const section = page.split(/^#+ /m).find((text) => text.includes("images/waits.svg")) ?? "";
  const [head = [], , ...rows] = [...section.matchAll(/^\|(.*)\|$/gm)].map(([, cells = ""]) =>
    cells.split("|").map((cell) => cell.trim()),
  );
  const bars = rows
    .map((row) => ({ name: `${row[0]}`.replaceAll("`", ""), ms: Number(row[COLUMN]), commands: row[COMMANDS] }))
    .sort((a, b) => a.ms - b.ms);
  const scale = (WIDTH - LEFT - 190) / Math.max(...bars.map(({ ms }) => ms));
  const drawn = bars.map(({ name, ms, commands }, row) => {
    const y = TOP + row * ROW;
    const length = Math.max(2, ms * scale);
    return [
      `<text x="${LEFT - 10}" y="${y + 13}" text-anchor="end">${name}</text>`,
      `<rect class="${name === "holdfast" ? "own" : "peer"}" x="${LEFT}" y="${y}" width="${length.toFixed(1)}" height="17" rx="3"/>`,
      `<text x="${(LEFT + length + 8).toFixed(1)}" y="${y + 13}">${ms} ms, ${commands} commands</text>`,
    ].join("\n");
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${TOP + ROW * bars.length + 4}" role="img" aria-labelledby="title">
<title id="title">Mean wait for a lock in ms, ${head[COLUMN]}: ${bars.map(({ name, ms }) => `${name} ${ms}`).join(", ")}.</title>
<style>
text { font: 14px system-ui, sans-serif; fill: ${GREY} }
.own { fill: ${BLUE} }
.peer { fill: ${GREY} }
</style>
${drawn.join("\n")}
</svg>
`;
}
