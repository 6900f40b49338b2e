/**
 * Follows every link of the comparison, the charts, the document and the advice, runs the commands that pages offer, and
 * compares the form's answers with the terminal's. It also walks through the page at random.
 * It reads the page of `npm run build`, and lists all faults before it
 * fails. `node test/browser/links/run.js [PART...]` runs only the parts `answers`, `commands`, `links` or `walk`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium, TIMEOUT } from "../../../tooling/programs/chromium.js";
import { compareAnswers } from "./answers.js";
import { runCommands } from "./commands.js";
import { followLinks } from "./follow-links.js";
import { walkAtRandom } from "./walk.js";

/**
 * @typedef {object} Tools
 * @property {(what: string, seen: unknown, expected: unknown) => void} same notes a fault unless both are the same data
 * @property {import("playwright-core").Page} page
 * @property {() => Promise<import("playwright-core").Page>} open opens a further page
 * @property {string} address of the page with the shipped measurements
 * @property {string} folder in which commands run
 */

const PARTS = { answers: compareAnswers, commands: runCommands, links: followLinks, walk: walkAtRandom };

const asked = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "faultline-links-"));
const browser = await launchChromium();
try {
  let [checks, faults] = [0, 0];
  /** @type {Tools["same"]} */
  const same = (what, seen, expected) => {
    const [got, wanted] = [JSON.stringify(seen), JSON.stringify(expected)];
    checks++;
    if (got === wanted) return;
    faults++;
    process.stdout.write(`${what}\n  expected ${wanted}\n  got      ${got}\n`);
  };
  const open = async () => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const opened = await browser.newPage({ locale: "en-GB", reducedMotion: "reduce", permissions });
    opened.setDefaultTimeout(TIMEOUT);
    opened.on("pageerror", ({ message }) => same(`an error at ${opened.url().slice(0, 200)}`, message, undefined));
    return opened;
  };
  const page = await open();
  const address = pathToFileURL(join(import.meta.dirname, "../../../dist/page/report.html")).href;
  for (const [name, part] of Object.entries(PARTS)) {
    if (asked.length === 0 || asked.includes(name)) await part({ same, page, open, address, folder });
  }
  process.stdout.write(`${checks} checks; ${faults} faults\n`);
  process.exitCode = checks > 0 && faults === 0 ? 0 : 1;
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
