// `fetch` decodes a body but keeps its Content-Encoding, which then no longer describes what we pass on. Runtimes differ
// in which encodings they decode, so this goes by the first bytes.

const isGzip = ([first, second]: Uint8Array): boolean => first === 0x1f && second === 0x8b;

const DETECTOR_BY_ENCODING = /* @__PURE__ */ new Map<string | undefined, (bytes: Uint8Array) => boolean>([
  ["gzip", isGzip],
  ["x-gzip", isGzip],
  ["deflate", ([method = 0, flags = 0]) => method % 16 === 8 && (method * 256 + flags) % 31 === 0],
  ["zstd", ([first, second]) => first === 0x28 && second === 0xb5],
  // Brotli has no signature, but every runtime decodes it by default.
  ["br", () => false],
]);

/** If `fetch` may have decoded this response, returns a function that tells from its first chunk whether it has not. */
export function encodingDetectorFor({ url, headers }: Response): ((bytes: Uint8Array) => boolean) | undefined {
  return url ? DETECTOR_BY_ENCODING.get(headers.get("content-encoding")?.toLowerCase()) : undefined;
}
