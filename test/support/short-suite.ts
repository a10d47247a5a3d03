/**
 * The short form of the conformance suite: the themes in which clients and runtimes differ, because they encode names,
 * decode replies, route keys or deliver messages. The other themes test library logic that is independent of the
 * adapter.
 */
export const SHORT_SUITE: RegExp = /^(port|names|basics|fair|release|sharing|single flight|operators|replays|keys):/;
