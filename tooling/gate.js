/** Runs the jobs of `.ci/run`, side by side. Arguments choose jobs by name. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fastestNode } from "../test/support/other-nodes.js";

const root = join(import.meta.dirname, "..");

/** The unit tests of code that uses Node's own modules. They run under the oldest supported version. */
const PLATFORM_TESTS = ["test/host/", "test/library/", "test/cli/", "test/tooling/"];

/** Where `faultline start` writes the report that several checks read. */
const START = "out/renew/start";

/** Holds the output of each job. */
const LOGS = "out/gate";

/** One careful mode of each design. Suite nightly sweeps all of them. */
const SWEPT = ["shared-disk:careful", "wal-stream:semi", "raft:read-index", "sharded:read-index"];

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {readonly string[]} commands lines for bash, which run in this order until one fails
 * @property {boolean} [checksPlatform] whether it needs the version of Node that started the gate; the others use the fastest
 * @property {boolean} [waits] whether it often waits for a browser or for servers, and so would leave processors of its own idle
 */

/** The longest come first, so that the processors finish together. @type {readonly Job[]} */
const JOBS = [
  {
    name: "tests",
    commands: [`npm test -- --mode thorough ${PLATFORM_TESTS.map((folder) => `--exclude '${folder}**'`).join(" ")}`],
  },
  { name: "package", commands: ["node test/package/run.js"], checksPlatform: true },
  { name: "determinism", commands: ["npm run test:determinism"], checksPlatform: true },
  {
    name: "page",
    commands: ["npm run renew -- --check start pictures", `npm run test:browser -- ${START}`],
    waits: true,
  },
  {
    name: "platform-tests",
    commands: [
      `vitest run --mode thorough --reporter ./tooling/short-reporter.js ${PLATFORM_TESTS.join(" ")}`,
      "npm run test:node-versions",
    ],
    checksPlatform: true,
  },
  { name: "suite-ci", commands: ["faultline run --suite ci"] },
  { name: "sweep", commands: [`faultline run --suite sweep ${SWEPT.map((mode) => `--design ${mode}`).join(" ")}`] },
  { name: "figures", commands: ["npm run renew -- --check figures"] },
  { name: "claims", commands: ["npm run renew -- --check claims"] },
  {
    name: "many-seeds",
    // Suite ci has the seeds before these.
    commands: [
      "faultline run compaction-race stale-manifest --seed-base 5 --seeds 56 --reporter dot",
      "faultline run register --design single --design raft:read-index --design raft:lease --design raft:leader --seed-base 7 --seeds 194 --reporter dot",
    ],
  },
  { name: "real-systems", commands: ["npm run test:real-systems"], waits: true },
  { name: "crash", commands: ["faultline crash"] },
  { name: "deploy", commands: ["npm run test:deploy"], waits: true },
  { name: "cluster", commands: ["npm run test:cluster"], checksPlatform: true, waits: true },
];

const fastest = dirname(fastestNode());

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
 * @returns {Promise<{ readonly passed: boolean, readonly summary: string }>}
 */
async function runJob({ name, commands, checksPlatform = false }, processors) {
  const folders = [join(root, "node_modules/.bin"), ...(checksPlatform ? [] : [fastest]), process.env["PATH"]];
  const script = `exec 2>&1; time { ${commands.join(" && ")}; }`;
  const child = spawn("taskset", ["--cpu-list", processors.join(), "bash", "-c", script], {
    cwd: root,
    env: { ...process.env, PATH: folders.join(delimiter), TIMEFORMAT: "%0R s, with %0U + %0S s of processor time" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  process.stdout.write(`== ${name} has started\n`);
  let printed = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (printed += text));
  const [status] = await once(child, "close");
  const summary = `${status === 0 ? "✔" : "✘"} ${name}: ${printed.trimEnd().split("\n").at(-1)}`;
  mkdirSync(join(root, LOGS), { recursive: true });
  writeFileSync(join(root, LOGS, `${name}.log`), printed);
  if (status !== 0) process.stdout.write(`\n== ${name}: ${commands.join(" && ")}\n${printed}`);
  process.stdout.write(`== ${summary}\n`);
  return { passed: status === 0, summary };
}

const names = process.argv.slice(2);
const unknown = names.find((name) => JOBS.every((job) => job.name !== name));
if (unknown !== undefined) {
  process.stderr.write(`there is no job ${unknown}; there are ${JOBS.map(({ name }) => name).join(", ")}\n`);
  process.exit(2);
}

const chosen = JOBS.filter(({ name }) => names.length === 0 || names.includes(name));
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
/** @type {string[]} */
const summaries = [];
await Promise.all(
  lanes.map(async ({ jobs, processors }) => {
    for (const job of jobs) {
      const { passed, summary } = await runJob(job, processors);
      summaries.push(summary);
      if (!passed) process.exitCode = 1;
    }
  }),
);
process.stdout.write(`\n${summaries.join("\n")}\nThe output of each job is in ${LOGS}/.\n`);
