/**
 * The tasks for which readers open a report, each with the most clicks that it may need. Typing and
 * following a link that somebody has sent do not count.
 */
import { inEachLanguage } from "./languages.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */

/**
 * @typedef {object} Tools
 * @property {(what: string, holds: boolean, seen?: unknown) => void} check
 * @property {(id: string) => string} say returns a text of the page
 * @property {() => Promise<{ readonly page: Page, readonly problems: readonly string[] }>} open opens a new page
 * @property {string} address
 */

/** As in explain/story/story.ts. */
const MAX_STEPS = 15;

/** Uses a page like a reader, and counts the clicks. */
class Reader {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.clicks = 0;
  }

  /** @param {Locator} target */
  async click(target) {
    this.clicks++;
    await target.click();
  }
}

/** @param {Tools} tools */
export async function doReaderTasks({ check, say, open, address }) {
  const { page, problems } = await open();
  await page.setViewportSize({ width: 1280, height: 800 });
  const start = async (fragment = "") => {
    await page.goto(`${address}${fragment}`);
    return new Reader(page);
  };
  const within = (/** @type {string} */ task, /** @type {Reader} */ reader, /** @type {number} */ max) =>
    check(`${task} in ${reader.clicks} of ${max} clicks`, reader.clicks <= max, reader.clicks);

  // Which design, and why?
  let reader = await start();
  const marked = await page.locator("tr:has(.hazards-pick)").getAttribute("data-topology");
  check("the first screen says what to build", marked?.startsWith("raft") === true, marked);
  await reader.click(page.locator(".comparison-other"));
  const pick = page.locator('.pick[data-picked="wal-stream:standby"]');
  check("a pick names its condition", (await pick.textContent())?.startsWith(say("pick-if-manual")) === true);
  await reader.click(pick);
  await page.locator(".decision-answer h2", { hasText: say("design-name-wal-stream") }).waitFor();
  within("learns which design to choose, and for which needs", reader, 2);
  reader = await start();
  await page.waitForSelector(".hazards");

  // Raft or WAL streaming when a machine fails?
  for (const design of ["raft", "wal-stream"]) {
    const times = await page.locator(`[data-topology^="${design}"] [data-figure="writes-back"] a`).allTextContents();
    check(
      `the table says how soon ${design} resumes writes`,
      times.length > 0 && times.every((time) => /^\d/.test(time)),
      times,
    );
  }
  within("decides between Raft and WAL streaming", reader, 0);

  // Why not the shared disk?
  const whyNot = page.locator('[data-topology="shared-disk:as-written"] [data-harm="failed-reads"]').first();
  await reader.click(whyNot);
  await page.locator(".story .mark.wrong").first().waitFor();
  within("sees the deleted file that a read needs on the shared disk", reader, 1);

  // Find the cause of a violating seed, step back, and send the moment to a colleague.
  reader = await start();
  await reader.click(whyNot);
  await reader.click(page.locator(".story .story-steps button").first());
  const current = '.story .story-steps [aria-current="step"]';
  const seen = await page.locator(current).textContent();
  await reader.click(page.getByRole("button", { name: say("told-copy-link") }));
  await page.waitForSelector(".copied:not(:empty)");
  within("finds a cause, steps back and copies the moment", reader, 3);
  const link = String(await page.evaluate("navigator.clipboard.readText()"));
  const colleague = await open();
  await colleague.page.goto(link);
  const shown = await colleague.page.locator(current).textContent();
  check("a colleague sees the same step", shown === seen, [shown, seen]);
  await colleague.page.close();

  // The same from the results of the report, for every design that fails there.
  await start("#verdicts");
  const failures = page.locator(".short-failures button");
  await failures.first().waitFor();
  const count = await failures.count();
  check("the results offer short failures of several designs", count >= 3, count);
  const titles = await failures.locator("b").allTextContents();
  check("each failure has a title of its own", new Set(titles).size === count, titles);
  for (let place = 0; place < count; place++) {
    await start("#verdicts");
    const title = (await failures.nth(place).locator("b").textContent())?.replace("▶ ", "");
    await failures.nth(place).click();
    await page.locator(".story .mark.wrong .caption").first().waitFor();
    const steps = await page.locator(".story-steps button").count();
    await inEachLanguage(page, async (language) => {
      const box = await page.locator(".story").boundingBox();
      const fits = box !== null && box.y + box.height <= 800;
      check(`${language}: "${title}" is told in ${steps} steps on one screen`, steps <= MAX_STEPS && fits, box);
    });
  }

  // Follow an older link to the list of events.
  await start("#m1/0/failover/wal-stream:semi/1/timeline");
  await page.waitForSelector(".row-event");
  await inEachLanguage(page, async (language) => {
    const row = await page.locator('.row-event[aria-selected="true"]').boundingBox();
    check(
      `${language}: the timeline opens with its selected row in view`,
      row !== null && row.y + row.height <= 800,
      row,
    );
  });

  // Is the document's fourth problem real?
  reader = await start();
  await reader.click(page.locator('.comparison-head a[href="#document"]'));
  await reader.click(page.locator('[data-section="caches-and-locks"] summary'));
  await page.locator('[data-claim="SD-10"]').waitFor();
  within("finds the verdicts on one of the document's problems", reader, 2);
  await page.locator('.conclusion a[href$="claim=RA-2"]').click();
  await page.locator(".claim.asked").waitFor();
  const asked = await page.locator(".claim.asked").boundingBox();
  check("a conclusion leads to its claim", asked !== null && asked.y >= 0 && asked.y < 800, asked);

  // Use a lesson in class.
  reader = await start();
  await reader.click(page.locator('a[href="#lesson"]'));
  await reader.click(page.locator(".lesson-list a").first());
  await page.locator(".lesson-picture").waitFor();
  within("opens a lesson", reader, 2);

  check("none of this caused errors or requests", problems.length === 0, problems);
  await page.close();
}
