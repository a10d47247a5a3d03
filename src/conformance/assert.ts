import type { LockErrorByCode, LockErrorCode } from "../index.ts";
import { isLockError } from "../index.ts";

function show(value: unknown): string {
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return String(value);
  }
}

export function ok(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(message);
}

export function equal(actual: unknown, expected: unknown, what: string): void {
  ok(Object.is(actual, expected), `${what}: expected ${show(expected)}, got ${show(actual)}`);
}

export function atLeast(actual: number, limit: number, what: string): void {
  ok(actual >= limit, `${what}: expected ${limit} or more, got ${actual}`);
}

export function atMost(actual: number, limit: number, what: string): void {
  ok(actual <= limit, `${what}: expected ${limit} or less, got ${actual}`);
}

export function includes(text: string, part: string, what: string): void {
  ok(text.includes(part), `${what}: expected ${show(part)} in ${show(text)}`);
}

export async function rejects(promise: Promise<unknown>, what: string): Promise<unknown> {
  let value: unknown;
  try {
    value = await promise;
  } catch (error) {
    return error;
  }
  throw new Error(`${what}: expected a rejection, got ${show(value)}`);
}

/** Asserts that a quorum rejects a call that needs a single backend. */
export async function assertRefusedByQuorum(call: Promise<unknown>): Promise<void> {
  await rejectsWithCode(call, "OPTIONS", "acquire() on a quorum");
}

/** Asserts that a promise rejects with a lock error of the given code, and returns the error. */
export async function rejectsWithCode<Code extends LockErrorCode>(
  promise: Promise<unknown>,
  code: Code,
  what: string,
): Promise<LockErrorByCode[Code]> {
  const error = await rejects(promise, what);
  ok(isLockError(error, code), `${what}: expected an error with code ${code}, got ${show(error)}`);
  return error;
}
