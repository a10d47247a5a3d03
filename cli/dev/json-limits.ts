// A body within the size limit can still expand to several hundred megabytes when it is parsed and forwarded, so its
// structure is checked first.
import { RestError } from "./backend.ts";

const MAX_COMMANDS = 10_000;
const MAX_VALUES = 500_000;

/** A pipeline has two levels. A few more only fail the command that has them. */
const MAX_DEPTH = 16;

const limitExceededError = (what: string, limit: number) =>
  new RestError(`ERR max request size exceeded. holdfast dev accepts ${limit} ${what} per request, so split it up`);

export function checkCommandCount(count: number): void {
  if (count > MAX_COMMANDS) throw limitExceededError("commands", MAX_COMMANDS);
}

/** Throws at the first limit that the text exceeds, whether or not it is valid JSON. */
export function checkJsonLimits(json: string): void {
  let depth = 0;
  let innerContainers = 0;
  let values = 1;

  for (let index = 0; index < json.length; index++) {
    switch (json[index]) {
      case '"':
        index = endOfString(json, index);
        break;
      case "[":
      case "{":
        if (depth > 0) innerContainers++;
        depth++;
        break;
      case "]":
      case "}":
        depth--;
        break;
      case ",":
        values++;
    }

    if (depth > MAX_DEPTH) throw new RestError("ERR failed to parse command: the JSON is nested too deeply");
    if (values > MAX_VALUES) throw limitExceededError("arguments", MAX_VALUES);
    checkCommandCount(innerContainers);
  }
}

/** The index of the quotation mark that closes the string at `start`. */
function endOfString(json: string, start: number): number {
  let index = start + 1;
  while (index < json.length && json[index] !== '"') index += json[index] === "\\" ? 2 : 1;
  return index;
}
