/** Runs each form of command that a page offers. A replay must give the run and the story that the page shows. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readRun, runLine, unfold, visit, waitForFrames } from "./visit.js";

/** @typedef {import("./run.js").Tools} Tools */

const PROGRAM = "npx --no-install faultline";
/** The exit codes of a command that has run: as expected, violated, and undecided. */
const RESULTS = [0, 1, 2];

/** These commands would take minutes without a further option. */
const LIMITS = { hunt: "--runs 2 --tries 0", "compare --measure": "--seeds 1", "compare --system": "--quick" };

/** Each node keeps its own values, and only in memory. */
const DESIGN = `export default {
  promises: ["linearizable", "durable"],
  operations: ["read", "write"],
  async serve() {
    const values = new Map();
    return async ({ op, key, value }) => {
      if (op === "read") return { ok: true, value: values.get(key) ?? null };
      values.set(key, value);
      return { ok: true };
    };
  },
};`;

/** @param {Tools} tools */
export async function runCommands(tools) {
  await tools.page.goto(tools.address);
  await replayLinkedRuns(tools);
  await replayShrunkRun(tools);
  await runShownCommands(tools);
  await runCommandsOfOwnDesign(tools);
}

/** @param {Tools} tools */
async function replayLinkedRuns(tools) {
  const { page } = tools;
  for (const [screen, selector] of /** @type {const} */ ([
    ["#comparison", '.hazard-cell[data-harm="lost-writes"]'],
    ["#comparison?version=repaired", '.hazard-cell[data-severity="none"]'],
    ["#document", ".document-placements tr:last-child .hazard-cell"],
    ["#document?claim=SD-17", ".asked .claim-proof a"],
    ["#needs?rto=1s", '[data-need="writesBackWithin"] a'],
  ])) {
    await visit(page, screen);
    await visit(page, String(await page.locator(selector).first().getAttribute("href")));
    await replayOpenRun(tools, `${screen} ${selector}`);
  }
}

/** @param {Tools} tools */
async function replayShrunkRun(tools) {
  const { same, page } = tools;
  await visit(page, "#m1/0/failover/shared-disk:as-written/549/story");
  const first = await readRun(page);
  await visit(page, String(await page.locator(".run-others a").first().getAttribute("href")));
  const second = await readRun(page);
  same("a run has a second finding", second.topic !== first.topic, true);
  await replayOpenRun(tools, "a second finding");
  await page.getByRole("button", { name: "Shrink" }).click();
  // Any smaller plan will do, so this stops the search, unless it has ended already.
  const progress = page.locator('.run-shrinking progress[value]:not([value="0"])');
  await progress.or(page.locator(".run-seed", { hasNotText: "549" })).waitFor();
  await page.evaluate(`document.querySelector(".run-shrinking button")?.click()`);
  await page.waitForURL(/#run\//);
  await waitForFrames(page);
  same("shrinking keeps the open finding", (await readRun(page)).topic, second.topic);
  await replayOpenRun(tools, "a shrunk run");
}

/**
 * Copies the command of the open run and saves its file, and compares the replays of both with the page.
 *
 * @param {Tools} tools
 * @param {string} what
 */
async function replayOpenRun({ same, page, folder }, what) {
  const { fingerprint, title } = await readRun(page);
  await unfold(page);
  await page.getByRole("button", { name: "Copy command" }).click();
  await page.waitForSelector(".copied:not(:empty)");
  const line = String(await page.evaluate("navigator.clipboard.readText()"));
  const [file] = await Promise.all([page.waitForEvent("download"), page.click(".run-save")]);
  await file.saveAs(join(folder, file.suggestedFilename()));
  for (const each of [line, String(await page.textContent(".run-saved"))]) {
    const replay = await replayLine(each, folder);
    const hasTitle = title.toLowerCase().endsWith(replay?.story?.title.toLowerCase());
    same(`${what}: ${each.slice(0, 160)}`, [replay?.fingerprint, hasTitle], [fingerprint, true]);
  }
}

/**
 * Returns undefined if the command is refused.
 *
 * @param {string} line
 * @param {string} folder
 */
async function replayLine(line, folder) {
  const { status, stdout } = await runLine(`${line} --json`, folder);
  return RESULTS.includes(Number(status)) ? JSON.parse(stdout) : undefined;
}

/** Runs the commands that the open screen shows, in their order. @param {Tools} tools */
async function runCommandsOfScreen({ same, page, folder }) {
  await unfold(page);
  const texts = await page.locator("main :is(code, pre.command)").allTextContents();
  const lines = texts.flatMap((text) => text.split("\n")).filter((line) => line.startsWith("npx "));
  same(`${page.url()} offers a command`, lines.length > 0, true);
  for (const line of new Set(lines)) {
    const [, limit = ""] = Object.entries(LIMITS).find(([words]) => line.startsWith(`${PROGRAM} ${words} `)) ?? [];
    same(`${line} downloads nothing`, line.startsWith(`${PROGRAM} `), true);
    const { status } = await runLine(`${line} ${limit}`, folder);
    same(`${line} runs`, RESULTS.includes(Number(status)) || status, true);
  }
}

/** The commands for variants and for sites are in what-if.js and sites.js. @param {Tools} tools */
async function runShownCommands(tools) {
  for (const screen of ["#comparison?modes=all", "#figures?mark=writes-back+single"]) {
    await visit(tools.page, screen);
    await runCommandsOfScreen(tools);
  }
}

/** @param {Tools} tools */
async function runCommandsOfOwnDesign(tools) {
  const { same, page, folder } = tools;
  writeFileSync(join(folder, "my design.mjs"), DESIGN);
  const options = "--design './my design.mjs' --seeds 1 --workers 1 --reporter list --reporter html=own.html";
  const { status, stdout } = await runLine(`npx faultline run primary-crash ${options}`, folder);
  if (status !== 1) throw new Error(`the user's design did not fail:\n${stdout}`);
  await page.goto(pathToFileURL(join(folder, "own.html")).href);
  await page.waitForSelector(".result-open");
  await runCommandsOfScreen(tools);
  await page.click(".result-open");
  const shrunk = await readRun(page);
  same("the report of a user's design opens a shrunk run", page.url().includes("#run/"), true);
  await replayOpenRun(tools, "the shrunk run of a user's design");
  const last = stdout.match(/npx (--no-install )?faultline replay .*/g)?.at(-1) ?? "";
  same(`beneath the shrunk story: ${last}`, (await replayLine(last, folder))?.fingerprint, shrunk.fingerprint);

  await runLine("npx faultline hunt './my design.mjs' --seed 1 --workers 1 --tries 20", folder);
  await page.goto(pathToFileURL(join(folder, "out/hunt.html")).href);
  await page.waitForSelector(".hunt-run");
  const offered = await page.locator(".result-command code").allTextContents();
  const others = offered.filter((line) => !line.startsWith(`${PROGRAM} `));
  same("a hunt offers only commands to copy", others, []);
  const replay = await replayLine((await page.textContent(".hunt-run .result-command code")) ?? "", folder);
  // One of these commands shrinks the case further, so they must follow its replay.
  await runCommandsOfScreen(tools);
  await page.getByRole("link", { name: "Animation", exact: true }).click();
  same("the command of a hunt's finding", replay?.fingerprint, (await readRun(page)).fingerprint);
}
