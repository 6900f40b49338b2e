/** Describes sites in "Your needs", confirms the answer by simulation, and compares the saved file's answer in the terminal. */
import { join } from "node:path";

/** @typedef {import("playwright-core").Page} Page */

/**
 * @param {import("./hazard-table.js").Tools & import("./what-if.js").MoreTools} tools
 * @param {string} folder for the system file
 */
export async function describeSites({ check, checkAccess, faultline, say, open, address }, folder) {
  const { page, problems } = await open();
  const button = (/** @type {string} */ id, params = {}) => page.getByRole("button", { name: say(id, params) });
  const field = (/** @type {string} */ name) => page.locator(`input[name="${name}"]`);
  const type = async (/** @type {string} */ name, /** @type {string} */ text) => {
    await field(name).fill(text);
    await page.keyboard.press("Enter");
  };
  await page.goto(`${address}#needs?load=200`);
  await button("needs-name-sites").click();
  await page.waitForSelector('.sites-source[data-severity="mild"]');

  await button("site-form-remove", { site: "west" }).click();
  await type("sites.central", "<b>spare");
  await type("sites.east.machines", "two");
  await page.waitForSelector('input[name="sites.east.machines"][aria-invalid="true"]');
  check("an invalid site has no answer", (await page.locator(".decision-answer").count()) === 0);
  await type("sites.east.machines", "2");
  await field("sites.east.to.<b>spare").fill("2");
  await page.waitForURL(/trip1-2=2ms/);
  await page.getByRole("heading", { name: say("choice-none") }).waitFor();
  await page.locator(".site").first().press("Enter");
  await page.waitForSelector(".sites-figure dl");
  const loss = await page.locator(".sites-figure dd").allTextContents();
  const rows = await readRows(page);
  check(
    "a site shows its own loss",
    rows.some((row) => row.join() === ["east", ...loss].join()),
    loss,
  );
  await checkAccess(page, "two sites, one of them lost");

  const file = join(folder, "my-system.json5");
  const [download] = await Promise.all([page.waitForEvent("download"), button("needs-save-file").click()]);
  await download.saveAs(file);
  const terminal = await faultline(["compare", "--system", file, "--quick"], [0]);
  // The terminal wraps its cells, so compare only their numbers.
  const tables = terminal.slice(terminal.indexOf(`  ${say("sites-head-clients")}`), terminal.indexOf("--verbose"));
  const isAlike = terminal.includes(say("choice-none")) && numbersIn(tables) === numbersIn(rows.join());
  check("the terminal answers the saved file alike", isAlike, terminal);

  await page.setViewportSize({ width: 390, height: 844 });
  await page.reload();
  check("a reload keeps the sites", JSON.stringify(await readRows(page)) === JSON.stringify(rows), page.url());
  const width = await page.evaluate("document.documentElement.scrollWidth");
  check("the sites and their answer are no wider than 390 px", Number(width) <= 390, width);
  await button("site-form-apply").click();
  await field("sites.site-3").waitFor();
  check("the proposed change lets a design fit", (await page.locator(".candidate:first-child .bad").count()) === 0);

  await button("site-form-confirm").click();
  await page.waitForSelector("progress");
  await type("write", "1s");
  await page.waitForSelector("progress", { state: "detached" });
  check("an edit ends the simulation", await button("site-form-confirm").isEnabled());
  await button("site-form-confirm").click();
  await page.waitForSelector(".sites-confirm:disabled");
  const badge = await page.locator(".sites-source").textContent();
  check(
    "an answer whose throughput is still estimated is only partly simulated",
    badge === say("site-form-source-both"),
    badge,
  );
  const simulated = await readRows(page);
  const losses = simulated.slice(-3);
  check(
    "the simulation replaces the estimates",
    losses.every((row) => row.at(-1) === say("sites-by-simulation")),
    simulated,
  );
  await type("write", "2s");
  await page.waitForURL(/write=2s/);
  check("another need keeps the runs", JSON.stringify(await readRows(page)) === JSON.stringify(simulated));
  check("the sites caused no errors or requests", problems.length === 0, problems);
  await page.close();
}

/** Returns the cells of both tables of the answer. @param {Page} page */
async function readRows(page) {
  await page.waitForSelector(".sites-tables");
  const rows = await page.locator(".sites-tables tbody tr").all();
  return Promise.all(rows.map((row) => row.locator("th, td").allTextContents()));
}

/** @param {string} text */
function numbersIn(text) {
  return text.match(/\d+(\.\d+)?/g)?.join(" ");
}
