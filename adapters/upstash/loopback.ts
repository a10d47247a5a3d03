// Recognizes a REST server on this machine. The CLI shares this module.

const LOOPBACK = /^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;

/**
 * The REST token of `holdfast dev`, which is not a secret. It keeps out an application that is configured for a real
 * database, but has that server's URL.
 */
export const DEV_TOKEN = "local";

export const DEV_SERVER_HINT = 'Check that "holdfast dev" is running and the URL is correct';

/** Whether this is a plain HTTP URL of this machine. */
export function isLoopback(url: string): boolean {
  return LOOPBACK.test(url);
}

/** A proxy in production may be on loopback too, but only `holdfast dev` has this token. */
export function isDevServer({ url, token }: { url: string; token?: string | undefined }): boolean {
  return token?.trim() === DEV_TOKEN && isLoopback(String(url).trim());
}
