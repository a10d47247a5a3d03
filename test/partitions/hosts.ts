/** A simulated machine. Servers are s1, s2, … and clients c1, c2, … */
export type Host = `${"s" | "c"}${number}`;

export const isServer = (host: Host): boolean => host.startsWith("s");

export const numberOf = (host: Host): number => Number(host.slice(1));

export const subnetOf = (host: Host): number => (isServer(host) ? 1 : 2);

/** These addresses only exist inside the sandbox. */
export const addressOf = (host: Host): string => `10.99.${subnetOf(host)}.${numberOf(host)}`;

export const serversUpTo = (count: number): Host[] =>
  Array.from({ length: count }, (_, index): Host => `s${index + 1}`);

export const CLIENTS: readonly Host[] = ["c1", "c2", "c3", "c4"];
