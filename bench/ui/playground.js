/**
 * Measures how long the playground takes from a click to the frame that shows its effect, in a new session and in a
 * long one:
 * `npm run bench:ui`.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { buildPage } from "../../tooling/build-page.js";
import { launchChromium } from "../../tooling/programs/chromium.js";

const DESIGNS = ["raft:read-index", "sharded:read-index"];
const ACTS = 18;
/** Nanoseconds between the acts of the long session. */
const APART = 1_350_000_007;
const ROUND = ["write.x", "off.node-2", "read.x.node-3", "on.node-2", "isolate.node-1", "write.y", "repair", "read.y"];
/** Nine minutes with the client in the background, and 400 acts. */
const LONG = [
  "1.busy",
  ...Array.from({ length: 400 }, (_, act) => `${(act + 1) * APART}.${ROUND[act % ROUND.length]}`),
];

/**
 * Clicks, and resolves with the milliseconds until the first painted frame in which the playground is no longer busy.
 */
const TIME_CLICK = `(selector) => new Promise((resolve) => {
  const stage = document.querySelector(".live-stage");
  const begun = performance.now();
  document.querySelector(selector).click();
  const look = () => {
    if (stage.getAttribute("aria-busy") === "true") requestAnimationFrame(look);
    else setTimeout(() => resolve(performance.now() - begun));
  };
  requestAnimationFrame(look);
})`;
/** The buttons to click: write, read from a node, switch its power off and on, and isolate and reconnect it. */
const BUTTONS = [
  ".live-write",
  ...[1, 2, 2, 3, 3].map((row) => `.live-switches tbody tr:nth-child(${row}) td:last-child button`),
];

/**
 * @param {import("playwright-core").Browser} browser
 * @param {string} address of the page
 */
export async function measurePlayground(browser, address) {
  for (const design of DESIGNS) {
    for (const [when, did] of [
      ["new", ""],
      ["after 9 min", `&did=${LONG.join("_")}`],
    ]) {
      const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
      await page.goto(`${address}#playground?design=${design}&nodes=5${did}`);
      await page.waitForSelector('.live-stage[aria-busy="false"] figure', { timeout: 600_000 });
      // Without a pause, the frames that play meanwhile would count as the work of an act.
      await page.evaluate(`document.querySelector(".live-pause").click()`);
      const session = await page.context().newCDPSession(page);
      await session.send("Performance.enable", { timeDomain: "threadTicks" });
      const used = async () =>
        (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration")?.value ??
        NaN;
      /** @param {string} selector */
      const click = async (selector) => {
        const before = await used();
        const clock = Number(await page.evaluate(`(${TIME_CLICK})(${JSON.stringify(selector)})`));
        return { clock, "main thread": 1000 * ((await used()) - before) };
      };
      const acts = [];
      for (let act = 0; act < ACTS; act++) {
        await click(".live-skip");
        acts.push(await click(BUTTONS[act % BUTTONS.length] ?? ""));
      }
      const undo = await click(".live-undo");
      for (const kind of /** @type {const} */ (["clock", "main thread"])) {
        const times = acts.map((act) => act[kind]).sort((one, other) => one - other);
        const [median, slowest, back] = [times[ACTS / 2], times.at(-1), undo[kind]].map((time) => time?.toFixed(0));
        const figures = `an act ${median} ms (slowest of ${ACTS}: ${slowest}; target 100), undo ${back} ms`;
        process.stdout.write(`playground, ${design}, ${when}, ${kind}: ${figures}\n`);
      }
      await page.close();
    }
  }
}

if (pathToFileURL(process.argv[1] ?? "").href === import.meta.url) {
  await buildPage();
  const browser = await launchChromium();
  const address = pathToFileURL(join(import.meta.dirname, "../../dist/page/report.html")).href;
  await measurePlayground(browser, address).finally(() => browser.close());
}
