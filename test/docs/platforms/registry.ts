// An npm registry on this machine, so that `deno install` needs no network.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { basename, dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { read, root } from "../../support/docs/markdown.ts";
import { serveHttp } from "../../support/network/http.ts";

/** Serves the installed packages in these folders of the repository until the test ends, and resolves to its URL. */
export async function startRegistry(folders: string[]): Promise<string> {
  const bodyByPath = new Map<string, string | Buffer>();
  const server = await serveHttp(async ({ url = "" }, _, response) => {
    const body = bodyByPath.get(decodeURIComponent(url));
    response.writeHead(body ? 200 : 404).end(body);
  });
  onTestFinished(server.close);

  for (const folder of folders) {
    const { name, version } = JSON.parse(read(`${folder}/package.json`));
    const tarball = execFileSync("tar", ["cz", "-C", join(root, dirname(folder)), basename(folder)]);
    const integrity = `sha512-${createHash("sha512").update(tarball).digest("base64")}`;
    const release = { name, version, dist: { tarball: `${server.url}/${name}.tgz`, integrity } };

    bodyByPath.set(`/${name}.tgz`, tarball);
    bodyByPath.set(
      `/${name}`,
      JSON.stringify({ name, "dist-tags": { latest: version }, versions: { [version]: release } }),
    );
  }
  return server.url;
}
