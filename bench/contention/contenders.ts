import { type Contender, type Opened, type Place, Unsupported } from "../contenders/contender.ts";
import { OURS } from "../contenders/holdfast.ts";
import { RAWS } from "../contenders/raw.ts";
import type { Stage } from "../support/suite.ts";

/** The contenders that can run, and those that cannot. */
export interface Field<Ready = Contender> {
  ready: Ready[];
  /** The reason for each one that cannot, by name. */
  absent: Map<string, string>;
}

/** Prepares every contender, and records the reason for any that is unsupported. */
export async function fieldOf<Ready>(
  { peers }: Pick<Stage, "peers">,
  contenders: readonly Contender[],
  prepare: (contender: Contender) => Promise<Ready>,
): Promise<Field<Ready>> {
  const field: Field<Ready> = { ready: [], absent: new Map() };
  for (const contender of contenders) {
    if (!peers && ![...OURS, ...RAWS].includes(contender)) continue;
    try {
      field.ready.push(await prepare(contender));
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error;
      field.absent.set(contender.name, error.message);
    }
  }
  return field;
}

/** A contender that is open in this process. */
export interface Present {
  contender: Contender;
  opened: Opened;
}

export async function openField(
  stage: Pick<Stage, "peers">,
  contenders: readonly Contender[],
  place: Place,
): Promise<Field<Present>> {
  return fieldOf(stage, contenders, async (contender) => ({ contender, opened: await contender.open(place) }));
}

export async function closeField({ ready }: Field<Present>): Promise<void> {
  await Promise.all(ready.map(({ opened }) => opened.close()));
}

/** The table's notes about unsupported contenders, in order. */
export function absences(absent: ReadonlyMap<string, string>): string[] {
  return [...absent].map(([name, why]) => `${name}: not supported: ${why}`);
}
