// The hashes by which EVALSHA names a script.

/** The SHA-1 of each script. It is undefined while it is being computed, or if WebCrypto is unavailable. */
const hashByScript = new Map<string, string | undefined>();

/** Returns the script's hash once `hashInBackground` has computed it. */
export const findHash = (script: string): string | undefined => hashByScript.get(script);

/** WebCrypto is asynchronous, and no request waits for it, because its release could overtake it in the meantime. */
export function hashInBackground(script: string): void {
  if (hashByScript.has(script)) return;

  hashByScript.set(script, undefined);
  computeHash(script).then(
    (hash) => hashByScript.set(script, hash),
    // An insecure page has no WebCrypto, so it always sends the source.
    () => {},
  );
}

async function computeHash(script: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-1", new TextEncoder().encode(script));
  return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export function isNoScriptError(error: unknown): boolean {
  // Older versions of Kvrocks add the "ERR".
  return /^(ERR )?NOSCRIPT/.test(Object(error).message);
}
