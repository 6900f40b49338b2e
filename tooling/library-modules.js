/**
 * The sources of the modules that programs import as "faultline/NAME". package.json must export each of them too. They are
 * bundled together with the command line, as dist/cli/NAME.js, so that the package holds the code that they share only once.
 */
export const ES_MODULES = {
  checkers: "checkers/index.ts",
  messages: "messages/index.ts",
  scenarios: "scenarios/index.ts",
  topologies: "topologies/index.ts",
  "abstract-level": "library/abstract-level/faultline-level.ts",
  engine: "library/engine/index.ts",
  node: "programs/node/index.ts",
  server: "programs/server/index.ts",
  test: "library/test/index.ts",
  wasi: "programs/server/maelstrom/index.ts",
  workloads: "library/workloads/index.ts",
};

/**
 * The sources of modules that need Node, and that a program can also require(). Both forms share one copy, since it replaces
 * functions of Node.
 */
export const COMMON_JS_MODULES = { crash: "programs/crash/index.ts" };

/** @type {Readonly<Record<string, string>>} */
export const MODULE_SOURCES = { ...ES_MODULES, ...COMMON_JS_MODULES };

/** Packages that the user installs, and that are not bundled. The command line must run without them. */
export const PEERS = ["abstract-level", "fast-check"];
