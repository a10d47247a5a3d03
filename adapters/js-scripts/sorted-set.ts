export type Member = [member: string, score: number];

const compareMembers = ([a, x]: Member, [b, y]: Member): number => x - y || (a < b ? -1 : a > b ? 1 : 0);

/** A Redis sorted set. Members are ordered by score and then by name, and serialize as a JSON array of pairs. */
export class SortedSet {
  readonly #members: Member[];
  readonly #scores: Map<string, number>;

  constructor(json = "[]") {
    // A permit can outlive a deploy, so stored holders may still be in the order in which they arrived.
    this.#members = (JSON.parse(json) as Member[]).toSorted(compareMembers);
    this.#scores = new Map(this.#members);
  }

  get size(): number {
    return this.#members.length;
  }

  score(member: string): number | undefined {
    return this.#scores.get(member);
  }

  /** The member's index, or -1 if it is not in the set. */
  rank(member: string): number {
    const score = this.score(member);
    return score === undefined ? -1 : this.#countWhile((each) => compareMembers(each, [member, score]) < 0);
  }

  /** The member at an index. Negative indexes count from the end. */
  at(index: number): Readonly<Member> | undefined {
    return this.#members.at(index);
  }

  slice(start: number): Readonly<Member>[] {
    return this.#members.slice(start);
  }

  /** The number of members whose score is at most `max`. */
  countUpTo(max: number): number {
    return this.#countWhile(([, score]) => score <= max);
  }

  set(member: string, score: number): void {
    this.delete(member);
    this.#scores.set(member, score);
    this.#members.splice(this.rank(member), 0, [member, score]);
  }

  delete(member: string): boolean {
    const rank = this.rank(member);
    if (rank >= 0) this.#members.splice(rank, 1);
    return this.#scores.delete(member);
  }

  /** Removes the members with a score from `min` to `max`, inclusive. Returns how many there were. */
  deleteRange(min: number, max: number): number {
    const start = this.#countWhile(([, score]) => score < min);
    const removed = this.#members.splice(start, this.countUpTo(max) - start);
    for (const [member] of removed) this.#scores.delete(member);
    return removed.length;
  }

  toJSON(): readonly Member[] {
    return this.#members;
  }

  /** A binary search for the length of the prefix whose members pass the test. */
  #countWhile(test: (member: Member) => boolean): number {
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (test(this.#members[middle] as Member)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The member of a serialized pair, as a JSON string. */
const SERIALIZED_MEMBER = /\[("[^"\\]*(?:\\.[^"\\]*)*")/g;

/** Yields the members of a serialized set one at a time, so that finding the first does not parse a long queue. */
export function* membersInJson(json = "[]"): Generator<string> {
  for (const [, member = ""] of json.matchAll(SERIALIZED_MEMBER)) yield JSON.parse(member);
}
