import type { TcpProxy } from "../../support/network/tcp-proxy.ts";
import { RESPOND_WITH_OK } from "../../support/redis/resp.ts";

const CLIENT_SETINFO = /\*4\r\n\$6\r\nclient\r\n\$7\r\nsetinfo\r\n(\$\d+\r\n.*\r\n){2}/gi;

/**
 * Makes any Redis accept a handshake's `CLIENT SETINFO`, as 7.2 and later do. An older one refuses it, and a client that
 * has mixed up its responses takes that for a failed login, so it reconnects and hides the fault.
 */
export function acceptClientInfo(proxy: TcpProxy): void {
  proxy.rewriteAll(CLIENT_SETINFO, RESPOND_WITH_OK);
}
