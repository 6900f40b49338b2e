import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { build } from "vite";

/** The released commit that benchmarks compare with. */
export const RELEASED = "f301471c";
/** The options of V8 that `cli/faultline.js` sets. */
const V8_OPTIONS = ["--max-inlined-bytecode-size-cumulative=300", "--semi-space-growth-factor=1"];
/** Modules that have moved since, with their place in the released version. */
const MOVED = {
  "crash/engine/workloads.ts": "scenarios/crash/library.ts",
  "runs/agreement.ts": "scenarios/agreement.ts",
  "runs/draw-plan.ts": "scenarios/draw-plan.ts",
  "runs/faults/fault-report.ts": "scenarios/faults/activation.ts",
  "runs/metrics/metrics-tally.ts": "scenarios/metrics/metrics-tally.ts",
  "runs/suite.ts": "scenarios/suite.ts",
  "runs/tally.ts": "scenarios/tally.ts",
};
/** Modules that the released version lacks, made from what it has. */
const ADDED = {
  "cli/crash/crash-jobs.ts":
    'export { MODELS as CRASH_MODELS, DEFAULT_BOUND, jobsOf as crashJobs } from "./commands/crash.ts";\n',
  "runs/load/prepared-database.ts": "export class PreparedDatabases {}\n",
  "runs/run.ts": `import { runPlan } from "../scenarios/run-plan.ts";
export const runPlanOn = (topology, plan, options) => runPlan(plan, { ...options, topology });\n`,
};
/** What a module of the released version keeps to itself, although benchmarks need it. */
const PRIVATE = { "cli/commands/crash.ts": "MODELS, DEFAULT_BOUND, jobsOf" };

const root = process.cwd();
/** Where both versions are built. */
export const home = join(root, "dist/bench/hunt");
const released = join(home, RELEASED);

/**
 * Extracts the released sources. They find their packages in the checkout's own node_modules.
 *
 * @param programs files of this checkout to put among them
 * @returns their folder
 */
export function extractReleased(programs: readonly string[]): string {
  if (!existsSync(released)) {
    mkdirSync(released, { recursive: true });
    const archive = execFileSync("git", ["archive", RELEASED], { cwd: root, maxBuffer: 2 ** 30 });
    execFileSync("tar", ["-x", "-C", released], { input: archive });
  }
  for (const [path, former] of Object.entries(MOVED)) {
    write(join(released, path), `export * from "${posix.relative(posix.dirname(path), former)}";\n`);
  }
  for (const [path, text] of Object.entries(ADDED)) write(join(released, path), text);
  for (const [path, names] of Object.entries(PRIVATE)) {
    const text = execFileSync("git", ["show", `${RELEASED}:${path}`], { cwd: root, encoding: "utf8" });
    write(join(released, path), `${text}export { ${names} };\n`);
  }
  for (const path of programs) write(join(released, path), readFileSync(join(root, path), "utf8"));
  return released;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Bundles a program with one of the two sources, packages included. @returns the path of the bundle */
async function bundle(sources: string, program: string, name: string): Promise<string> {
  const outDir = join(home, name);
  await build({
    configFile: false,
    logLevel: "error",
    root: sources,
    define: { __FAULTLINE_BUILD__: JSON.stringify("bench") },
    ssr: { noExternal: true },
    build: {
      ssr: join(sources, program),
      outDir,
      minify: false,
      target: "node20",
      rolldownOptions: { output: { entryFileNames: "program.mjs" } },
    },
  });
  return join(outDir, "program.mjs");
}

/** Node's parameters that start a program with the code of each version. */
export interface BothVersions {
  readonly before: readonly string[];
  readonly now: readonly string[];
}

/** Builds a program, such as "bench/hunt/plans.ts", with the released sources and with the present ones. */
export async function buildWithBoth(program: string): Promise<BothVersions> {
  extractReleased([program]);
  const name = program.replaceAll(/\W/g, "-");
  return {
    before: [await bundle(released, program, `${name}-before`)],
    now: [...V8_OPTIONS, await bundle(root, program, `${name}-now`)],
  };
}

/** Runs a program to its end. @returns what it prints */
export function call(program: readonly string[], ...parameters: string[]): string {
  return execFileSync(process.execPath, [...program, ...parameters], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
}
