import * as fc from "fast-check";

const SPELLINGS = {
  1: ["", "ms", "msec", "msecs", "millisecond", "milliseconds"],
  1000: ["s", "sec", "secs", "second", "seconds"],
  60000: ["m", "min", "mins", "minute", "minutes"],
  3600000: ["h", "hr", "hrs", "hour", "hours"],
  86400000: ["d", "day", "days"],
  604800000: ["w", "week", "weeks"],
};

const units = Object.entries(SPELLINGS).flatMap(([size, names]) =>
  names.flatMap((name) => [name, name === "m" ? name : name.toUpperCase()]).map((unit) => ({ unit, size: +size })),
);
const padding = fc.constantFrom("", " ", "\t", "\n", "\r\n");

/** A duration as people write it, with its value computed in integers. */
export const validDuration: fc.Arbitrary<{ text: string; ms: number }> = fc
  .tuple(fc.nat(999_999), fc.constantFrom(...units), fc.constantFrom("", " "), padding, padding)
  .map(([count, { unit, size }, space, before, after]) => {
    const divisor = size === 1 ? 1 : 1000;
    return { text: `${before}${count / divisor}${space}${unit}${after}`, ms: count * (size / divisor) };
  });

const piece = fc.oneof(
  fc.nat(99).map(String),
  fc.constantFrom(".", " ", "-", "e", "M", "y", "\n"),
  fc.constantFrom(...units).map(({ unit }) => unit),
  fc.string({ maxLength: 2 }),
);

/** Strings made from the pieces of durations, most of them invalid. */
export const durationLike: fc.Arbitrary<string> = fc.array(piece, { maxLength: 4 }).map((pieces) => pieces.join(""));
