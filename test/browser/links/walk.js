/** Presses controls, changes tabs, goes back and reloads at random. Nothing that the reader has entered may be lost. */
import seedrandom from "seedrandom";
import { visit, waitForFrames } from "./visit.js";

/** @typedef {import("./run.js").Tools} Tools */
/** @typedef {import("playwright-core").Page} Page */

const SEEDS = [1, 2, 3];
const STEPS = 50;
const CHECK_EVERY = 10;

const SITE = "oslo";
const VARIANT = "wal-stream:async+waitTimeout=3s";

/** The controls whose purpose is to change what the walk has entered, and those that hide the tabs. */
const SPARED = ".what-if-remove, .sites-editor *, .decision-answer .link, .projector";
const CONTROLS = `:is(main :is(a[href^="#"], button:enabled, summary), .page-choices label):not(${SPARED}):visible`;

/** @param {Tools} tools */
export async function walkAtRandom(tools) {
  for (const seed of SEEDS) {
    const random = seedrandom(String(seed));
    const page = await tools.open();
    page.on("console", (line) => line.type() === "error" && tools.same(`seed ${seed} logs`, line.text(), undefined));
    await enterSitesAndRow(page, tools.address);
    /** @type {string[]} */
    const taken = [];
    while (taken.length < STEPS) {
      taken.push(await takeStep(page, (limit) => Math.floor(random() * limit)));
      // A page that hangs draws no frame, so this fails with a timeout.
      await page.waitForSelector(".page-nav");
      await waitForFrames(page);
      if (taken.length % CHECK_EVERY > 0) continue;
      const what = `seed ${seed}, after ${taken.slice(-CHECK_EVERY).join(" > ")}`;
      await checkAddress(tools, page, what);
      await checkEntered(tools, page, what);
    }
    await page.close();
  }
}

/**
 * @param {Page} page
 * @param {string} address
 */
async function enterSitesAndRow(page, address) {
  await page.goto(`${address}#needs`);
  await page.selectOption('select[name="system"]', "sites");
  await page.fill('[name="sites.east"]', SITE);
  await page.keyboard.press("Enter");
  await visit(page, `#comparison?what-if=${encodeURIComponent(VARIANT)}`);
}

/**
 * @param {Page} page
 * @param {(limit: number) => number} below
 * @returns {Promise<string>} what was done
 */
async function takeStep(page, below) {
  const kind = ["tab", "tab", "press", "press", "press", "press", "choose", "back", "reload"][below(9)];
  if (kind === "reload") await page.reload();
  // The first entry of the history is the browser's empty page.
  if (kind === "back" && (await page.evaluate("navigation.currentEntry.index")) > 0) await page.goBack();
  const selector = { tab: ".page-nav a", press: CONTROLS, choose: `main select:enabled:not(${SPARED}):visible` }[kind];
  const all = selector === undefined ? [] : await page.locator(selector).elementHandles();
  const control = all[below(all.length)];
  if (control === undefined) return kind;
  const name = await control.evaluate((element, place) => {
    if (element.tagName === "SELECT") element.selectedIndex = place % element.length;
    const type = element.tagName === "SELECT" ? "change" : "click";
    element.dispatchEvent(new MouseEvent(type, { bubbles: true, cancelable: true }));
    return element.tagName === "SELECT" ? element.value : element.textContent.trim().slice(0, 30);
  }, below(100));
  return `${kind} "${name}"`;
}

/** Returns what a screen shows of its address. @param {Page} page */
async function readScreen(page) {
  await page.waitForSelector("main h1");
  return page.evaluate(() => ({
    tab: document.querySelector(".page-nav [aria-current]")?.hash.split("?")[0],
    rows: [...document.querySelectorAll("table.hazards tr[data-topology]")].map(({ dataset }) => dataset.topology),
    // The values of these controls are in the address.
    fields: [
      ...document.querySelectorAll(".needs [name]:not(.fold *), .charts-head select, .design-choice select"),
    ].map(({ value }) => value),
  }));
}

/**
 * @param {Tools} tools
 * @param {Page} page
 * @param {string} what
 */
async function checkAddress({ same, open }, page, what) {
  const other = await open();
  await other.goto(page.url());
  same(`${what}: another window shows ${page.url().split("#")[1]}`, await readScreen(other), await readScreen(page));
  await other.close();
}

/**
 * @param {Tools} tools
 * @param {Page} page
 * @param {string} what
 */
async function checkEntered({ same }, page, what) {
  const openTab = async (/** @type {string} */ name) =>
    visit(page, String(await page.getAttribute(`.page-nav a[href^="#${name}"]`, "href")));
  await openTab("needs");
  await page.selectOption('select[name="system"]', "sites");
  same(`${what}: the first site`, await page.locator(".site-row input").first().inputValue(), SITE);
  await openTab("comparison");
  if ((await page.locator(".full-table").count()) === 0) await page.click(".comparison-other");
  await page.waitForSelector(".full-table");
  same(`${what}: the added row`, await page.locator(`tr[data-topology="${VARIANT}"]`).count(), 1);
}
