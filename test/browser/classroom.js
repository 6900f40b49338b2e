/**
 * Uses the page as a teacher and a student do: prints a handout, leaves screens and returns to them, exports a run, and
 * opens each tab in Firefox. It needs the page of `npm run build`, Firefox, and Poppler's `pdftotext`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundleForNode } from "../../tooling/programs/bundle-for-node.js";
import { launchChromium, TIMEOUT } from "../../tooling/programs/chromium.js";
import { check as checkText } from "../package/tools.js";
import { loadExportedTrace } from "./exported-trace.js";
import { visitInFirefox } from "./firefox.js";
import { printHandout } from "./handout.js";
import { keepFolds, keepKeys, keepPeriod, keepWin } from "./kept-place.js";

/**
 * @typedef {object} Tools
 * @property {(what: string, holds: boolean, seen?: unknown) => void} check
 * @property {(id: string, language?: string) => string} say returns a text of the page
 * @property {() => Promise<import("playwright-core").Page>} open opens a page that shares no storage with others
 * @property {string} address
 * @property {string} folder for files
 */

const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "faultline-classroom-"));
const browser = await launchChromium();
try {
  const { say } = await import(pathToFileURL(await bundleForNode(join(root, "messages/render.ts"), folder)).href);
  /** @type {string[]} */
  const errors = [];
  /** @type {Tools} */
  const tools = {
    check: (what, holds, seen = "") => checkText(what, holds, JSON.stringify(seen)),
    say: (id, language = "en") => say(language, id),
    open: async () => {
      const page = await browser.newPage({ locale: "en-GB" });
      page.setDefaultTimeout(TIMEOUT);
      page.on("pageerror", (error) => errors.push(error.message));
      return page;
    },
    address: pathToFileURL(join(root, "dist/page/report.html")).href,
    folder,
  };
  for (const use of [printHandout, keepWin, keepKeys, keepFolds, keepPeriod, loadExportedTrace]) await use(tools);
  tools.check("none of this caused errors", errors.length === 0, errors);
  await visitInFirefox(tools);
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
