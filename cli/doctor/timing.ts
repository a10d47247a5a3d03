import { formatDuration } from "../output.ts";
import type { Finding } from "./findings.ts";

const ROUND_TRIPS = 5;

/** Measures the round-trip time, and estimates clock skew from the fastest round trip. Times are in milliseconds. */
export async function checkTiming(serverTime: () => Promise<number>, ttl: number): Promise<Finding[]> {
  const trips: number[] = [];
  let best = { trip: Infinity, ahead: 0 };
  for (let turn = 0; turn < ROUND_TRIPS; turn++) {
    const began = performance.now();
    const time = await serverTime();
    const trip = performance.now() - began;
    trips.push(trip);
    if (trip < best.trip) best = { trip, ahead: time - (Date.now() - trip / 2) };
  }

  return [judgeRoundTrip(trips, ttl), judgeClockSkew(best.ahead, best.trip)];
}

/** `ahead` is how many milliseconds the server's clock is ahead of the local one, accurate to half a round trip. */
export function judgeClockSkew(ahead: number, trip: number): Finding {
  const check = "clock";
  const size = Math.abs(ahead);
  const direction = ahead > 0 ? "ahead of" : "behind";
  const found = `the server's clock is ${formatDuration(size)} ${direction} the local clock (±${formatDuration(Math.max(1, trip / 2))})`;
  if (size < 1000 + trip) return { check, status: "ok", found };
  const advice =
    "A jump of the server's clock can expire held locks, so sync both clocks gradually with NTP. If the backend's servers disagree, locks can expire early and fencing tokens can go backward";
  return { check, status: "warn", found, advice };
}

export function judgeRoundTrip(trips: readonly number[], ttl: number): Finding {
  const sorted = trips.toSorted((a, b) => a - b);
  const [middle = 0, slowest = 0] = [sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
  const found = `median ${middle.toFixed(1)} ms, max ${slowest.toFixed(1)} ms (${sorted.length} samples)`;
  if (slowest < ttl / 10) return { check: "round trip", status: "ok", found };
  return {
    check: "round trip",
    status: "warn",
    found,
    advice: `Latency is too high for a TTL of ${formatDuration(ttl)}. Use a longer TTL`,
  };
}
