/** The jobs of the gate, in its two tiers. In each tier the longest come first, so that the processors finish together. */

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {readonly string[]} commands lines for bash, which run in this order until one fails
 * @property {boolean} [checksPlatform] whether it needs the version of Node that started the gate; the others use the fastest
 * @property {boolean} [waits] whether it often waits for a browser or for servers, and so would leave processors of its own idle
 */

/** @param {readonly string[]} folders */
const testsOf = (folders) => folders.map((folder) => `test/${folder}/`);

/** The unit tests of code that depends on details of Node's own modules. The first tier runs them on the oldest version. */
const PLATFORM_TESTS = testsOf(["host", "terminal", "files", "programs", "loading", "tooling"]);
/** These files among them have a test that the oldest version skips, because it lacks `node:sqlite` and the compile cache. */
const NEWER_PLATFORM_TESTS = ["test/programs/crash/fresh-process.test.ts", "test/tooling/launcher.test.ts"];
/** The unit tests that start many commands. The first tier runs them on the fastest version, which has a compile cache. */
const COMMAND_TESTS = testsOf(["hunt", "library", "cli"]);

/** @param {readonly string[]} folders each ends in a slash */
const exclude = (folders) => folders.map((folder) => `--exclude '${folder}**'`).join(" ");

/** Where `faultline start` writes the report that several checks read. */
const START = "out/renew/start";

/** One careful mode of each design. Suite nightly sweeps all of them. */
const SWEPT = ["shared-disk:careful", "wal-stream:semi", "raft:read-index", "sharded:read-index"];
const SWEEP = `faultline run --suite sweep ${SWEPT.map((mode) => `--design ${mode}`).join(" ")}`;

/** Into how many parts each long check is divided. The first tier runs one part, and the second tier runs all. */
const PARTS = { sweep: 12, labels: 12, suite: 8, determinism: 4, crash: 4, visits: 3, manual: 2 };

/**
 * Returns the number of a part, as an expression for bash. The commit chooses it, so that successive commits cover all
 * parts, and each commit always gets the same result.
 *
 * @param {number} parts
 */
const chooseNumber = (parts) => `$((16#0$(git rev-parse --short=7 HEAD) % ${parts} + 1))`;
/** @param {number} parts */
const choosePart = (parts) => `${chooseNumber(parts)}/${parts}`;

/**
 * Returns the options of `faultline run` for one part. Without a blob, a part that found nothing would exit as
 * undecided, because the other parts are missing.
 *
 * @param {"sweep" | "suite"} check
 */
const shard = (check) => `--shard ${choosePart(PARTS[check])} --blob out/${check}.blob`;

const SHORT_OUTPUT = "--reporter ./tooling/short-reporter.js";
/** The few tests with the tag `long` take most of the time of all unit tests, so job long-tests runs them. */
const NOT_LONG = "--tagsFilter '!long'";
/** Runs tests at their full size; see test/support/thorough.ts. */
const THOROUGH = "FAULTLINE_THOROUGH=1";

/** What `.ci/run` runs: every kind of check, with a sample of the longest. @type {readonly Job[]} */
export const FIRST_TIER = [
  { name: "tests", commands: [`npm test -- --slow ${exclude([...PLATFORM_TESTS, ...COMMAND_TESTS])}`] },
  {
    name: "command-tests",
    commands: [`vitest run ${NOT_LONG} ${SHORT_OUTPUT} ${[...COMMAND_TESTS, ...NEWER_PLATFORM_TESTS].join(" ")}`],
  },
  {
    name: "package",
    commands: [`node test/package/run.js first-tier --pages ${choosePart(PARTS.manual)}`],
    checksPlatform: true,
  },
  {
    name: "platform-tests",
    commands: [`vitest run ${NOT_LONG} ${SHORT_OUTPUT} ${PLATFORM_TESTS.join(" ")}`, "npm run test:node-versions"],
    checksPlatform: true,
  },
  { name: "wasi", commands: ["node test/wasi/run.js first-tier"], checksPlatform: true },
  { name: "linux", commands: ["node test/linux/run.js first-tier"], checksPlatform: true },
  { name: "figures", commands: ["npm run renew -- --check --quick figures"] },
  { name: "claims", commands: ["npm run renew -- --check --quick claims"] },
  { name: "suite-ci", commands: [`faultline run --suite ci ${shard("suite")}`] },
  {
    name: "determinism",
    commands: [`npm run test:determinism -- --part ${choosePart(PARTS.determinism)}`],
    checksPlatform: true,
  },
  { name: "crash", commands: [`node test/crash/run.js ${choosePart(PARTS.crash)}`] },
  { name: "docs", commands: ["npm run renew -- --check docs"] },
  { name: "sweep", commands: [`${SWEEP} ${shard("sweep")}`] },
  {
    name: "page",
    commands: [
      "npm run renew -- --check start reruns films pictures",
      `npm run test:browser -- ${START} --part ${choosePart(PARTS.visits)}`,
      `node test/browser/labels.js --every ${PARTS.labels} --from ${chooseNumber(PARTS.labels)}`,
    ],
    waits: true,
  },
  { name: "site", commands: ["npm run test:site"], checksPlatform: true, waits: true },
  { name: "real-systems", commands: ["npm run test:real-systems"], waits: true },
  { name: "deploy", commands: ["npm run test:deploy"], waits: true },
  { name: "cluster", commands: ["npm run test:cluster"], checksPlatform: true, waits: true },
];

