import type { Services } from "./tokens.ts";

const IV_LENGTH = 12;

const toBytes = (base64: string) =>
  Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));

/**
 * Encrypts with AES-GCM. `secret` is 32 random bytes in base64, as from
 * `openssl rand -base64 32`.
 */
export async function cipherWith(
  secret: string,
): Promise<Pick<Services, "encrypt" | "decrypt">> {
  // An invalid key must fail here, and not after a refresh.
  const key = await crypto.subtle.importKey(
    "raw",
    toBytes(secret),
    "AES-GCM",
    false,
    ["encrypt", "decrypt"],
  );

  return {
    async encrypt(text) {
      const iv = crypto.getRandomValues(new Uint8Array(IV_LENGTH));
      const encrypted = await crypto.subtle.encrypt(
        { name: "AES-GCM", iv },
        key,
        new TextEncoder().encode(text),
      );
      return btoa(String.fromCharCode(...iv, ...new Uint8Array(encrypted)));
    },

    async decrypt(text) {
      const bytes = toBytes(text);
      const iv = bytes.slice(0, IV_LENGTH);
      return new TextDecoder().decode(
        await crypto.subtle.decrypt(
          { name: "AES-GCM", iv },
          key,
          bytes.slice(IV_LENGTH),
        ),
      );
    },
  };
}
