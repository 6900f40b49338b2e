/** Compares the answer of the form with that of the terminal, for each standard system. */
import { runLine, visit, waitForFrames } from "./visit.js";

/** @param {import("./run.js").Tools} tools */
export async function compareAnswers({ same, page, address, folder }) {
  await page.goto(`${address}#figures`);
  await page.waitForSelector(".charts-head select");
  const systems = await page.locator(".charts-head option").evaluateAll((all) => all.map(({ value }) => String(value)));
  same("there are several standard systems", systems.length > 3, true);
  const listRows = (/** @type {string} */ selector) =>
    page.locator(selector).evaluateAll((all) => all.map((row) => String(row.dataset.topology)));
  // Only the designs that fit are ranked.
  const readAnswer = async () => [
    await listRows(".candidate:not(:has(.bad, [colspan]))"),
    (await listRows(".candidate:has(.bad)")).sort(),
  ];
  for (const [place, system] of systems.entries()) {
    const { stdout } = await runLine(`npx faultline compare --system ${system} --json`, folder);
    /** @type {Record<"fitting" | "others", { design: string }[]>} */
    const { fitting, others } = JSON.parse(stdout);
    const answer = [fitting.map(({ design }) => design), others.map(({ design }) => design).sort()];
    await visit(page, `#needs?system=${system}`);
    same(`the answer for ${system}`, await readAnswer(), answer);

    const former = systems.at(place - 1);
    await visit(page, `#needs?system=${former}`);
    await page.selectOption('select[name="system"]', system);
    await waitForFrames(page);
    same(`the answer for ${system}, after ${former}`, await readAnswer(), answer);

    await page.click('.page-nav a[href^="#figures"]');
    await page.waitForSelector(".charts-head");
    same(`the tab of the charts keeps ${system}`, await page.inputValue(".charts-head select"), system);
  }
}
