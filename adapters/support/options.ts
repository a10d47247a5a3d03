/**
 * Throws if `options` has keys and none of them is one of the adapter's `own`, because a lock option or a misspelled
 * one would be ignored. Other keys are allowed alongside the adapter's own, because an application may pass a wider
 * configuration. The type of `own` makes sure that none of them is forgotten.
 */
export function rejectMisplacedOptions<Options>(
  adapter: string,
  options: unknown,
  own: Record<keyof Options, true>,
): void {
  const names = Object.keys(own);
  const given = Object(options);
  if (names.some((name) => name in given)) return;

  const unknown = Object.keys(given).find((name) => given[name] !== undefined);
  if (unknown === undefined) return;

  // A string may be a URL with a password.
  const what = typeof options === "string" ? "a string as its options" : `the option "${unknown}"`;
  const valid = names.length > 0 ? `Valid options: ${names.join(", ")}.` : "It takes only one argument.";
  throw new TypeError(
    `${adapter}() does not accept ${what}. ${valid} Pass lock options such as "prefix" and "ttl" to createLocks().`,
  );
}
