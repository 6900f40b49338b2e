/**
 * Checks that no label covers a name or another label: in the picture of every step and in the timeline of every cell of
 * the table, on a wide and on a narrow screen, in both languages. It reads the page of `npm run build`.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium, TIMEOUT } from "../../tooling/programs/chromium.js";
import { listCells } from "./cells.js";
import { inEachLanguage } from "./languages.js";

/** @typedef {import("playwright-core").Page} Page */

const WIDTHS = [1440, 390];
/** The timeline of each cell is open anyway, so the length of its first view is checked too. */
const MAX_FIRST_ROWS = 40;

/**
 * Code for the page, which returns the texts that another text or the background of a label covers. Texts may be
 * rotated, so it tests points of one box in the coordinates of the other.
 */
const FIND_COVERED = `() => {
  const measure = (element, label) => {
    const { x, y, width, height } = element.getBBox();
    // The box of a text has empty space above and below its letters.
    const inset = element.localName === "text" ? height / 5 : 0;
    const box = { left: x + 0.5, right: x + width - 0.5, top: y + inset, bottom: y + height - inset };
    return { label, box, onScreen: element.getBoundingClientRect(), matrix: element.getScreenCTM() };
  };
  const texts = [...document.querySelectorAll(".picture > svg text, .timeline svg text")].filter((text) => text.textContent);
  const backgrounds = texts.flatMap((text) => {
    const background = text.parentElement.querySelector(":is(.message, .caption, .tag) rect");
    return background?.parentElement === text.parentElement ? [measure(background, text)] : [];
  });
  const covers = (one, other) => {
    // The timeline draws some rows beyond the edges of its list, where they cannot be seen.
    if (one.label.ownerSVGElement !== other.label.ownerSVGElement) return false;
    const [a, b] = [one.onScreen, other.onScreen];
    if (a.right <= b.left || b.right <= a.left || a.bottom <= b.top || b.bottom <= a.top) return false;
    const toOne = one.matrix.inverse().multiply(other.matrix);
    for (let x = other.box.left; x < other.box.right; x += 2)
      for (let y = other.box.top; y < other.box.bottom; y += 2) {
        const point = new DOMPoint(x, y).matrixTransform(toOne);
        if (point.x > one.box.left && point.x < one.box.right && point.y > one.box.top && point.y < one.box.bottom) return true;
      }
    return false;
  };
  const measured = texts.map((text) => measure(text, text));
  const found = [...measured, ...backgrounds].flatMap((one, place) =>
    measured
      .filter((other, at) => (place < measured.length ? at < place : other.label.parentElement !== one.label.parentElement))
      .filter((other) => covers(one, other))
      .map((other) => '"' + one.label.textContent + '" covers "' + other.label.textContent + '"'),
  );
  const names = [...document.querySelectorAll(".row-heading button:not([data-lane=file]) span")];
  for (const [place, name] of names.entries()) {
    if (name.getBoundingClientRect().right > names[place + 1]?.getBoundingClientRect().left + 1)
      found.push('"' + name.textContent + '" covers the name of the next lane');
  }
  return texts.length === 0 ? ["there is no text to check"] : [...new Set(found)];
}`;

/** Code for the page. One call for all steps is much faster than a click and a call for each. */
const CHECK_STEPS = `async () => {
  const found = [];
  for (const [place, step] of [...document.querySelectorAll(".story-steps > li > button")].entries()) {
    step.click();
    while (!step.matches("[aria-current]")) await new Promise((resolve) => setTimeout(resolve));
    found.push(...(${FIND_COVERED})().map((each) => "step " + (place + 1) + ": " + each));
  }
  return found;
}`;

/** Code for the page. The list draws only the rows in view, so this scrolls through it. */
const CHECK_ROWS = `async () => {
  const found = [];
  const list = document.querySelector(".row-scroller");
  for (let top = 0; top < list.scrollHeight; top += list.clientHeight) {
    list.scrollTop = top;
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    found.push(...(${FIND_COVERED})().map((each) => "timeline: " + each));
  }
  return [...new Set(found)];
}`;

/** Code for the page. A new size reaches a picture in one frame, and is drawn in the next. */
const NEXT_FRAMES = `new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve))))`;

/**
 * Returns what is covered in the story and in the timeline of one cell.
 *
 * @param {Page} page
 * @param {string} link
 */
async function checkCell(page, link) {
  /** @type {string[]} */
  const found = [];
  const checkScreen = async (/** @type {string} */ check) => {
    for (const width of WIDTHS) {
      await page.setViewportSize({ width, height: 900 });
      await inEachLanguage(page, async (language) => {
        await page.evaluate(NEXT_FRAMES);
        const covered = /** @type {string[]} */ (await page.evaluate(`(${check})()`));
        found.push(...covered.map((each) => `${width} px, ${language}, ${each}`));
      });
    }
  };
  await page.evaluate(`location.hash = ${JSON.stringify(link)}`);
  await page.waitForSelector(".story");
  await checkScreen(CHECK_STEPS);
  // Lag endangers no design without replicas. Such a run has no story by which the timeline could choose its rows.
  const hasStory = (await page.locator(".story-why").count()) > 0;
  await page.locator(".run-tabs a").last().dispatchEvent("click");
  await page.waitForSelector(".row-event");
  const rows = Number(await page.locator(".row-event").first().getAttribute("aria-setsize"));
  if (hasStory && !(rows <= MAX_FIRST_ROWS)) found.push(`the first view has ${rows} rows`);
  await checkScreen(CHECK_ROWS);
  return found;
}

/** Proves that the check can fail, by moving one name onto another. @param {Page} page shows a timeline */
async function noticesCoveredName(page) {
  await page.evaluate(`{
    const [first, second] = document.querySelectorAll(".overview text[text-anchor=middle]");
    second.setAttribute("x", first.getAttribute("x"));
  }`);
  return /** @type {string[]} */ (await page.evaluate(`(${FIND_COVERED})()`)).length > 0;
}

const browser = await launchChromium();
try {
  const page = await browser.newPage({ locale: "en-GB", reducedMotion: "reduce" });
  page.setDefaultTimeout(TIMEOUT);
  const cells = await listCells(page, pathToFileURL(join(import.meta.dirname, "../../dist/page/report.html")).href);
  let failures = 0;
  for (const { name, link } of cells) {
    const found = await checkCell(page, link);
    for (const each of found) process.stdout.write(`${name}: ${each}\n`);
    failures += found.length;
  }
  if (cells.length === 0 || !(await noticesCoveredName(page))) throw new Error("the check of labels tested nothing");
  process.stdout.write(`${cells.length} cells checked; ${failures} problems\n`);
  process.exitCode = failures === 0 ? 0 : 1;
} finally {
  await browser.close();
}
