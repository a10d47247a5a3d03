import { AdapterError } from "../../src/backend/adapter-error.ts";
import { describe } from "../../src/backend/redact.ts";
import { permanent, unusable } from "../support/errors.ts";

export const Code = {
  unauthorized: 13,
  authenticationFailed: 18,
  illegalOperation: 20,
  maxTimeExpired: 50,
  invalidOptions: 72,
  indexOptionsConflict: 85,
  documentValidationFailure: 121,
  duplicateKey: 11000,
} as const;

/** Returns the server's error code, also from an error that `explained` has wrapped. */
export const codeOf = (error: unknown): unknown => Object(error).code ?? Object(error).marks?.code;

/** Whether the user lacks a privilege. */
export const isDenied = (error: unknown): boolean => codeOf(error) === Code.unauthorized;

/** Adds advice to the errors that a retry does not fix. */
export function explained(error: unknown): unknown {
  const { code, name } = Object(error);
  const text = describe(error);
  if (code === Code.unauthorized) {
    const hint = "Connect as a user with the readWrite role on this database";
    // The server's message quotes the command, which contains the token.
    return new AdapterError(text.replace(/ to execute command.*/s, " to use the lock collection"), {
      hint,
      definitive: true,
      marks: { code },
    });
  }
  // Atlas has one code for everything that its proxy refuses.
  if (code === Code.authenticationFailed || /bad auth/.test(text))
    return unusable(text, 'Check the username, the password and "authSource"');
  if (code === Code.documentValidationFailure)
    return unusable(text, 'This collection has a validator. Choose a different one with the "collection" option');
  // The client may have been closed while the command was running.
  if (/^Mongo(NotConnected|ClientClosed)Error$/.test(name))
    return permanent(text, "Close the locks before closing their client");
  // If the first command of an unconnected client finds no server, the driver never tries again on its own.
  if (name === "MongoTopologyClosedError")
    return permanent(text, "Await client.connect() before using the locks, and close them before the client");
  return error;
}