/**
 * What `.ci/run --full` runs after the first tier. A run that leaves one of these jobs out prints what it `covers`.
 *
 * @type {readonly (Job & { readonly covers: string })[]}
 */
export const SECOND_TIER = [
  {
    name: "long-tests",
    covers: "the unit tests that have the tag long, such as the stories of planted bugs",
    commands: [`${THOROUGH} vitest run --tagsFilter long ${SHORT_OUTPUT}`],
  },
  {
    name: "tests-full",
    covers: "property tests of clusters at full size",
    // Only the tests that import thorough.ts do more at their full size.
    commands: [
      `${THOROUGH} vitest related test/support/thorough.ts --run ${NOT_LONG} --passWithNoTests=false ${SHORT_OUTPUT}`,
    ],
  },
  {
    name: "linux-full",
    covers:
      "the templates for installed servers and for an application, RocksDB, Redis and its upgrades, beanstalkd, PostgreSQL, Patroni, root folders, start scripts, RabbitMQ, Consul, ZooKeeper, three of Jepsen's findings, the bugs found in servers, the stories of losses, servers in Python, Java and native Go, libraries on standard input, clusters of several programs, Linux programs with musl, panics of Rust, more of their failures, an unprivileged user, and all versions of Node",
    commands: ["node test/linux/run.js second-tier"],
    // The unprivileged user may be unable to read a version of Node that the gate has installed.
    checksPlatform: true,
  },
  { name: "sweep-full", covers: `all ${PARTS.sweep} parts of the sweep`, commands: [SWEEP] },
  {
    name: "platform-tests-newer",
    covers: "the tests of code that uses Node's own modules, on Node 24",
    commands: [`vitest run ${SHORT_OUTPUT} ${PLATFORM_TESTS.join(" ")}`],
  },
  {
    name: "manual-full",
    covers: "the commands of all pages of the manual",
    commands: ["node test/package/run.js manual"],
    checksPlatform: true,
  },
  {
    // With this prefix, .ci/run installs the servers.
    name: "linux-full-rows",
    covers: "the manual's table of RocksDB, PostgreSQL, etcd and Redis Cluster beside their models",
    commands: ["npm run renew -- --check real-rows"],
  },
  {
    name: "crash-full",
    covers: "crashes of the engine in all its workloads, and in random ones",
    commands: ["faultline crash"],
  },
  {
    name: "suite-ci-full",
    covers: `all ${PARTS.suite} parts of suite ci, and whether its expected violations show`,
    commands: ["faultline run --suite ci"],
  },
  {
    name: "page-full",
    covers: "all visits of the report page, and the labels in the pictures and timelines of all cells of the table",
    commands: ["npm run renew -- --check start", `npm run test:browser -- ${START}`, "node test/browser/labels.js"],
    waits: true,
  },
  {
    name: "page-links",
    covers: "every link of the comparison, the document and the advice, and the commands that pages offer",
    commands: ["node test/browser/links/run.js"],
    waits: true,
  },
  {
    name: "classroom",
    covers:
      "printed handouts, the reader's place after Back and a reload, the export for Perfetto, and each tab in Firefox",
    commands: ["node test/browser/classroom.js"],
    waits: true,
  },
  {
    name: "determinism-full",
    covers: "the fingerprints of all scenarios, also on the versions of Node between the oldest and the newest",
    commands: ["npm run test:determinism"],
    checksPlatform: true,
  },
  {
    name: "package-full",
    covers: "a git URL, other versions, package managers and test runners, the workflow of init, and the Node examples",
    commands: ["node test/package/run.js second-tier"],
    checksPlatform: true,
  },
  {
    name: "platform-tests-full",
    covers: "all tests of the command line, the hunt and the library on the oldest Node",
    commands: [`vitest run ${SHORT_OUTPUT} ${COMMAND_TESTS.join(" ")}`],
    checksPlatform: true,
  },
  {
    name: "wasi-full",
    covers:
      "the etcd server, builds with vendor/ and go.work, hunts and stories of Go libraries, more seeds of their rows, and all versions of Node",
    commands: ["node test/wasi/run.js second-tier"],
  },
  {
    name: "many-seeds",
    covers: "more seeds of compaction-race, stale-manifest and register",
    // Suite ci has the seeds before these.
    commands: [
      "faultline run compaction-race stale-manifest --seed-base 5 --seeds 56 --reporter dot",
      "faultline run register --design single --design raft:read-index --design raft:lease --design raft:leader --seed-base 7 --seeds 194 --reporter dot",
    ],
  },
  { name: "claims-full", covers: "a sample of claims with all seeds", commands: ["npm run renew -- --check claims"] },
  {
    name: "variants",
    covers: "the recorded repairs of the shared disk, and the rows of range sharding",
    commands: ["npm run renew -- --check variants"],
  },
  {
    name: "figures-full",
    covers: "the figures of other systems than one rack",
    commands: ["npm run renew -- --check figures"],
  },
];
