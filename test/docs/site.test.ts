/** Builds the site as the Pages workflow does, and uses it in a browser. */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { chromiumArguments, findChromium } from "../support/chromium.ts";
import { generatedPages, headingsOf, pages, root } from "./markdown.ts";

const BASE = "/holdfast/";
const site = mkdtempSync(join(tmpdir(), "holdfast-site-"));
const manual = [...pages(), ...generatedPages()].filter(({ path }) => path.startsWith("docs/"));
const built = (path: string) => readFileSync(join(site, path.replace(/^docs\/(.*)\.md$/, "$1.html")), "utf8");

// VitePress fails the build if a page has a dead link.
beforeAll(async () => {
  const vitepress = join(root, "docs/.vitepress/node_modules/vitepress/bin/vitepress.js");
  const repository = { GITHUB_SERVER_URL: "https://github.com", GITHUB_REPOSITORY: "example/holdfast" };
  await promisify(execFile)(process.execPath, [vitepress, "build", "docs", "--outDir", site], {
    cwd: root,
    env: { ...process.env, ...repository, NODE_ENV: "production", SITE_BASE: BASE },
  });
}, 600_000);
afterAll(() => rmSync(site, { recursive: true }));

test("every heading has the same anchor as on GitHub", () => {
  for (const { path, text } of manual) {
    const anchors = [...built(path).matchAll(/<h\d id="([^"]*)"/g)].map(([, anchor]) => anchor);
    expect(anchors, path).toEqual([...headingsOf(text).keys()]);
  }
});

test("links that leave the manual lead to files in the repository", () => {
  const links = manual.flatMap(({ path }) => [
    ...built(path).matchAll(/href="https:\/\/github\.com\/example\/holdfast\/blob\/HEAD\/([^"#]*)/g),
  ]);
  expect(links).not.toEqual([]);
  expect(links.map(([, file = ""]) => file).filter((file) => !existsSync(join(root, file)))).toEqual([]);
});

test("the site serves llms.txt and the Markdown that it links to", () => {
  const links = [...built("llms.txt").matchAll(/\]\((.+?)\)/g)].map(([, link = ""]) => link);
  expect(links).toContain(`${BASE}api/options.md`);
  expect(links.filter((link) => !existsSync(join(site, link.slice(BASE.length))))).toEqual([]);
});

test("searching for an option leads to its description", { timeout: 600_000 }, async () => {
  // No host name resolves. The pages are served from disk by the route below.
  const args = [...chromiumArguments(), "--host-resolver-rules=MAP * ~NOTFOUND", "--no-proxy-server"];
  const browser = await chromium.launch({ executablePath: await findChromium(), args });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    page.setDefaultTimeout(60_000);
    const home = `http://localhost${BASE}`;
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(error.message));
    await page.route("**", (route) => {
      const url = route.request().url();
      const path = join(site, url.slice(home.length).replace(/(^|\/)$/, "$1index.html"));
      if (url.startsWith(home) && existsSync(path)) return route.fulfill({ path });
      errors.push(`${url} is not part of the site`);
      return route.abort();
    });
    await page.goto(home);
    // The button does nothing until the application has mounted.
    await page.waitForFunction(() => "__vue_app__" in (document.querySelector("#app") ?? {}));
    await page.getByRole("button", { name: "Search" }).click();
    await page.getByRole("searchbox").fill("maxHold");
    await page.locator('.VPLocalSearchBox a[href$="api/options.html#maxhold"]').click();
    await page.locator("main h3#maxhold").waitFor();
    expect(page.url()).toBe(`${home}api/options.html#maxhold`);
    expect(errors).toEqual([]);
  } finally {
    await browser.close();
  }
});
