/**
 * Measures how long the timeline takes from an input to the frame that shows its effect, in a run of Raft with more
 * than 100,000 events: `node bench/ui/timeline.js`. It exits with 1 if selecting or scrolling misses the target.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium } from "../../tooling/programs/chromium.js";

const MIN_EVENTS = 100_000;
const TARGET_MS = 100;
const REPEATS = 12;

const SCENARIO = `import { MILLISECOND, reader, SECOND, writer } from "faultline/scenarios";
const pace = { keys: 40, steps: 1700, pause: [0, 8 * MILLISECOND] };
export default {
  expectations: ["raft:read-index"],
  plan: (random) => ({
    faults: [{ fault: "power-loss", on: "primary", at: 2 * SECOND, lasts: SECOND }],
    clients: [
      writer("writer", random("writer"), { ...pace, bytes: [50, 100], deleteOneIn: 0 }),
      reader("reader", random("reader"), pace),
    ],
  }),
};`;

/** Each input is code for the page, in which `list` is the list of rows, and `share` a number between 0 and 1. */
const INPUTS = {
  "scroll far": `list.scrollTop = share * (list.scrollHeight - list.clientHeight)`,
  "scroll a little": `list.scrollTop += share < 0.5 ? 120 : -120`,
  "click a row": `const rows = list.querySelectorAll(".row-event"); rows[Math.floor(share * rows.length)].click()`,
  "next row": `list.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown" }))`,
  "click the overview": `const overview = document.querySelector(".overview [role=slider]");
    const { left, width } = overview.getBoundingClientRect();
    overview.dispatchEvent(new PointerEvent("pointerdown", { buttons: 1, clientX: left + share * width }))`,
  "go to a cause": `list.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft" }))`,
};

/** @param {string} folder */
function writePage(folder) {
  const html = join(folder, "report.html");
  writeFileSync(join(folder, "long.mjs"), SCENARIO);
  const command = join(import.meta.dirname, "../../cli/faultline.js");
  const options = ["--seeds", "1", "--workers", "1", "--reporter", `html=${html}`];
  execFileSync(process.execPath, [command, "run", "./long.mjs", ...options], { cwd: folder });
  return pathToFileURL(html).href;
}

/**
 * Returns a function that gives the page an input, and measures the milliseconds until the next frame is painted.
 *
 * @param {import("playwright-core").Page} page
 */
async function createTimer(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const used = async () =>
    (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration")?.value ?? NaN;
  return async (/** @type {string} */ input, share = 0) => {
    const before = await used();
    const clock = await page.evaluate(`new Promise((resolve) => {
      const list = document.querySelector(".row-scroller");
      const share = ${share};
      const begun = performance.now();
      ${input};
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - begun)));
    })`);
    return { clock: Number(clock), thread: 1000 * ((await used()) - before) };
  };
}

/**
 * @param {string} what
 * @param {readonly { clock: number, thread: number }[]} samples
 */
function print(what, samples) {
  const summarise = (/** @type {"clock" | "thread"} */ kind) => {
    const times = samples.map((sample) => Math.round(sample[kind])).sort((one, other) => one - other);
    return times.length === 1 ? `${times[0]} ms` : `median ${times[times.length >> 1]} ms, slowest ${times.at(-1)} ms`;
  };
  process.stdout.write(`${what.padEnd(30)} ${summarise("clock")} (main thread: ${summarise("thread")})\n`);
}

/**
 * @param {import("playwright-core").Page} page shows the story of the run
 * @returns {Promise<number>} the slowest answer to selecting or scrolling, in milliseconds
 */
async function measureTimeline(page) {
  const time = await createTimer(page);
  const open = `document.querySelector(".run-tabs a:last-child").click(); dispatchEvent(new Event("hashchange"))`;
  print("open the timeline", [await time(open)]);
  const levels = await page.locator(".timeline-levels label").allTextContents();
  process.stdout.write(`${levels.join(", ")}\n`);
  if (!(Number(levels.at(-1)?.replaceAll(/\D/g, "")) >= MIN_EVENTS)) throw new Error("the run has too few events");
  let slowest = 0;
  for (const level of ["all", "distinct", "related"]) {
    const choose = `document.querySelector(".timeline-levels [value=${level}]").click()`;
    const follow = `document.querySelector(".state h3 button").click()`;
    print(level === "related" ? "follow a node" : `choose ${level}`, [
      await time(level === "related" ? follow : choose),
    ]);
    for (const [name, input] of Object.entries(INPUTS)) {
      const samples = [];
      const views = new Set();
      for (let repeat = 1; repeat <= REPEATS; repeat++) {
        // Multiples of the golden ratio jump back and forth, and cover the run evenly.
        samples.push(await time(input, (repeat * 0.618) % 1));
        views.add(await page.evaluate(`document.querySelector(".timeline-panes").textContent`));
      }
      if (views.size === 1) throw new Error(`"${name}" changed nothing`);
      print(`  ${name}`, samples);
      slowest = Math.max(slowest, ...samples.map(({ clock }) => clock));
    }
  }
  return slowest;
}

const folder = mkdtempSync(join(tmpdir(), "faultline-timeline-"));
const browser = await launchChromium();
try {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: "en-GB" });
  page.setDefaultTimeout(600_000);
  await page.goto(`${writePage(folder)}#verdicts?entry=0`);
  await page.click(".result-open");
  await page.waitForSelector(".run-tabs");
  const slowest = await measureTimeline(page);
  process.stdout.write(`slowest selection or scroll: ${slowest.toFixed(0)} ms; target ${TARGET_MS} ms\n`);
  process.exitCode = slowest <= TARGET_MS ? 0 : 1;
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
