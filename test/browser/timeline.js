/** Debugs a lost write in the timeline, with the mouse and the keyboard. */
import { saying } from "../support/bundled-saying.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./hazard-table.js").Tools} Tools */

const SELECTED = '.row-scroller [aria-selected="true"]';

/** @param {Tools} tools */
export async function useTimeline(tools) {
  const { page, problems } = await tools.open();
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto(`${tools.address}#m1/0/primary-crash/wal-stream:async/1/story`);
  await switchScreens(page, tools);
  await inspect(page, tools);
  await useKeys(page, tools);
  await follow(page, tools);
  tools.check("the timeline caused no errors or requests", problems.length === 0, problems);
  await page.close();
}

/**
 * @param {Page} page
 * @param {Tools} tools
 */
async function switchScreens(page, { check }) {
  const stepOfStory = () => page.textContent('.story-steps [aria-current="step"] .step-number');
  await page.locator(".story .story-steps button").nth(1).click();
  await page.click(".story-now a");
  check("a step of the story leads to its row", (await page.textContent(`${SELECTED} .step-number`)) === "2");
  const row = await page.getAttribute(SELECTED, "id");
  await page.keyboard.press("ArrowDown");
  check("the arrow keys work at once", (await page.getAttribute(SELECTED, "id")) !== row, row);
  await page.click('.row-event .step-number:text-is("3")');
  check("the number of a row leads to its step", (await stepOfStory()) === "3", await stepOfStory());
  await page.locator(".run-tabs a").last().click();
  await page.locator(".inspector-tabs a").press("Enter");
  check("so does the inspector's link", (await stepOfStory()) === "3", await stepOfStory());
  await page.goBack();
}

/**
 * @param {Page} page
 * @param {Tools} tools
 */
async function inspect(page, { check, checkAccess }) {
  const lost = saying("row-message-dropped", { message: /WAL \d+.*/, from: /\S+/, to: /\S+/, cause: /.*/ });
  await page.locator(".row-event", { hasText: lost }).first().click();
  check("the lost message shows the followed value", await page.isVisible(".inspector-content mark"));
  check("only one log has the write", (await page.locator(".state-log .is-followed").count()) === 1);
  const index = await page.getAttribute(".state-log > :has(.is-followed)", "data-index");
  const places = await page
    .locator(`.state-log [data-index="${index}"]`)
    .evaluateAll((all) => all.map((cell) => cell.getBoundingClientRect().x));
  check("the logs are aligned by index", places.length === 3 && new Set(places).size === 1, places);
  await checkAccess(page, "a message in the timeline");
}

/**
 * @param {Page} page
 * @param {Tools} tools
 */
async function useKeys(page, { check }) {
  const list = page.getByRole("listbox");
  const countRows = async () => Number(await page.getAttribute(SELECTED, "aria-setsize"));
  const folded = await countRows();
  const place = Number(await page.locator(".row-gap").first().getAttribute("aria-posinset"));
  await list.press("Home");
  for (let row = 1; row < place; row++) await list.press("ArrowDown");
  const gap = await page.locator(SELECTED).boundingBox();
  await list.press("Enter");
  const opened = await page.locator(SELECTED).boundingBox();
  check("Enter opens a gap in its place", (await countRows()) > folded && opened?.y === gap?.y, [gap, opened]);
  await page.click(".timeline-foot button");
  check("the gap can be folded again", (await countRows()) === folded);

  await page.check('.timeline-levels [value="all"]');
  await list.press("End");
  const last = await page.locator(SELECTED).boundingBox();
  const isLast = Number(await page.getAttribute(SELECTED, "aria-posinset")) === (await countRows());
  check("End shows the last of all events", isLast && last !== null && last.y + last.height <= 900, last);
  check(
    "only the rows in view are drawn",
    (await page.locator(".row-event").count()) < 60 && (await countRows()) > 1000,
  );
  await page.getByRole("slider").click({ position: { x: 10, y: 10 } });
  check("the overview leads to the start", (await page.textContent(`${SELECTED} time`)) === "0.000");

  const all = await countRows();
  const { x = 0, y = 0, width = 0 } = (await page.getByRole("slider").boundingBox()) ?? {};
  await page.mouse.move(x + width / 2, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.6, y + 80);
  await page.mouse.up();
  await page.waitForURL(/period=/);
  const [from, to] = (/period=(\d+)-(\d+)/.exec(page.url()) ?? []).slice(1).map((time) => Number(time) / 1e6);
  const times = (await page.locator(".row-event time").allTextContents()).map(Number);
  const isInPeriod = (/** @type {number} */ time) => time >= Number(from) - 0.001 && time <= Number(to) + 0.001;
  check("a drag in the overview shows only its period", times.length > 1 && times.every(isInPeriod), [from, to, times]);
  await page.click(".timeline-period button");
  check("the whole run can be shown again", (await countRows()) === all);
}

/**
 * @param {Page} page
 * @param {Tools} tools
 */
async function follow(page, { check }) {
  const followed = () => page.locator(".timeline-followed button").first().textContent();
  await page.getByRole("search").locator("input").fill("x");
  await page.keyboard.press("Enter");
  check("a key is followed by its name in the story", (await followed()) === "key x", await followed());
  await page.locator(".row-heading button", { hasText: "node-3" }).click();
  check("a node is followed by a click", (await followed()) === "node-3", await followed());
  await page.check('.timeline-levels [value="distinct"]');
  await page.waitForURL(/level=distinct/);
  const look = async () =>
    [
      await followed(),
      await page.textContent(".timeline-levels .chosen"),
      await page.getAttribute(SELECTED, "id"),
    ].join();
  const before = await look();
  await page.reload();
  check("a reload keeps the query, the level and the selection", (await look()) === before, [before, await look()]);
}
