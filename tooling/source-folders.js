/** The folders of the simulation, which runs in Node and in browsers. */
export const SIMULATED_FOLDERS = ["host", "engine", "sim", "topologies", "checkers", "runs", "scenarios", "evaluation"];

/** The folders that run in a browser too, except for host/nodejs. They import from no other folder. */
export const PORTABLE_FOLDERS = [...SIMULATED_FOLDERS, "messages", "explain", "report"];

/**
 * The folders that can change a run, which the build's hash covers. Those beyond the simulation read, load and run users'
 * code, or choose its plans.
 */
export const HASHED_FOLDERS = [...SIMULATED_FOLDERS, "files", "programs", "loading", "hunt", "library"];

/**
 * Exceptions within these folders: parsers for histories of other tools, which no run uses, saved cases, which are input to a
 * run, and recorded results with what is calculated and decided from them. If these counted, recording the results of a build
 * would change it.
 */
export const NOT_HASHED = [
  "checkers/formats",
  "scenarios/cases",
  "scenarios/claims/outcomes.json",
  "evaluation/choice",
  "evaluation/figures",
  "evaluation/hardware",
  "evaluation/saved",
];

/** The folders that the command line is bundled from. */
export const BUNDLED_FOLDERS = [...HASHED_FOLDERS, "messages", "explain", "report", "terminal", "cli"];

/** Other files that the bundle depends on. The third is npm's record of the installed packages. */
export const BUNDLE_SETTINGS = [
  "package.json",
  "package-lock.json",
  "node_modules/.package-lock.json",
  "vite.config.ts",
  "tooling/library-modules.js",
  "tooling/readable-minify.js",
  "tooling/compress-chinese.js",
  "tooling/compress-records.js",
  "tooling/merge-chunks.js",
  "tooling/build-cli.js",
  "tooling/build-hash.js",
  "tooling/licenses.js",
  "tooling/source-folders.js",
  "tooling/replace-folder.js",
];
