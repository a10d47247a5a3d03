export const PASSWORD = "not-for-logs";

/** Replaces the credentials in a URL. */
export const withLogin = (url: string, username: string): string =>
  Object.assign(new URL(url), { username, password: PASSWORD }).href;
