/** The folders that determine the course of a run. */
export const SIMULATED_FOLDERS = ["host", "engine", "sim", "topologies", "checkers", "runs", "scenarios", "evaluation"];

/**
 * Exceptions within these folders: code for a single platform, parsers for histories of other tools, which no run uses, saved
 * cases, which are input to a run, and recorded results with what is calculated and decided from them. If these counted,
 * recording the results of a build would change it.
 */
export const NOT_SIMULATED = [
  "host/nodejs",
  "host/browser",
  "checkers/formats",
  "scenarios/cases",
  "scenarios/claims/outcomes.json",
  "evaluation/choice",
  "evaluation/figures",
  "evaluation/hardware",
  "evaluation/saved",
];

/** The folders that the command line is bundled from. */
export const BUNDLED_FOLDERS = [
  ...SIMULATED_FOLDERS,
  "messages",
  "explain",
  "report",
  "terminal",
  "files",
  "programs",
  "loading",
  "cases",
  "hunt",
  "library",
  "cli",
];

/** Other files that the bundle depends on. The third is npm's record of the installed packages. */
export const BUNDLE_SETTINGS = [
  "package.json",
  "package-lock.json",
  "node_modules/.package-lock.json",
  "vite.config.ts",
  "tooling/shared-modules.js",
  "tooling/build-cli.js",
  "tooling/build-hash.js",
  "tooling/replace-folder.js",
];
