/**
 * The version in package.json. The parts of holdfast share their internals and recognize each other's scripts only
 * within one version, which may still be loaded twice, as by its ESM and CommonJS builds.
 */
export const VERSION: string = "0.7.0";

/** What to do about an object or a script from another version. */
export const USE_ONE_VERSION = 'Keep one version of holdfast, and run "npm ls holdfast" to find the other';
