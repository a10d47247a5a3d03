/**
 * The short form of the conformance suite: the themes in which backends differ. The other themes test library logic that
 * is independent of the adapter.
 */
export const SHORT_SUITE: RegExp = /^(port|names|basics|fair|release|sharing|single flight|operators|replays|keys):/;

/**
 * The tests for one more client or runtime of an adapter that passes a longer form elsewhere. They show that it encodes
 * names, decodes replies and routes keys. None of them races against a TTL.
 */
export const CLIENT_SUITE: RegExp = new RegExp(
  [
    "^port: ",
    "^names: a name can consist",
    "^keys: (the key is|scripts are sent again|a key that has the wrong type)",
    "^basics: the owner label",
    "^fair: fair and unfair callers",
    "^release: a released lock is free",
    "^sharing: a semaphore",
    "^single flight: one caller computes",
    "^operators: (query|list|forceRelease)",
    "^neighbours: holdfast excludes another library, with fencing",
  ].join("|"),
);

/** The test that empties the script cache for all clients of a server, and so may only run on a private one. */
export const FLUSHES_SCRIPTS: RegExp = /SCRIPT FLUSH/;
