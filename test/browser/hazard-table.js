/** Opens the full table of hazards, and follows its cells to their stories. */

/** @typedef {import("playwright-core").Page} Page */

/**
 * @typedef {object} Tools
 * @property {(what: string, holds: boolean, seen?: unknown) => void} check
 * @property {(page: Page, what: string) => Promise<void>} checkAccess
 * @property {() => Promise<{ readonly page: Page, readonly problems: readonly string[] }>} open opens a new page
 * @property {string} address
 */

/** @param {Tools} tools */
export async function readHazardTable({ check, checkAccess, open, address }) {
  const { page, problems } = await open();
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto(address);
  const rows = page.locator(".hazards tbody tr");
  await rows.first().waitFor();
  const shown = await rows.count();
  await readFinalStory({ check, page });
  await page.locator(".comparison-other").press("Enter");
  await page.waitForSelector(".full-table");
  check("the keyboard opens the full table", (await rows.count()) > shown, shown);
  check("one card is marked as the default", await page.locator(".pick-default").isVisible());
  const letters = (await page.locator(".hazards thead .hazards-address").allTextContents()).join("");
  check("lag stands beside the two other columns of reads", letters === "ABFCDE", letters);
  await checkAccess(page, "the full table");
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
    const { harm, severity } = cell;
    // The run of a cell without added harm is not safe: its replicas lag.
    const isSafe = harm === undefined && severity !== "unchanged";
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
    if (!isSafe) check("its story has the cell's mark", mark === severity && state === severity, link);
    const isGreen = await page.isVisible('.run-head [data-severity="none"]');
    check(`its run is called safe only if the cell is`, isGreen === isSafe, link);
    if (!seen.has(state)) await checkAccess(page, `the story of a cell "${kind}"`);
    seen.add(state);
    await page.click('.page-nav a[href^="#comparison"]');
    await page.waitForSelector(".hazards");
  }
  await page.click('[data-address="D11"]');
  const summed = await page.locator(".run-summary .data-sentence").first().getAttribute("data-harm");
  check("a summary begins with its cell's harm, although another broke a promise", summed === "offline", summed);
  await page.click('.page-nav a[href^="#comparison"]');
  await page.waitForSelector(".hazards");
  check("the full table is still open after a story", (await rows.count()) > shown);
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
