/**
 * The short form of the full suite: the themes in which backends differ. The other themes test library logic that
 * is independent of the adapter.
 */
export const SHORT_SUITE: RegExp =
  /^(port|names|locks|basics|fair|release|sharing|single flight|operators|replays|keys):/;

/** The test that empties the script cache for all clients of a server, and so may only run on a private one. */
export const FLUSHES_SCRIPTS: RegExp = /SCRIPT FLUSH/;
