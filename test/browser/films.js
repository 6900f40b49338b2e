/** Watches the films of the first screen, and uses the screen with the keyboard alone. */
import { inEachLanguage } from "./languages.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./hazard-table.js").Tools} Tools */

const WINDOW = { width: 1440, height: 900 };
const MAX_WORDS = 235;

/**
 * Counts the words that are visible without scrolling, also in drawings. Numbers, file names and the key x are no words.
 * It is text, because it uses names that only browsers have.
 */
const COUNT_WORDS = `(() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  let count = 0;
  while (texts.nextNode()) {
    const text = texts.currentNode;
    if (text.parentElement.closest(".hidden-text")) continue;
    for (const word of text.data.matchAll(/(?<!\\S)(?!x(?!\\S))\\p{L}\\S*/gu)) {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      const { width, top } = range.getBoundingClientRect();
      if (width > 0 && top >= 0 && top < innerHeight) count++;
    }
  }
  return count;
})()`;

/** Clicks each step of each film, and returns the places at which the table has been, and the lowest end of the screen. */
const STEP_THROUGH = `(async () => {
  const click = (element) => (element.click(), new Promise((drawn) => setTimeout(drawn)));
  const [tops, ends] = [new Set(), []];
  for (const version of document.querySelectorAll(".film-versions input")) {
    await click(version);
    for (const hazard of document.querySelectorAll(".hazards thead button")) {
      await click(hazard);
      for (const step of document.querySelectorAll(".film-control input")) {
        await click(step);
        tops.add(document.querySelector(".hazards").offsetTop);
        ends.push(document.querySelector(".first-screen").getBoundingClientRect().bottom + scrollY);
      }
    }
  }
  return { tops: [...tops], end: Math.max(...ends) };
})()`;

/** @param {Page} page @param {number} step counted from 1 */
function stepAt(page, step) {
  return page.locator(`.film-control label.chosen:nth-child(${step})`);
}

/** @param {Tools} tools */
export async function watchFilms({ check, checkAccess, open, address }) {
  const { page, problems } = await open();
  await page.setViewportSize(WINDOW);
  await page.goto(address);
  await page.waitForSelector(".film");
  const words = Number(await page.evaluate(COUNT_WORDS));
  check(`the first screen has ${words} words`, words <= MAX_WORDS);
  check("it opens on a harm", await page.isVisible('.film-panel[data-result="failed-reads"] .arrow.fails .head'));
  await playFilm({ check, page });
  await page.emulateMedia({ reducedMotion: "reduce" });
  await inEachLanguage(page, async (language) => {
    const { tops, end } = /** @type {{ tops: number[], end: number }} */ (await page.evaluate(STEP_THROUGH));
    check(
      `${language}: every step fits the window, and the table stays in place`,
      tops.length === 1 && end <= WINDOW.height,
      { tops, end },
    );
  });
  await checkAccess(page, "the film of a lost disk");
  await page.goto(`${address}#comparison`);
  await page.reload();
  await useKeyboard({ check, page });

  await page.goto(`${address}#comparison?hazard=partition`);
  await page.click('.film-panel[data-topology="raft:local-reads"] h2 a');
  await page.waitForSelector(".live-stage .link.cut");
  check("a panel opens its run in the playground", !(await page.isVisible(".refusal[role=alert]")));
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${address}#comparison`);
  const [button, panel] = [page.locator(".hazards thead button"), page.locator(".film-panel")];
  const tops = [(await button.first().boundingBox())?.y ?? NaN, (await panel.first().boundingBox())?.y ?? NaN];
  check("at 390 px, the buttons of the hazards stand above the film", Number(tops[0]) < Number(tops[1]), tops);
  check("the films caused no errors or requests", problems.length === 0, problems);
  await page.close();
}

/** @param {Pick<Tools, "check"> & { readonly page: Page }} tools */
async function playFilm({ check, page }) {
  // The page is asked in the task after the click, so the speed of the machine does not matter.
  const first = await page.evaluate(`new Promise((resolve) => {
    document.querySelector('button[data-hazard="crash"]').click();
    setTimeout(() => resolve(document.querySelector('[data-hazard="crash"] label.chosen:first-child') !== null));
  })`);
  check("a click on a hazard shows its first step at once", first === true);
  await page.waitForSelector(".film-control label.past");
  check("the film plays on by itself", !(await stepAt(page, 1).isVisible()));
}

/** @param {Pick<Tools, "check"> & { readonly page: Page }} tools */
async function useKeyboard({ check, page }) {
  const press = async (/** @type {string[]} */ ...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  const focused = () => page.locator(":focus").getAttribute("data-address");
  const stops = () => page.locator(".hazards :is(a[href], button):not([tabindex='-1'])").count();
  await page.waitForSelector('.hazards [tabindex="0"]');
  await page.locator(".film-control button").focus();
  await press("Tab", "ArrowRight");
  await stepAt(page, 2).waitFor();
  await press("Tab", "ArrowRight", "ArrowRight", "Enter");
  await page.waitForSelector('.film[data-hazard="partition"]');
  const isResting = await page.isVisible('[data-topology="wal-stream:async"] [data-note="write-missing"]');
  check("with reduced motion, a chosen film rests on its harm", isResting);
  await press("ArrowDown", "ArrowDown", "ArrowRight");
  check("arrows move between the cells of the short table", (await focused()) === "D4", await focused());
  check("the short table is one stop for the tab key", (await stops()) === 1, await stops());
  await press("Tab", "Enter");
  await page.waitForSelector('.full-table .hazards [tabindex="0"]');
  check("the full table is one stop for the tab key", (await stops()) === 1, await stops());
  await page.locator('[data-address="B3"]').focus();
  await press("ArrowDown");
  check("the down arrow keeps its column from one design to the next", (await focused()) === "B4", await focused());
}
