/** Makes the library take this process for a Worker, until the result is disposed of. */
export function poseAsWorkerd(): Disposable {
  const original = Object.getOwnPropertyDescriptor(globalThis, "navigator") as PropertyDescriptor;
  Object.defineProperty(globalThis, "navigator", { value: { userAgent: "Cloudflare-Workers" }, configurable: true });
  return { [Symbol.dispose]: () => void Object.defineProperty(globalThis, "navigator", original) };
}
