import type { Contender, Place } from "../contenders/contender.ts";
import { absences, closeField, openField, type Present } from "../contention/contenders.ts";
import { interleave, known, series } from "../support/interleave.ts";
import { ratios, type Summary, summarize } from "../support/statistics.ts";
import { type Section, type Stage, type Target, turnsOf } from "../support/suite.ts";
import { number } from "../support/table.ts";

/** A benchmark that compares contenders by timing batches of acquire and release cycles. */
export interface Batches {
  title: string;
  notes: string[];
  contenders: Contender[];
  /** The name of the baseline contender, which also appears in the column heading. */
  reference: string;
  rounds: number;
  /** The number of cycles per batch. */
  cycles: number;
  place: Place;
  /** Runs one batch and returns the milliseconds per cycle. */
  batch(present: Present, cycles: number): Promise<number>;
  count(work: () => Promise<void>): Promise<number>;
  judge(figures: Figures): Target[];
}

export interface Figures {
  /** The contenders, in table order. */
  names: string[];
  time(name: string): Summary;
  /** Summarizes the per-round ratios of two contenders. */
  against(name: string, other: string): Summary;
  requests(name: string): number;
}

export async function compare(stage: Stage, work: Batches): Promise<Section> {
  const { title, reference, cycles } = work;
  stage.progress(`${title}: connecting`);
  const field = await openField(stage, work.contenders, work.place);
  try {
    const counts = new Map<string, number>();
    for (const present of field.ready) {
      stage.progress(`${title}: counting requests`);
      // Warm up first, so that one-time requests are not counted.
      await work.batch(present, 1);
      counts.set(present.contender.name, await work.count(async () => void (await work.batch(present, 1))));
    }
    const played = await interleave(
      field.ready.map((present) => ({
        name: present.contender.name,
        turn: async () => ({ ms: await work.batch(present, cycles) }),
      })),
      {
        rounds: turnsOf(stage, work.rounds),
        warmUp: stage.quick ? 0 : 10,
        progress: (done, of) => stage.progress(title, done / of),
      },
    );
    const times = (name: string) => series(played.get(name), "ms");
    const figures: Figures = {
      names: [...played.keys()],
      time: (name) => summarize(known(times(name))),
      against: (name, other) => summarize(ratios(times(name), times(other))),
      requests: (name) => counts.get(name) ?? Number.NaN,
    };
    return sectionOf(work, figures, field.absent, turnsOf(stage, work.rounds), reference);
  } finally {
    await closeField(field);
  }
}

function sectionOf(
  { title, notes, cycles, judge }: Batches,
  figures: Figures,
  absent: ReadonlyMap<string, string>,
  rounds: number,
  reference: string,
): Section {
  const { names, time, against, requests } = figures;
  const rows = names.map((name) => {
    const { median, quartiles } = time(name);
    const cells = [number(median), quartiles.map(number).join(" to "), number(against(name, reference).median)];
    return [name, ...cells, number(requests(name))];
  });
  return {
    title,
    notes: [...notes, `${rounds} rounds of ${cycles} cycles each.`, ...absences(absent)],
    head: ["contender", "ms a cycle", "quartiles", `× ${reference}`, "requests a cycle"],
    rows,
    targets: judge(figures),
  };
}
