// Sets the time at which a cron example runs.
export const SECOND = 1000;
export const MINUTE: number = 60 * SECOND;
export const HOUR: number = 60 * MINUTE;

/** Makes a process start at the time in `STARTS_AT`, in milliseconds since 1970. */
export const SET_CLOCK = `
export const { now } = Date;
export const offset = Number(process.env.STARTS_AT) - now();
Date.now = () => now() + offset;`;

export const MORNING: number = Date.UTC(2026, 10, 1, 8);
