// Reading a name can throw: a validated environment, such as envalid's, rejects names that it does not have, and Deno
// rejects names that it has no permission for. Only the second is the application's problem.

/** Reads a variable from an object such as `process.env`, or from one with a `get` method such as `Deno.env`. */
export function readVariable(env: object, name: string): unknown {
  const variables = Object(env);
  if (hasGetMethod(variables)) return variables.get(name);

  try {
    return variables[name];
  } catch (error) {
    if (name in variables) throw error;
    if (/^(NotCapable|PermissionDenied)$/.test(Object(error).name)) throw error;
    return undefined;
  }
}

function hasGetMethod(env: { get?: unknown }): boolean {
  try {
    return typeof env.get === "function";
  } catch {
    return false;
  }
}
