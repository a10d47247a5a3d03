import { type Access, getAccess, type Services } from "./tokens.ts";

/** A real application takes the account from the user's session. */
const ACCOUNT = "demo";

/**
 * Calls the provider's API. Both the Worker and the Node.js server respond with
 * this.
 */
export async function profile(
  services: Services,
  apiUrl: string,
): Promise<Response> {
  async function callApi({ token, error }: Access): Promise<Response> {
    const mustSignIn = error === "invalid_grant" || error === "not_connected";
    if (error)
      return new Response(`${error}\n`, { status: mustSignIn ? 403 : 503 });

    const headers = { authorization: `Bearer ${token}` };
    const response = await fetch(apiUrl, {
      headers,
      signal: AbortSignal.timeout(10_000),
    });
    return new Response(await response.text(), { status: response.status });
  }

  try {
    const access = await getAccess(services, ACCOUNT);
    const response = await callApi(access);
    if (response.status !== 401) return response;

    // The provider revoked the access token early. However many requests notice
    // that, only one refreshes it.
    return await callApi(await getAccess(services, ACCOUNT, access.token));
  } catch (error) {
    // A whole ioredis error can contain the password or a refresh token.
    console.error(String(error));
    return new Response("Try again later\n", { status: 503 });
  }
}
