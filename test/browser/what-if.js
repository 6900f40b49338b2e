/** Changes a design in the full table, and compares the new row with the one that the terminal's command gives. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** @typedef {import("playwright-core").Page} Page */

/**
 * @typedef {object} MoreTools
 * @property {(words: readonly string[], allowed: readonly number[]) => Promise<string>} faultline
 * @property {(id: string, params?: object) => string} say
 */

const BASE = "shared-disk:careful";
const VARIANT = `${BASE}+no-leases+no-retry`;

/**
 * @param {import("./hazard-table.js").Tools & MoreTools} tools
 * @param {string} folder for the report of the terminal
 */
export async function askWhatIf({ check, checkAccess, faultline, say, open, address }, folder) {
  const { page, problems } = await open();
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto(`${address}#comparison?modes=all`);
  const opener = page.locator(`[data-topology="${BASE}"] .what-if-open`);
  const alert = page.locator('.what-if-form [role="alert"]');
  await opener.press("Enter");
  await page.locator(".what-if-form :focus").press("Enter");
  await alert.getByText(say("what-if-unchanged")).waitFor();
  const timer = page.locator('.what-if-fields input[value$="s"]').first();
  await timer.fill("soon");
  await timer.press("Enter");
  await alert.getByText("=soon").waitFor();
  check("a bad value adds no row", (await page.locator("tr[data-base]").count()) === 0, page.url());
  await page.getByRole("button", { name: say("what-if-reset") }).click();

  for (const name of ["leases", "retry"]) await page.getByLabel(name, { exact: true }).press("Space");
  await page.keyboard.press("Enter");
  await page.waitForSelector(".hazard-cell.is-pending");
  const cells = await readRow(page);
  const differing = cells.filter(({ differs }) => differs === "true").map(({ harm }) => harm);
  check("without leases and retries, reads fail, and that is marked", differing.includes("failed-reads"), cells);
  check("the cells that equal those of the base are not marked", differing.length < cells.length, cells);
  await checkAccess(page, "the table with a form and a simulated row");
  const command = (await page.textContent(".what-if-actions code")) ?? "";
  await page.keyboard.press("Escape");
  await opener.and(page.locator(':focus[aria-expanded="false"]')).waitFor();

  const link = page.url();
  await page.click(`[data-topology="${VARIANT}"] [data-harm="failed-reads"]`);
  await page.waitForSelector('.story[data-harm="failed-reads"]');
  await page.goBack();
  await page.waitForSelector("tr[data-base]");
  check("the row is still complete after its story", (await page.locator(".is-pending").count()) === 0);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.reload();
  check("a reload simulates the same row", JSON.stringify(await readRow(page)) === JSON.stringify(cells), link);
  await opener.click();
  await page.waitForSelector(".what-if-form");
  const width = await page.evaluate("document.documentElement.scrollWidth");
  check("the row and the form are no wider than 390 px", Number(width) <= 390, width);
  await page.click(".what-if-remove");
  await page.waitForSelector("tr[data-base]", { state: "detached" });

  const mistakes = [`${BASE}+no-leaves`, "paxos+fast", "./mine.mjs+lease=5s", "raft+reads=never"];
  await page.goto(`${address}#comparison?what-if=${[...mistakes, VARIANT].join(";")}`);
  await readRow(page);
  const lines = await page.locator(".what-if-mistake").allTextContents();
  const areNamed = ["leaves", "paxos", "./mine.mjs", "never"].every((word, at) => lines[at]?.includes(word));
  check("each bad variant of a typed address gets a line, and the good one its row", areNamed, lines);

  // The variant has the promises of its base, and may break them.
  await faultline([...command.split(" faultline ")[1].split(" "), "--out", folder], [0, 1]);
  await page.goto(pathToFileURL(join(folder, "report.html")).href + new URL(link).hash);
  const reported = await readRow(page);
  check("a row of the report is not simulated again", (await page.locator(".what-if-row").count()) === 0);
  check("the terminal's command gives the same cells", JSON.stringify(reported) === JSON.stringify(cells), reported);
  await drawCurve(page, { check, checkAccess, say, address });
  check("none of this caused errors or requests", problems.length === 0, problems);
  await page.close();
}

/**
 * Waits until the variant's row is complete, directly below its base, and returns its cells.
 *
 * @param {Page} page
 */
async function readRow(page) {
  const row = page.locator(`[data-topology="${BASE}"] + [data-topology="${VARIANT}"]:not(:has(.is-pending))`);
  await row.waitFor();
  return row.locator("td > .hazard-cell").evaluateAll((all) =>
    all.map((cell) => ({
      harm: cell.dataset.harm,
      differs: cell.dataset.differs,
      text: cell.textContent,
      link: cell.getAttribute("href"),
    })),
  );
}

/**
 * @param {Page} page
 * @param {Pick<import("./hazard-table.js").Tools & MoreTools, "check" | "checkAccess" | "say" | "address">} tools
 */
async function drawCurve(page, { check, checkAccess, say, address }) {
  await page.goto(`${address}#comparison?modes=all`);
  await page.click('[data-topology="raft:read-index"] .what-if-open');
  await page.selectOption('[name="curve-name"]', "electionTicks");
  await page.fill('[name="curve-from"]', "20");
  await page.fill('[name="curve-to"]', "200");
  await page.getByRole("button", { name: say("curve-draw") }).click();
  const points = page.locator('[data-curve="outage"] a');
  await points.nth(4).waitFor();
  const heights = await points.evaluateAll((all) => all.map((point) => point.getBoundingClientRect().top));
  check("the outage rises with the election timeout", Number(heights[4]) < Number(heights[0]), heights);
  await checkAccess(page, "the curves of a setting");
  await points.first().press("Enter");
  await page.waitForSelector(".story");
}
