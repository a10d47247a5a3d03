import { chromium, type Page } from "playwright-core";
import { expect, test } from "vitest";
import { chromiumArguments, findChromium } from "../support/install/chromium.ts";
import { deployed } from "./support/deployed.ts";
import { startSite } from "./support/worker.ts";

const app = deployed("cloudflare-worker");

/** A message from the Worker to the page. Times are on the Worker's clock. */
interface Told {
  type: "granted" | "offline" | "written" | "refused";
  at: number;
  fence: number;
  until: number;
}

/** Lists the elements that extend beyond the initial viewport. */
const outside = (page: Page) =>
  page.evaluate(() => {
    const { scrollWidth, clientWidth, clientHeight } = document.documentElement;
    const lost = [...document.body.querySelectorAll("*")].filter((element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      return left < 0 || right > clientWidth || top < 0 || bottom > clientHeight;
    });
    return [...lost.map(({ outerHTML }) => outerHTML), ...(scrollWidth > clientWidth ? ["the page scrolls"] : [])];
  });

// Installing a browser can take minutes.
test.each(["Durable Objects", "Upstash"])(
  "with %s, the page shows one holder at a time, a killed holder's lock expiring, and a stale write being rejected",
  { timeout: 600_000 },
  async (store) => {
    const executablePath = await findChromium();
    const { url } = await startSite(store === "Upstash" ? app.upstash : {});
    const browser = await chromium.launch({ executablePath, args: chromiumArguments() });
    try {
      const page = await browser.newPage({ reducedMotion: "reduce", viewport: { width: 360, height: 740 } });
      page.setDefaultTimeout(60_000);
      const errors: string[] = [];
      page.on("pageerror", (error) => errors.push(error.message));
      page.on("requestfailed", (request) => errors.push(`${request.url()} failed`));
      const told: Told[] = [];
      page.on("websocket", (socket) =>
        socket.on("framereceived", ({ payload }) => told.push(JSON.parse(String(payload)))),
      );
      const shown = (selector: string) => page.locator(selector).first().waitFor();
      const press = (name: string) => page.getByRole("button", { name }).click();
      /** The numbers in the status text for screen readers. */
      const news = async (text: RegExp) => {
        const status = page.getByRole("status").filter({ hasText: text });
        return (await status.textContent())?.match(/\d+/g)?.map(Number) as [number, number];
      };

      await page.goto(url.href);
      // The demo starts automatically.
      await shown('[data-state="holding"] >> text="3"');
      expect(await outside(page)).toEqual([]);

      const dead = shown('[data-state="dead"]');
      await press("Kill it");
      await dead;
      await news(/The lock expired, and \d+ got it/);

      const offline = shown('[data-state="offline"]');
      const refused = shown('[data-state="refused"]');
      await press("Take it offline");
      await offline;
      await refused;
      const [late, newer] = await news(/\d+ wrote too late: the database refused, as \d+ had written/);
      expect(late).toBeLessThan(newer);
      expect(await outside(page)).toEqual([]);

      await press("Stop");
      await shown("#lock.free");

      const grants = told.filter(({ type }) => type === "granted").sort((a, b) => a.at - b.at);
      const cutOff = told.filter(({ type }) => type === "offline");
      expect(cutOff).toHaveLength(2);
      for (const [index, { at, fence }] of grants.entries()) {
        const next = grants[index + 1];
        if (!next) break;
        expect(next.fence).toBeGreaterThan(fence);
        // A lock ends after its holder's write, or when its TTL expires.
        const end =
          cutOff.find((one) => one.at >= at && one.at < next.at)?.until ??
          told.find((one) => one.type === "written" && one.fence === fence)?.at;
        expect(next.at).toBeGreaterThanOrEqual(end as number);
      }
      expect(errors).toEqual([]);
    } finally {
      await browser.close();
    }
  },
);
