// An HTTP client that can disconnect in the middle of a request.
import { request as httpRequest } from "node:http";

/** A request to a Worker from a client that can disconnect at any time. */
export interface Call<T> {
  /** The Worker's response. Rejects if the client disconnected or the Worker threw. */
  answer: Promise<T>;
  /** Resets the connection, as closing a browser does. */
  leave(): void;
}

/** Sends one request on a new connection. */
export function call<T>(url: URL, body: unknown): Call<T> {
  const request = httpRequest(url, { method: "POST", agent: false });
  const answer = new Promise<T>((resolve, reject) => {
    request.on("error", reject);
    request.on("response", (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (chunk) => {
        text += chunk;
      });
      response.on("error", reject);
      response.on("end", () => {
        if (response.statusCode === 200) resolve(JSON.parse(text) as T);
        else reject(new Error(`HTTP ${response.statusCode}: ${text}`));
      });
    });
  });
  answer.catch(() => {});
  request.end(JSON.stringify(body));
  return {
    answer,
    // workerd would treat a plain close as a client that has finished sending but is still reading.
    leave: () => void request.socket?.resetAndDestroy(),
  };
}
