import { PORTABLE_FOLDERS as PORTABLE, SIMULATED_FOLDERS as SIMULATED } from "./tooling/source-folders.js";

/** The folders that need Node, lowest first. Each may import from the earlier ones, and from all portable folders. */
const ON_NODE = ["terminal", "files", "programs", "loading", "hunt", "library", "cli"];

/**
 * The layers of the code. A folder may import from itself and from the folders listed for it, which all come earlier in this
 * table. This rules out cycles between folders, even of types alone.
 *
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const LAYERS = {
  host: [],
  engine: ["host"],
  sim: ["host"],
  topologies: ["engine", "host"],
  checkers: [],
  runs: ["checkers", "topologies", "engine", "sim", "host"],
  scenarios: ["runs", "checkers", "topologies", "engine", "sim", "host"],
  evaluation: ["scenarios", "runs", "checkers", "topologies", "engine", "sim", "host"],
  messages: SIMULATED,
  explain: ["messages", ...SIMULATED],
  report: ["explain", "messages", ...SIMULATED],
  "report-ui": PORTABLE,
  ...Object.fromEntries(ON_NODE.map((folder, index) => [folder, [...ON_NODE.slice(0, index), ...PORTABLE]])),
};

/** Parts of layers that may import less than their layer, so that a program which uses only them loads no design. */
const PARTS = {
  "runs/crash/states": ["checkers", "engine", "sim", "host"],
  "runs/crash/engine": ["runs/crash/states", "checkers", "engine", "sim", "host"],
  "programs/crash": ["programs/files", "programs/region", "runs/crash/states", "checkers", "engine", "sim", "host"],
  "library/engine": ["runs/crash", "engine", "sim", "host"],
  "library/abstract-level": ["library/engine", "engine"],
};

/** The parts of the engine, lowest first. Each may import from earlier parts; files directly in engine/ may import from all. */
const ENGINE_PARTS = ["base", "log", "table", "version"];

/** The parts of explain/, lowest first. Each may import from earlier parts, and from the files directly in explain/. */
const EXPLAIN_PARTS = [
  "contents",
  "facts",
  "experiments",
  "wording",
  "story",
  "recording",
  "picture",
  "timeline",
  "baseline",
];

/** The parts of programs/, in the same way; programs/README.md says what each is for. */
const PROGRAM_PARTS = ["files", "region", "crash", "process", "node", "wasi", "go", "linux", "server"];

/** The files in topologies/ that put a design together from its protocol code and its checks. */
const DESIGN_DEFINITIONS = [
  "index",
  // In each folder, the file with the name of the folder.
  "([^/]+)/\\2",
  "wal-stream/(as-written/as-written|standby/standby|supervised/supervised)",
  "raft/operator",
  "sharded/(operator|wal-stream/sharded-wal-stream)",
  "upgrade/(single-to-wal-stream|wal-stream-to-raft|raft-to-sharded)",
];

/** Folders whose code runs on one platform only, and the folders that may import from them. */
const PLATFORMS = [
  { path: "host/nodejs", importers: ["host/nodejs", ...ON_NODE, "test", "bench", "tooling"] },
  { path: "host/browser", importers: ["host/browser", "report-ui", "test", "bench"] },
];

/** The packages that the product may import. package.json cannot tell: they are bundled, so it lists them for development. */
const PRODUCT_PACKAGES = [
  "@preact/signals",
  "acorn",
  "acorn-walk",
  "cjs-module-lexer",
  "d3",
  "fast-check",
  "fflate",
  "get-east-asian-width",
  "json5",
  "memfs",
  "preact",
  "seedrandom",
  "sucrase",
  "valibot",
];

/** @param {readonly string[]} folders */
const anyOf = (folders) => `^(${folders.join("|")})/`;

/** @type {import("dependency-cruiser").IForbiddenRuleType[]} */
const walls = Object.entries({ ...LAYERS, ...PARTS }).map(([folder, below]) => ({
  name: `layer-${folder.replaceAll("/", "-")}`,
  comment: `${folder}/ may import from ${below.length === 0 ? "no other folder" : below.map((name) => `${name}/`).join(", ")}`,
  severity: "error",
  // Exclude the launcher: it runs before the bundle exists, so it is not part of the command line's code.
  from: { path: `^${folder}/`, pathNot: "^cli/faultline\\.js$" },
  to: {
    pathNot: [
      anyOf([folder, ...below]),
      "(^|/)node_modules/",
      // Checkers know nothing of hosts, but texts, a binary search and the check of keys are not worth a second copy.
      "^host/(partition-point|check-keys|similar-names|text/.*)\\.ts$",
      // Saved files name the package's version.
      ...(folder === "files" ? ["^package\\.json$"] : []),
    ],
    dependencyTypes: ["local"],
  },
}));

/** @type {import("dependency-cruiser").IForbiddenRuleType[]} */
const engineParts = ENGINE_PARTS.map((part, index) => ({
  name: `engine-${part}`,
  comment: `inside the engine, imports lead down: ${ENGINE_PARTS.join(", ")}, then the files directly in engine/`,
  severity: "error",
  from: { path: `^engine/${part}/` },
  to: { path: "^engine/", pathNot: anyOf(ENGINE_PARTS.slice(0, index + 1).map((below) => `engine/${below}`)) },
}));

