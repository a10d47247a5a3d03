// Copy this file into your project. It protects one object in a store that has
// conditional writes. It works with R2 as is. S3 and others offer the same
// through `If-Match` and `If-None-Match: *`.
//
// This protects only the write. For a read-modify-write, make the write
// conditional on the ETag of the version that you read, although that cannot
// stop a stale write if the later holder wrote the same bytes. Deleting an
// object also deletes its fencing token.

/**
 * The methods of an R2 bucket that this file uses. A Worker's binding has them.
 */
export interface Bucket {
  head(key: string): Promise<{
    etag: string;
    customMetadata?: Record<string, string> | undefined;
  } | null>;
  put(
    key: string,
    value: string,
    options: {
      onlyIf: { etagMatches: string } | { etagDoesNotMatch: string };
      customMetadata: Record<string, string>;
    },
  ): Promise<unknown>;
}

/**
 * Writes the object unless a holder with a larger fencing token already has.
 * The store can compare ETags but not fencing tokens, so this reads both and
 * makes the write conditional on the ETag. If another write gets in between, it
 * checks the token again.
 *
 * @returns True if the object was written, or false if this holder is stale.
 */
export async function writeFenced(
  bucket: Bucket,
  key: string,
  value: string,
  fence: number,
): Promise<boolean> {
  for (;;) {
    const found = await bucket.head(key);
    if (Number(found?.customMetadata?.fence ?? 0) > fence) return false;
    const onlyIf = found
      ? { etagMatches: found.etag }
      : { etagDoesNotMatch: "*" };
    const written = await bucket.put(key, value, {
      onlyIf,
      customMetadata: { fence: String(fence) },
    });
    if (written) return true;
  }
}
