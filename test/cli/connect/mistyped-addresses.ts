const HOST = "db.invalid:7599";

/** Either half of the password. URL parsers may change its case. */
export const PASSWORD_PART: RegExp = /Made7up|Secret4x/i;

/** Ordinary mistakes in an address with this scheme. None has an IP address, so without DNS they reach nothing. */
export function mistypedAddresses(scheme: string): Record<string, string> {
  const password = "Made7upSecret4x";
  const urlWith = (character: string) => `${scheme}://app:Made7up${character}Secret4x@${HOST}/0`;
  const url = urlWith("");

  return {
    "unknown host": url,
    "double quotes": `"${url}"`,
    "single quotes": `'${url}'`,
    "quotes and #": `"${urlWith("#")}"`,
    "quotes and a query": `"${scheme}://${HOST}/0?password=${password}"`,
    "variable name": `URL=${url}`,
    "unknown scheme": url.replace(scheme, "valkeys"),
    "no scheme": url.replace(`${scheme}://`, ""),
    "one slash": url.replace("//", "/"),
    "no host": `${scheme}://app:${password}`,
    "libpq keywords": `host=db.invalid user=app password=${password}`,
    "libpq with spaces": `host = db.invalid password = ${password}`,
    JSON: JSON.stringify({ username: "app", password }),
    JDBC: `jdbc:${scheme}://${HOST}/app?user=app&password=${password}`,
    ".NET": `${scheme}:7599,password=${password}=,ssl=True`,
    ".NET with a scheme": `${scheme}://db.invalid,password=${password},ssl=True`,
    ".NET after a URL": `${scheme}://${HOST}/0,password=${password}`,
    "ADO.NET": `Host=db.invalid;Password=${password}`,
    ...Object.fromEntries([..."/#?@%' "].map((character) => [`unescaped ${character}`, urlWith(character)])),
  };
}
