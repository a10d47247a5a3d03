// Which jobs an instance is scheduling. A history has one run for each due time, so two jobs with one name would drop
// each other's runs.
import { LockOptionsError } from "../api/errors.ts";
import type { Context } from "../core/context.ts";
import type { Expression } from "./expression.ts";
import type { Job } from "./job.ts";

type ExpressionsByJob = Map<Job, Expression>;

/** The context has the names, because the ESM and CommonJS builds can share it. */
function namesOf(context: Context & { scheduledNames?: Map<string, ExpressionsByJob> }): Map<string, ExpressionsByJob> {
  context.scheduledNames ??= new Map();
  return context.scheduledNames;
}

/** Throws if another function has the name. Returns a function that frees it, as does the job's signal. */
export function takeName(job: Job, expression: Expression): () => void {
  const { name } = job.keys;
  const names = namesOf(job.context);
  const expressions: ExpressionsByJob = names.get(name) ?? new Map();

  const isRival = ({ work, settings }: Job) => work !== job.work && !settings.signal?.aborted;
  if ([...expressions.keys()].some(isRival)) {
    throw new LockOptionsError(
      `Another function is already scheduled as ${JSON.stringify(name)}, and the two would drop each other's runs. Give each job its own name, pass the same function for a second expression, or abort the old schedule's signal first.`,
      { lockName: name },
    );
  }

  names.set(name, expressions.set(job, expression));
  return () => {
    expressions.delete(job);
    if (expressions.size === 0) names.delete(name);
  };
}

/** Returns the expressions of the instance's other schedules with this job's name. */
export function findOtherExpressions(job: Job): Expression[] {
  const expressions = namesOf(job.context).get(job.keys.name) ?? [];
  return [...expressions].filter(([other]) => other !== job).map(([, expression]) => expression);
}
