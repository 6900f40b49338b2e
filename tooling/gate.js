/**
 * Runs the jobs of `.ci/run`, side by side. With `--list`, it only prints their names as JSON, from which GitHub's workflow
 * makes its matrix. With `--needs`, it only prints what `.ci/run` must install for them.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { parseArgs, stripVTControlCharacters } from "node:util";
import { findAffectedJobs, listChanges } from "./gate-changes.js";
import { FIRST_TIER, SECOND_TIER } from "./gate-jobs.js";
import { fastestNode, otherNodes } from "./programs/other-nodes.js";

/** @typedef {import("./gate-jobs.js").Job} Job */

const root = join(import.meta.dirname, "..");

/** Holds the output of each job. */
const LOGS = "out/gate";

/** Returns the numbers of the processors that Linux lets this process use. It lists them as "0-3,8". */
function listProcessors() {
  const [, ranges = ""] = /^Cpus_allowed_list:\s+(\S+)/m.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
  return ranges.split(",").flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
  });
}

/**
 * Runs a job, and saves its output. Only that of a failed job is also printed.
 *
 * @param {Job} job
 * @param {readonly number[]} processors
 * @param {string} fastest the folder with the fastest version of Node
 * @returns {Promise<{ readonly passed: boolean, readonly summary: string }>}
 */
async function runJob({ name, commands, checksPlatform = false }, processors, fastest) {
  const folders = [join(root, "node_modules/.bin"), ...(checksPlatform ? [] : [fastest]), process.env["PATH"]];
  const script = `exec 2>&1; time { ${commands.join(" && ")}; }`;
  const child = spawn("taskset", ["--cpu-list", processors.join(), "bash", "-c", script], {
    cwd: root,
    env: { ...process.env, PATH: folders.join(delimiter), TIMEFORMAT: "%0R s, with %0U + %0S s of CPU time" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  process.stdout.write(`== ${name} has started\n`);
  let printed = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (printed += text));
  const [status] = await once(child, "close");
  const summary = `${status === 0 ? "✔" : "✘"} ${name}: ${printed.trimEnd().split("\n").at(-1)}`;
  mkdirSync(join(root, LOGS), { recursive: true });
  writeFileSync(join(root, LOGS, `${name}.log`), printed);
  // Of a job that has passed, only Vitest's count of the tests is of interest.
  const counts = stripVTControlCharacters(printed).match(/^ +Tests .*\n/gm) ?? [];
  process.stdout.write(status === 0 ? counts.join("") : `\n== .ci/run ${name}\n${printed}`);
  process.stdout.write(`== ${summary}\n`);
  return { passed: status === 0, summary };
}

/**
 * Runs jobs side by side, and returns the outcome of each.
 *
 * @param {readonly Job[]} chosen
 */
async function runJobs(chosen) {
  // Two jobs must not install the same version at the same time.
  if (chosen.some(({ needs }) => needs?.includes("nodes"))) otherNodes();
  const fastest = dirname(fastestNode());
  const computing = chosen.filter(({ waits }) => waits !== true);
  const all = listProcessors();
  // Commands start a thread for each processor that they may use, and V8 compiles the simulator anew in each thread.
  // Two jobs that both used all processors would do that work twice as often as two that have half of them each.
  const shares = Math.min(2, all.length, computing.length);
  const queue = computing.values();
  const lanes = [
    ...Array.from({ length: shares }, (_, share) => ({
      jobs: queue,
      processors: all.filter((_, at) => at % shares === share),
    })),
    { jobs: chosen.filter(({ waits }) => waits === true), processors: all },
  ];
  /** @type {Awaited<ReturnType<typeof runJob>>[]} */
  const outcomes = [];
  await Promise.all(
    lanes.map(async ({ jobs, processors }) => {
      for (const job of jobs) {
        // No job follows the last one, so the other lane would leave its processors idle.
        outcomes.push(await runJob(job, job === computing.at(-1) ? all : processors, fastest));
      }
    }),
  );
  return outcomes;
}

/**
 * @param {string} message
 * @returns {never}
 */
function refuse(message) {
  console.error(message);
  process.exit(2);
}

const USAGE = "give --full, --changed REV, or the names of jobs";

function readArguments() {
  const flag = /** @type {const} */ ({ type: "boolean" });
  try {
    return parseArgs({
      options: { full: flag, changed: { type: "string" }, list: flag, needs: flag },
      allowPositionals: true,
    });
  } catch {
    return refuse(`an option is unknown or has no value; ${USAGE}`);
  }
}

/**
 * Returns the jobs to run, in stages with their titles.
 *
 * @param {ReturnType<typeof readArguments>} given
 * @returns {[string, readonly Job[]][]}
 */
function chooseStages({ values: { full = false, changed }, positionals: names }) {
  if ([full, changed !== undefined, names.length > 0].filter(Boolean).length > 1)
    refuse(`${USAGE}, but only one of these`);
  if (names.length > 0) {
    const known = [...FIRST_TIER, ...SECOND_TIER];
    const unknown = names.find((name) => known.every((job) => job.name !== name));
    if (unknown !== undefined)
      refuse(`there is no job ${unknown}; ${USAGE}: ${known.map(({ name }) => name).join(", ")}`);
    return [["The named jobs", known.filter(({ name }) => names.includes(name))]];
  }
  const files = changed === undefined ? [] : listChanges(changed, root);
  if (files === undefined)
    refuse(`Git knows no commit '${changed}'; give --changed a branch, a tag or a hash, such as main`);
  const added = full ? SECOND_TIER : findAffectedJobs(files);
  return [
    ["The first tier", FIRST_TIER.filter(({ name }) => added.every(({ replaces }) => replaces !== name))],
    ["The second tier", added],
  ];
}

const given = readArguments();
const stages = chooseStages(given).filter(([, jobs]) => jobs.length > 0);
const chosen = stages.flatMap(([, jobs]) => jobs);

if (given.values.list === true) {
  console.log(JSON.stringify(chosen.map(({ name }) => name)));
} else if (given.values.needs === true) {
  console.log([...new Set(chosen.flatMap(({ needs = [] }) => needs))].join(" "));
} else {
  const lines = [];
  let failed = 0;
  for (const [title, jobs] of stages) {
    const start = performance.now();
    const outcomes = await runJobs(jobs);
    failed += outcomes.filter(({ passed }) => !passed).length;
    lines.push(
      ...outcomes.map(({ summary }) => summary),
      `${title} took ${((performance.now() - start) / 1000).toFixed(0)} s.`,
    );
  }
  console.log(`\n${lines.join("\n")}\nThe output of each job is in ${LOGS}/.`);
  console.log(`Jobs: ${chosen.length - failed} passed, ${failed} failed`);
  if (failed > 0) process.exitCode = 1;
}
