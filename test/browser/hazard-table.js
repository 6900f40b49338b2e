/** Reads the first screen, unfolds its rows, and follows its cells to their stories. */
import { inEachLanguage } from "./languages.js";

/** @typedef {import("playwright-core").Page} Page */

/**
 * @typedef {object} Tools
 * @property {(what: string, holds: boolean, seen?: unknown) => void} check
 * @property {(page: Page, what: string) => Promise<void>} checkAccess
 * @property {() => Promise<{ readonly page: Page, readonly problems: readonly string[] }>} open opens a new page
 * @property {string} address
 */

const WINDOW = { width: 1440, height: 900 };

/** What {@link COUNT_WORDS} finds on the first screen of version 1.1.0, in the same window. */
const WORDS_OF_1_1_0 = 401;

/**
 * Counts the words and numbers that are visible without scrolling. It is text, because it uses names that only browsers
 * have.
 */
const COUNT_WORDS = `(() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  let count = 0;
  while (texts.nextNode()) {
    const text = texts.currentNode;
    if (text.parentElement.closest(".hidden-text")) continue;
    for (const word of text.data.matchAll(/\\S*[\\p{L}\\d]\\S*/gu)) {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      const { width, top } = range.getBoundingClientRect();
      if (width > 0 && top >= 0 && top < innerHeight) count++;
    }
  }
  return count;
})()`;

/** @param {Tools} tools */
export async function readHazardTable({ check, checkAccess, open, address }) {
  const { page, problems } = await open();
  await page.setViewportSize(WINDOW);
  await page.goto(address);
  await inEachLanguage(page, async (language) => {
    const cards = await page.locator(".picks").boundingBox();
    const fits = cards !== null && cards.y + cards.height <= WINDOW.height;
    check(`${language}: the table and the cards below it are visible without scrolling`, fits, cards);
  });
  const words = Number(await page.evaluate(COUNT_WORDS));
  check(`the first screen has ${words} words, fewer than in version 1.1.0`, words < WORDS_OF_1_1_0);

  const rows = page.locator(".hazards tbody tr");
  const shown = await rows.count();
  check("one card is marked as the default", await page.locator(".pick-default").isVisible());
  check("four designs have two rows each", shown === 8 && (await page.locator(".hazards tbody").count()) === 4, shown);
  const letters = (await page.locator(".hazards thead .hazards-address").allTextContents()).join("");
  check("lag stands beside the two other columns of reads", letters === "ABFCDE", letters);
  await readFinalStory({ check, page });
  await page.locator(".hazards-more button").press("Enter");
  await page.waitForSelector('.hazards-more [aria-expanded="true"]:focus');
  check("the keyboard unfolds the other rows", (await rows.count()) > shown, shown);
  const numbers = await page.locator(".hazards tbody .hazards-address").count();
  check("every row has its number", numbers === (await rows.count()), numbers);

  const cells = await page.locator("td > .hazard-cell").evaluateAll((all) =>
    all.map((cell) => ({
      severity: cell.dataset.severity,
      harm: cell.dataset.harm,
      address: cell.dataset.address,
      link: cell.getAttribute("href"),
    })),
  );
  const unlinked = cells.filter(({ link }) => link === null);
  check("every cell is a link", unlinked.length === 0, unlinked);
  const severities = new Set(cells.map(({ severity }) => severity));
  const hasAll = ["none", "unchanged", "mild", "serious", "severe"].every((severity) => severities.has(severity));
  check("the table has safe cells, and harms of every severity", hasAll, [...severities]);

  // One cell for each pair of a severity and a harm. Lag endangers no design without replicas, so that run has no story.
  const eventful = cells.filter(({ severity, address }) => severity !== "inapplicable" || !address?.startsWith("F"));
  const kinds = new Map(eventful.map((cell) => [`${cell.severity} ${cell.harm ?? ""}`.trim(), cell]));
  const seen = new Set();
  for (const [kind, cell] of kinds) {
    const { link } = cell;
    await page.locator(`a.hazard-cell[href="${link}"]`).first().press("Enter");
    const story = page.locator(".story");
    // The run of a cell without added harm is not safe: its replicas lag.
    const harm = cell.severity === "unchanged" ? "stale-reads" : cell.harm;
    const severity = cell.severity === "unchanged" ? "mild" : cell.severity;
    await story
      .locator(harm === undefined ? ".mark.good" : ".mark.wrong")
      .first()
      .waitFor();
    const [state, told] = [
      await story.getAttribute("data-severity"),
      (await story.getAttribute("data-harm")) ?? undefined,
    ];
    check(`a cell "${kind}" opens a story that shows this`, told === harm, [link, told]);
    const mark = await page.getAttribute("h1 .data-sign", "data-severity");
    if (harm !== undefined) check("its story has the cell's mark", mark === severity && state === severity, link);
    const isGreen = await page.isVisible('.run-head [data-severity="none"]');
    check(`its run is called safe only if the cell is`, isGreen === (harm === undefined), link);
    if (!seen.has(state)) await checkAccess(page, `the story of a cell "${kind}"`);
    seen.add(state);
    await page.click('.page-nav a[href^="#comparison"]');
    await page.waitForSelector(".hazards");
  }
  check("the rows are still unfolded after a story", (await rows.count()) > shown);
  check("the table caused no errors or requests", problems.length === 0, problems);
  await page.close();
}

/**
 * Opens cell D4, whose story needs several faults, and returns to the table.
 *
 * @param {Pick<Tools, "check"> & { readonly page: Page }} tools
 */
async function readFinalStory({ check, page }) {
  // A draft could be replaced before the test looks, so the page itself notes each list of steps that it shows.
  await page.evaluate(`{
    window.shownSteps = new Set();
    new MutationObserver(() => {
      const steps = document.querySelector(".story-steps");
      if (steps !== null) shownSteps.add(steps.textContent);
    }).observe(document.body, { childList: true, characterData: true, subtree: true });
  }`);
  await page.click('[data-address="D4"]');
  await page.waitForSelector(".story-actions .primary");
  const lists = await page.evaluate("[...shownSteps]");
  check("the steps of a story do not change until its remedy shows", Array.isArray(lists) && lists.length === 1, lists);
  await page.click('.page-nav a[href^="#comparison"]');
  await page.waitForSelector(".hazards");
}
