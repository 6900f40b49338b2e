/** What the parts of this test do with a page and with a terminal. */
import { join } from "node:path";
import { run } from "../../support/run.js";

/** @typedef {import("playwright-core").Page} Page */

/** The page draws before the first frame after a change, and runs its effects before the second. */
const FRAMES = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))";

/** @param {Page} page */
export async function waitForFrames(page) {
  await page.evaluate(FRAMES);
}

/**
 * Opens an address like a link does, without loading the page again, and waits until its screen is drawn.
 *
 * @param {Page} page
 * @param {string} fragment
 */
export async function visit(page, fragment) {
  await page.waitForSelector(".page-nav");
  await page.evaluate(`new Promise((done) => {
    const former = location.href;
    addEventListener("hashchange", done, { once: true });
    location.hash = ${JSON.stringify(fragment)};
    if (location.href === former) done();
  }).then(() => ${FRAMES})`);
}

/** Opens all folds, also those inside others. @param {Page} page */
export async function unfold(page) {
  const closed = page.locator("main details:not([open])");
  while ((await closed.count()) > 0) {
    await closed.evaluateAll((all) => all.map((fold) => (fold.open = true)));
    await page.waitForSelector(".fold[open] > summary:only-child", { state: "detached" });
  }
}

/** Waits for the open run, and returns what its head and its story say. @param {Page} page */
export async function readRun(page) {
  await page.waitForSelector(".run-tabs, .run-progress .bad, .run-not-recorded");
  return page.locator("main").evaluate((main) => ({
    design: main.querySelector(".run-name b")?.title,
    topic: main.querySelector(".run-head")?.dataset.topic,
    harm: main.querySelector(".story")?.dataset.harm,
    fingerprint: main.querySelector(".run-facts .mono")?.textContent,
    title: main.querySelector("h1")?.textContent.trim(),
    steps: main.querySelectorAll(".story-steps li").length,
    claims: [...main.querySelectorAll(".run-note a")].map(({ hash }) => hash.split("=")[1]),
  }));
}

/**
 * Gives a command line to a shell, in which `npx faultline` is this checkout.
 *
 * @param {string} line
 * @param {string} folder
 */
export function runLine(line, folder) {
  const program = { NODE: process.execPath, PROGRAM: join(import.meta.dirname, "../../../cli/faultline.js") };
  return run(
    ["sh", "-c", line.replace(/^npx (--no-install )?faultline /, 'exec "$NODE" "$PROGRAM" ')],
    folder,
    program,
  );
}
