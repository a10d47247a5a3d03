/** The versions to install from conda-forge, oldest first. */
export const SERVERS = {
  Redis: ["6.2"],
  PostgreSQL: ["14", "18"],
  MySQL: ["8.0.19"],
  MongoDB: ["6.0", "8.0"],
} as const;

export const PASSWORD = "not-for-logs";

/** Replaces the credentials in a URL. */
export const withLogin = (url: string, username: string): string =>
  Object.assign(new URL(url), { username, password: PASSWORD }).href;