/**
 * @param {string} folder
 * @param {readonly string[]} parts
 * @returns {import("dependency-cruiser").IForbiddenRuleType[]}
 */
function orderParts(folder, parts) {
  return parts.map((part, index) => ({
    name: `${folder}-${part}`,
    comment: `inside ${folder}/, the order is: the files directly in it, ${parts.join(", ")}; imports lead down`,
    severity: "error",
    // A folder that is missing from the list may import from none of its parts.
    from: { path: `^${folder}/`, pathNot: anyOf(parts.slice(index).map((above) => `${folder}/${above}`)) },
    to: { path: `^${folder}/${part}/` },
  }));
}

/** @type {import("dependency-cruiser").IForbiddenRuleType[]} */
const platforms = PLATFORMS.map(({ path, importers }) => ({
  name: `platform-${path.replace("/", "-")}`,
  comment: `${path}/ belongs to one platform; what must run on all cannot import it`,
  severity: "error",
  from: { pathNot: anyOf(importers) },
  to: { path: `^${path}/` },
}));

/** @satisfies {import("dependency-cruiser").IConfiguration} */
export default {
  forbidden: /** @type {import("dependency-cruiser").IForbiddenRuleType[]} */ ([
    ...walls,
    ...engineParts,
    ...orderParts("explain", EXPLAIN_PARTS),
    ...orderParts("programs", PROGRAM_PARTS),
    ...platforms,
    {
      name: "no-words-in-chains",
      comment:
        "a story's steps and cause are chosen from facts; only words/ and the files that finish a story word them",
      severity: "error",
      from: {
        path: "^explain/story/",
        pathNot: "^explain/story/(words/|(tell|tell-measure|tell-protection|story-of-run|story-json)\\.ts$)",
      },
      to: { path: "^(messages|explain/wording|explain/story/words)/" },
    },
    {
      name: "no-checks-in-protocol",
      comment:
        "protocol code must run without its checks; only the files that define a design or its operator name them",
      severity: "error",
      from: { path: "^topologies/", pathNot: ["/checks/", `^topologies/(${DESIGN_DEFINITIONS.join("|")})\\.ts$`] },
      to: { path: "^topologies/.*checks/" },
    },
    {
      name: "raft-core-is-pure",
      comment: "the Raft core is a state machine without input or output; group/ and the node drive it",
      severity: "error",
      from: { path: "^topologies/raft/core/" },
      to: { path: "^topologies/raft/", pathNot: "^topologies/raft/core/" },
    },
    {
      name: "no-cycle",
      comment: "modules that import one another cannot be understood, or loaded, one at a time",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ["type-only"] } },
    },
    {
      name: "no-cycle-through-world",
      comment:
        "the parts of a run must not import the code that runs and judges it, even for a type; one such import ties most of runs/ into a cycle",
      severity: "error",
      from: { path: "^runs/world\\.ts$" },
      to: { circular: true },
    },
    {
      name: "no-node-in-layers",
      comment: "these folders run in a browser too, so Node's modules are for host/nodejs only",
      severity: "error",
      from: {
        path: anyOf(PORTABLE),
        pathNot: "^host/nodejs/",
      },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "no-formats-in-runs",
      comment: "formats of histories are left out of a build's hash, so no run may depend on them",
      severity: "error",
      from: { path: anyOf(SIMULATED), pathNot: "^checkers/(formats/|index\\.ts$)" },
      to: { path: "^checkers/(formats/|index\\.ts$)" },
    },
    {
      name: "no-test-in-code",
      comment: "nothing depends on tests or benchmarks",
      severity: "error",
      from: { pathNot: "^(test|bench)/" },
      to: { path: "^(test|bench)/" },
    },
    {
      name: "only-declared-packages",
      comment: "a package must be in package.json, and what ships must not rest on one for development",
      severity: "error",
      from: {
        path: anyOf(Object.keys(LAYERS)),
        // The adapter for abstract-level is of use only to programs that have installed that package.
        // The same goes for rolldown, which only programs in ES modules or TypeScript need.
        pathNot: "^(cli/faultline\\.js$|library/abstract-level/|programs/node/loader/toolkit\\.ts$)",
      },
      to: {
        dependencyTypes: ["npm-dev", "npm-no-pkg", "npm-unknown", "npm-optional", "npm-peer"],
        pathNot: `(^|/)node_modules/(${PRODUCT_PACKAGES.join("|")})/`,
      },
    },
    {
      name: "resolvable",
      comment: "an import leads nowhere",
      severity: "error",
      from: {},
      to: { couldNotResolve: true },
    },
  ]),
  options: {
    // Examples import the package by its name, as users do.
    doNotFollow: { path: "node_modules|^examples/" },
    // These are programs under test, some of which import each other in a cycle on purpose, and designs that import the package.
    exclude: {
      path: "^(test/programs/node/differential|test/loading/guard/mistakes|test/linux/redis-builds|test/linux/redis-table|cli/project/templates|bench/mistakes|bench/stores|bench/ticks)/|small-store|^bench/protocols/[a-z-]+/(design|invariants|locks|messages|queue\\.ts)",
    },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default"] },
  },
};
