import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { compiledSources } from "./test/support/compiled-sources.js";
import { constantImports } from "./test/support/constant-imports.js";
import { LongestFirst } from "./test/support/longest-first.js";
import { computeBuildHash } from "./tooling/build-hash.js";
import { BUNDLED_FOLDERS } from "./tooling/source-folders.js";

/** The slowest tests take a minute, and must pass on a machine that is ten times overloaded. One that hangs still ends. */
const TIMEOUT = 1_200_000;

/** Later versions of Node lack some of these options of V8. */
const NODE_20_OPTIONS = [
  // Node 20 would spend a fifth of the time on optimising functions, many of which soon end.
  "--interrupt-budget=400000",
  // The workers keep every core busy, so threads that collect garbage or compile only take their time.
  "--initial-old-space-size=500",
  "--no-parallel-scavenge",
  "--no-turbo-loop-peeling",
  // Later test files run the same code again, which V8 would have discarded meanwhile.
  "--no-flush-bytecode",
];

/** Watching, coverage and the search for related tests see only the modules that pass through Vite. */
const isPlainRun = process.argv[2] === "run" && !process.argv.some((word) => /^--(coverage|changed|watch)/.test(word));
const isShuffled = process.argv.some((word) => word.startsWith("--sequence.shuffle"));

export default defineConfig({
  plugins: [...(isPlainRun ? [compiledSources()] : []), constantImports],
  define: { __FAULTLINE_BUILD__: JSON.stringify(computeBuildHash(import.meta.dirname)) },
  resolve: {
    // Tests run commands in their own process. The threads and processes that a command starts need the bundle.
    alias: [
      {
        find: /^[./]+(files\/)?worker-program\.ts$/,
        replacement: join(import.meta.dirname, "test/cli/support/worker-program.ts"),
      },
      // The examples import the package by its name.
      { find: /^faultline\/(topologies|scenarios)$/, replacement: join(import.meta.dirname, "$1/index.ts") },
      { find: "faultline/workloads", replacement: join(import.meta.dirname, "library/workloads/index.ts") },
    ],
  },
  test: {
    include: ["test/**/*.test.ts"],
    tags: [
      {
        name: "slow",
        description: "Takes more than about a tenth of a second, so `npm test` leaves it to the gate.",
      },
      {
        name: "long",
        description: "Takes more than about three seconds, so only the second tier of the gate runs it.",
      },
      {
        name: "posix",
        description:
          "Needs a real disk, symbolic links, the paths or the tools of Linux or macOS, so Windows skips it.",
        skip: process.platform === "win32",
      },
    ],
    // Hunts would otherwise write their page into the checkout, and a test could get the profile of another.
    env: { FAULTLINE_HUNT_PAGE: "off", FAULTLINE_CACHE: "off" },
    setupFiles: ["test/support/property-seed.ts"],
    // Load modules once per worker rather than once per test file, which took a sixth of the time.
    isolate: false,
    // Most tests run much code a few times. V8 prepares it sooner if it inlines less.
    // It also collects garbage less often if new objects have more space (in MB), which saves a tenth of the time.
    execArgv: [
      "--max-inlined-bytecode-size-cumulative=300",
      "--min-semi-space-size=64",
      "--max-semi-space-size=64",
      ...(process.versions.node.startsWith("20.") ? NODE_20_OPTIONS : []),
      // The option --always-sparkplug would undo what this gains.
      `--import=${new URL("test/support/keep-tick.js", import.meta.url).href}`,
    ],
    sequence: isShuffled ? {} : { sequencer: LongestFirst },
    // By default, Vitest leaves one processor idle, which is half of a machine with two.
    maxWorkers: "100%",
    // Keep transformed modules in node_modules, which halves the time until the first test of the next run.
    experimental: { fsModuleCache: true },
    coverage: {
      // Files that no test loads count too.
      include: [`{${[...BUNDLED_FOLDERS, "report-ui"].join(",")}}/**/*.{ts,tsx}`],
      reporter: ["text-summary", "html"],
    },
    testTimeout: TIMEOUT,
    hookTimeout: TIMEOUT,
    expect: { poll: { timeout: TIMEOUT } },
  },
});
