/** The jobs of the gate, in its two tiers. In each tier the longest come first, so that the processors finish together. */
import { ALL_GROUPS, describeTestJob, SHORT_OUTPUT, THOROUGH } from "./gate-tests.js";
import { BUNDLED_FOLDERS, PORTABLE_FOLDERS, SIMULATED_FOLDERS } from "./source-folders.js";

/** @typedef {"chromium" | "firefox" | "cc" | "compilers" | "servers" | "nodes" | "wine"} Need */

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {readonly string[]} commands lines for bash, which run in this order until one fails
 * @property {import("./gate-tests.js").Tests} [tests] the unit tests that these commands run
 * @property {readonly Need[]} [needs] what must be installed first; "nodes" are all supported versions of Node
 * @property {boolean} [checksPlatform] whether it needs the version of Node that started the gate; the others use the fastest
 * @property {boolean} [waits] whether it often waits for a browser or for servers, and so would leave processors of its own idle
 */

/**
 * @typedef {object} Condition
 * @property {readonly string[]} inputs the files and folders in which a change makes `--changed` add the job
 * @property {string} [replaces] a job of the first tier that runs a part of this job, and is left out if this job runs
 */

/** What `.ci/run` runs for every commit. @type {readonly Job[]} */
export const FIRST_TIER = [
  { name: "core-tests", ...describeTestJob({ groups: ["core"], costs: ["slow"] }) },
  { name: "planted-bugs", ...describeTestJob({ groups: ["bugs"], costs: ["slow"] }) },
  { name: "tests", commands: ["npm test"], tests: { groups: ALL_GROUPS, costs: ["quick"] }, checksPlatform: true },
  { name: "guard-tests", ...describeTestJob({ groups: ["guards"], costs: ["slow", "long"] }) },
  { name: "package", commands: ["node test/package/run.js first-tier"], checksPlatform: true },
  {
    name: "static",
    commands: ["npm run lint", "npm run boundaries", "npm run knip", "npm run renew -- --check docs"],
  },
  // Without a blob, a part that found nothing would exit as undecided, because the other parts are missing.
  { name: "suite-ci", commands: ["faultline run --suite ci --shard 1/8 --blob out/suite.blob"] },
  {
    name: "determinism",
    commands: ["npm run test:determinism -- --part 1/4"],
    needs: ["chromium"],
    checksPlatform: true,
  },
  { name: "stale-figures", commands: ["npm run renew -- --check --quick figures claims"] },
  { name: "crash", commands: ["node test/crash/run.js 1/4"] },
  { name: "wasi", commands: ["node test/wasi/run.js first-tier"], checksPlatform: true },
  { name: "linux", commands: ["node test/linux/run.js first-tier"], needs: ["cc"], checksPlatform: true },
  {
    name: "page",
    commands: [
      // With few seeds, some expectations stay undecided, for which the exit code is 2.
      "{ faultline start --all --seeds 3 --out out/walk || [ $? = 2 ]; }",
      "npm run test:browser -- out/walk --walk",
    ],
    needs: ["chromium"],
    waits: true,
  },
];

/** What the jobs with real programs use: all sources except the engine and the measurements of the built-in designs. */
const REAL_PROGRAMS = [
  ...BUNDLED_FOLDERS.filter((folder) => folder !== "engine" && folder !== "evaluation"),
  "examples",
  "bench",
  "docs/languages.md",
  "docs/databases.md",
  "docs/servers.md",
  "docs/designs.md",
  "tooling/manual",
  "test/linux",
  "test/wasi",
  "test/package",
];
/** The simulation, and the commands that run its seeds. */
const RUNS = [...SIMULATED_FOLDERS, "cli/run", "cli/workers"];
/** The report page, and the commands that write it. */
const PAGE = [...PORTABLE_FOLDERS, "report-ui", "cli", "test/browser"];
/** The command line and the library, and the users' code that their tests load. */
const COMMANDS = [...BUNDLED_FOLDERS, "examples", "bench"];
/** All that the package contains, and the tests that install it. */
const PACKAGE = [...BUNDLED_FOLDERS, "report-ui", "examples", "test/package", "tooling/manual"];
const MANUAL = ["docs", "README.md", "README.zh-CN.md"];

