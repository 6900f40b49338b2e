/**
 * Measures the time from a click on a cell of the table to the frame that shows its story:
 * `node bench/ui/cells.js [--page FILE] [--every N]`. Each cell gets a new page, so
 * its click is a reader's first one. It exits with 1 if the median or the slowest cell misses its target.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { buildPage } from "../../tooling/build-page.js";
import { listCells } from "../../test/browser/cells.js";
import { launchChromium, TIMEOUT } from "../../tooling/programs/chromium.js";

const TARGET_MS = { median: 1000, slowest: 3000 };
/** A reader looks at the table for at least this long before the click. */
const LOOK_MS = 1000;

/** Code for the page. A cell that the first screen does not have is opened by its address, as a click would. */
const OPEN = `async (link) => {
  const painted = (selector) => new Promise((resolve) => {
    const look = () => document.querySelector(selector) ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look);
    requestAnimationFrame(look);
  });
  const begun = performance.now();
  location.hash = link;
  return (await painted(".story-steps li")) - begun;
}`;

/**
 * @param {import("playwright-core").Browser} browser
 * @param {string} address
 * @param {string} link
 * @returns {Promise<number>} milliseconds
 */
async function measureCell(browser, address, link) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: "en-GB" });
  page.setDefaultTimeout(TIMEOUT);
  await page.goto(address);
  await page.waitForSelector(".hazard-cell");
  await page.waitForTimeout(LOOK_MS);
  const time = await page.evaluate(`(${OPEN})(${JSON.stringify(link)})`);
  await page.close();
  return Number(time);
}

/** @param {readonly number[]} times */
function summarise(times) {
  const sorted = times.map(Math.round).sort((one, other) => one - other);
  return { median: sorted[sorted.length >> 1] ?? NaN, slowest: sorted.at(-1) ?? NaN };
}

const { values } = parseArgs({ options: { page: { type: "string" }, every: { type: "string", default: "1" } } });
if (values.page === undefined) await buildPage();
const address = pathToFileURL(values.page ?? join(import.meta.dirname, "../../dist/page/report.html")).href;
const browser = await launchChromium();
try {
  const table = await browser.newPage();
  const cells = (await listCells(table, address)).filter((_, place) => place % Number(values.every) === 0);
  await table.close();
  const times = [];
  for (const { name, link } of cells) {
    const time = await measureCell(browser, address, link);
    process.stdout.write(`${name.padEnd(40)} ${time.toFixed(0)} ms\n`);
    times.push(time);
  }
  const story = summarise(times);
  process.stdout.write(
    `${cells.length} cells\n` +
      `story: median ${story.median} ms, slowest ${story.slowest} ms; targets ${TARGET_MS.median} and ${TARGET_MS.slowest} ms\n`,
  );
  process.exitCode = story.median <= TARGET_MS.median && story.slowest <= TARGET_MS.slowest ? 0 : 1;
} finally {
  await browser.close();
}
