import type { Wakeups } from "../../../src/api/transport.ts";
import { type CreateSubscriber, subscriptionsOf } from "../../support/subscriptions.ts";
import { withTimeLimit } from "../../support/timers.ts";
import type { Query } from "../query.ts";

/** A pg pool, which has what is needed to open a dedicated connection. */
export interface PoolWithClientClass {
  options: unknown;
  Client: new (
    options: unknown,
  ) => {
    connect(): Promise<unknown>;
    query(text: string): Promise<unknown>;
    on(event: string, listener: (argument: never) => void): unknown;
    end(): Promise<unknown>;
    unref?(): void;
  };
}

/** postgres.js, which manages its own LISTEN connection and calls `onListen` each time it has connected. */
export interface ListenClient {
  listen(channel: string, onMessage: (text: string) => void, onListen: () => void): Promise<{ unlisten(): unknown }>;
}

const ECHO_CHANNEL = "holdfast:echo";

/** The timeout for the echo, and how long waiters poll if it does not arrive, in milliseconds. */
const ECHO_TIMEOUT = 1500;
const POLL_FOR = 600_000;

const NO_ECHO = "LISTEN receives no notifications on this connection";
const HINT = "Behind a transaction pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";

export function createPgWakeups(pool: PoolWithClientClass, send: Query): Wakeups {
  return createEchoTestedWakeups(pool, send, ({ onMessage, onEnded }) => {
    const connection = new pool.Client(pool.options);
    connection.on("notification", ({ channel, payload }) => onMessage(channel, payload));
    connection.on("error", onEnded);
    connection.on("end", () => onEnded(new Error("the connection was closed")));

    let last = connection.connect().then(() => connection.unref?.()) as Promise<unknown>;
    // pg expects one statement at a time on a connection. Joining several is untested behind poolers such as PgDog.
    const run = (verb: string) => (channel: string) => {
      last = last.then(() => connection.query(`${verb} "${channel.replaceAll('"', '""')}"`));
      return last;
    };

    return {
      opened: last,
      subscribe: run("LISTEN"),
      unsubscribe: run("UNLISTEN"),
      close: () => void connection.end().catch(() => {}),
    };
  });
}

export function createPostgresJsWakeups(sql: ListenClient, send: Query): Wakeups {
  return createEchoTestedWakeups(sql, send, ({ onMessage }) => {
    const channels = new Map<string, ReturnType<ListenClient["listen"]>>();

    async function unsubscribe(channel: string): Promise<void> {
      const listening = channels.get(channel);
      channels.delete(channel);
      await (await listening)?.unlisten();
    }

    return {
      opened: Promise.resolve(),
      subscribe(channel) {
        let hasConnected = false;
        function onListen(): void {
          // After a reconnect, an empty message signals that notifications may have been lost.
          if (hasConnected) onMessage(channel, "");
          hasConnected = true;
        }

        const listening = sql.listen(channel, (text) => onMessage(channel, text), onListen);
        channels.set(channel, listening);
        return listening;
      },
      unsubscribe,
      close: () => void Promise.allSettled([...channels.keys()].map(unsubscribe)),
    };
  });
}

/**
 * Behind a pooler that shares connections, LISTEN succeeds but receives nothing. So each connection must receive an
 * echo first.
 */
function createEchoTestedWakeups(client: object, send: Query, connect: CreateSubscriber): Wakeups {
  let pollUntil = 0;
  const open: CreateSubscriber = ({ onMessage, onEnded }) => {
    if (Date.now() < pollUntil) throw new Error(NO_ECHO);

    let onEcho = () => {};
    const echoed = new Promise<void>((resolve) => {
      onEcho = resolve;
    });
    const subscriber = connect({
      onEnded,
      onMessage(channel, text) {
        if (channel !== ECHO_CHANNEL) onMessage(channel, text);
        else if (text) onEcho();
      },
    });

    async function test(): Promise<void> {
      await subscriber.opened;
      await subscriber.subscribe(ECHO_CHANNEL);
      // Sent over another connection, because even behind a pooler this one may receive its own notifications.
      await send(`NOTIFY "${ECHO_CHANNEL}", 'echo'`, []);
      await withTimeLimit(echoed, ECHO_TIMEOUT).catch(() => {
        pollUntil = Date.now() + POLL_FOR;
        throw new Error(NO_ECHO);
      });
    }

    return {
      ...subscriber,
      opened: test(),
      close() {
        // A connection that was closed before its echo came says nothing about the pooler.
        onEcho();
        subscriber.close();
      },
    };
  };

  return subscriptionsOf(client, open, {
    isRefusal: (text) => text === NO_ECHO,
    hintFor: (text) => (text === NO_ECHO ? HINT : "Check that PostgreSQL accepts another connection from this host"),
  });
}