/** This code depends on details of Node's own modules, so two jobs repeat its tests on the other version of Node. */
const PLATFORM_FOLDERS = ["host", "terminal", "files", "programs", "loading", "hunt", "library", "cli"];
const PLATFORM_GROUPS = /** @type {const} */ (["guards", "programs", "commands", "tools"]);

/** Where `faultline start` writes the report that several checks read. */
const START = "out/renew/start";

/** One careful mode of each design. Suite nightly sweeps all of them. */
const SWEPT = ["shared-disk:careful", "wal-stream:semi", "raft:read-index", "sharded:read-index"];

/** What `.ci/run --full` adds, and what `.ci/run --changed` chooses from. @type {readonly (Job & Condition)[]} */
export const SECOND_TIER = [
  {
    name: "linux-full",
    commands: ["node test/linux/run.js second-tier"],
    inputs: REAL_PROGRAMS,
    needs: ["cc", "compilers", "servers", "nodes"],
    // The unprivileged user may be unable to read a version of Node that the gate has installed.
    checksPlatform: true,
  },
  {
    name: "story-tests",
    ...describeTestJob({ groups: ["stories"], costs: ["slow", "long"] }),
    inputs: [...PAGE, "programs", "loading", "terminal", "hunt", "examples", "bench", "docs"],
  },
  { name: "command-tests", ...describeTestJob({ groups: ["commands"], costs: ["slow", "long"] }), inputs: COMMANDS },
  { name: "core-tests-long", ...describeTestJob({ groups: ["bugs", "core"], costs: ["long"] }), inputs: COMMANDS },
  {
    name: "tests-full",
    // Only the tests that import thorough.ts do more at their full size.
    commands: [
      `${THOROUGH} vitest related test/support/thorough.ts --run --tagsFilter '!long' --passWithNoTests=false ${SHORT_OUTPUT}`,
    ],
    inputs: [...PORTABLE_FOLDERS, "report-ui", "test/explain", "test/report-ui", "test/scenarios", "test/topologies"],
  },
  {
    name: "wasi-full",
    commands: ["node test/wasi/run.js second-tier"],
    inputs: REAL_PROGRAMS,
    needs: ["cc", "compilers", "nodes"],
  },
  {
    name: "sweep",
    commands: [`faultline run --suite sweep ${SWEPT.map((mode) => `--design ${mode}`).join(" ")}`],
    inputs: RUNS,
  },
  {
    name: "oldest-node",
    ...describeTestJob({ groups: PLATFORM_GROUPS, costs: ["slow", "long"] }),
    inputs: PLATFORM_FOLDERS,
    checksPlatform: true,
  },
  {
    name: "newer-node",
    ...describeTestJob({ groups: PLATFORM_GROUPS, costs: ["quick"] }),
    inputs: PLATFORM_FOLDERS,
  },
  { name: "program-tests", ...describeTestJob({ groups: ["programs"], costs: ["slow", "long"] }), inputs: COMMANDS },
  {
    name: "evaluation-tests",
    ...describeTestJob({ groups: ["evaluation"], costs: ["slow", "long"] }),
    inputs: [...PORTABLE_FOLDERS, "loading", "examples"],
  },
  {
    name: "manual",
    commands: ["node test/package/run.js manual"],
    inputs: [...PACKAGE, ...MANUAL],
    checksPlatform: true,
  },
  {
    // With this prefix, GitHub runs the job on Debian.
    name: "linux-rows",
    commands: ["npm run renew -- --check real-rows"],
    // Like the pictures, this table is renewed only for a release.
    inputs: ["docs/designs.md", "tooling/renew/real-rows.js", "tooling/renew/compare-real-rows.ts"],
    needs: ["cc", "compilers", "servers"],
  },
  {
    name: "crash-full",
    commands: ["faultline crash"],
    inputs: ["host", "engine", "sim", "runs/crash", "cli/crash", "test/crash"],
    replaces: "crash",
  },
  { name: "suite-ci-full", commands: ["faultline run --suite ci"], inputs: RUNS, replaces: "suite-ci" },
  {
    name: "determinism-full",
    commands: ["npm run test:determinism"],
    inputs: [...RUNS, "test/determinism", "test/browser/page"],
    replaces: "determinism",
    needs: ["chromium", "nodes"],
    checksPlatform: true,
  },
  {
    name: "package-full",
    commands: ["node test/package/run.js second-tier"],
    inputs: [...PACKAGE, "docs/scenarios.md", "docs/node-programs.md", "docs/crash-testing.md"],
    needs: ["chromium", "nodes"],
    checksPlatform: true,
  },
  {
    name: "many-seeds",
    // Suite ci has the seeds before these.
    commands: [
      "faultline run compaction-race stale-manifest --seed-base 5 --seeds 56 --reporter dot",
      "faultline run register --design single --design raft:read-index --design raft:lease --design raft:leader --seed-base 7 --seeds 194 --reporter dot",
    ],
    inputs: RUNS,
  },
  {
    name: "figures",
    commands: ["npm run renew -- --check figures"],
    inputs: [...RUNS, "cli/compare", "tooling/renew"],
  },
  { name: "claims", commands: ["npm run renew -- --check claims"], inputs: [...RUNS, "tooling/renew"] },
  {
    name: "variants",
    commands: ["npm run renew -- --check variants"],
    inputs: [...RUNS, "report", "tooling/renew"],
  },
  {
    name: "tool-tests",
    ...describeTestJob({ groups: ["tools"], costs: ["slow", "long"] }),
    inputs: [...COMMANDS, ...MANUAL, "deploy", "tooling/manual", "tooling/renew"],
  },
  {
    name: "node-files",
    commands: ["npm run test:node-versions"],
    inputs: ["host", "sim", "programs", "test/programs/crash", "test/node-versions"],
    needs: ["nodes"],
    checksPlatform: true,
  },
  {
    name: "page-full",
    commands: [
      "npm run renew -- --check start reruns films",
      `npm run test:browser -- ${START}`,
      "node test/browser/labels.js",
    ],
    inputs: [...PAGE, "hunt", "loading", "examples", "docs/report.md", "tooling/renew"],
    replaces: "page",
    needs: ["chromium"],
    waits: true,
  },
  {
    name: "pictures",
    commands: ["npm run renew -- --check pictures"],
    // Pictures are renewed only for a release, so a change to the page may leave them behind.
    inputs: ["docs/pictures", "tooling/renew/pictures.js", "tooling/renew/hunt-page.js"],
    needs: ["chromium"],
    waits: true,
  },
  { name: "page-links", commands: ["node test/browser/links/run.js"], inputs: PAGE, needs: ["chromium"], waits: true },
  {
    name: "classroom",
    commands: ["node test/browser/classroom.js"],
    inputs: PAGE,
    needs: ["chromium", "firefox"],
    waits: true,
  },
  {
    name: "site",
    commands: ["npm run test:site"],
    inputs: [...MANUAL, "report-ui", "tooling/site", "test/browser"],
    needs: ["chromium"],
    checksPlatform: true,
    waits: true,
  },
  {
    name: "real-systems",
    commands: ["npm run test:real-systems"],
    inputs: [...SIMULATED_FOLDERS, "bench/reality", "test/real-systems"],
    waits: true,
  },
  {
    name: "deploy",
    commands: ["npm run test:deploy"],
    inputs: ["cli", "deploy", ".github", "test/deploy", "test/package"],
    waits: true,
  },
  {
    name: "other-systems",
    // Under Wine, the bundler would lack its library for Windows, so Linux builds first.
    commands: ["npm run build", "node test/other-systems/run.js windows", "node test/other-systems/run.js macos"],
    inputs: ["cli", "files", "loading", "hunt", "host/nodejs", "programs", "test/other-systems"],
    needs: ["wine"],
  },
  {
    name: "cluster",
    commands: ["npm run test:cluster"],
    inputs: [
      "host",
      "engine",
      "topologies",
      "checkers",
      "scenarios/bugs",
      "tooling/process-cluster",
      "test/real-cluster",
    ],
    checksPlatform: true,
    waits: true,
  },
];
