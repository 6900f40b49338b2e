import { join } from "node:path";
import { runInThisContext } from "node:vm";
import type { HistoryEntry } from "../../checkers/history.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { SimulateOptions, SimulationReport, Sim } from "./api.ts";
import { describeDifference, describeFailure } from "./failure/describe.ts";
import { writePage } from "./failure/page.ts";
import { shrinkFaults } from "./faults/shrink.ts";
import { fruitlessError } from "./history.ts";
import { forgetOwnFiles } from "./loader/file-cache.ts";
import { forgetResolutions } from "./loader/resolve.ts";
import { demand, settingsOf, type Settings } from "./options.ts";
import { withPatches } from "./patches/install.ts";
import { currentProcess } from "./process/current.ts";
import { callers } from "./process/refusal.ts";
import { AS_DRAWN, runSeed, type Run, type TestFunction, type Variant } from "./run-seed.ts";
import { whyUnsupported } from "./supported.ts";

/** A seed has failed, or does not repeat. The message tells the run; `cause` is the error that ended it. */
export class SimulationError extends Error {
  override readonly name = "SimulationError";
  readonly seed: number;

  constructor(message: string, seed: number, cause: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.seed = seed;
  }
}

/** Simulations run one after the other, because each takes over Node's globals. */
let previous: Promise<unknown> = Promise.resolve();

/**
 * Runs Node programs on simulated machines, and a test on a machine beside them, once for each seed.
 *
 * @throws SimulationError at the first seed that fails
 * @throws TypeError for invalid options
 */
export async function simulate(options: SimulateOptions, test: (sim: Sim) => unknown): Promise<SimulationReport> {
  currentProcess()?.refuse("called simulate()", "but a simulation cannot contain another");
  const { versions, platform } = process;
  const unsupported = whyUnsupported({ versions, platform, isSandboxed: runInThisContext("Object") !== Object });
  if (unsupported !== undefined) throw new Error(unsupported);
  const caller = new Error("for its stack");
  Error.captureStackTrace(caller, simulate);
  const file = callers()
    .find((place) => place.startsWith("/"))
    ?.replace(/:\d+$/, "");
  const settings = settingsOf(options, file === undefined ? join(process.cwd(), "test.js") : decodedPath(file));
  demand(typeof test === "function", "simulate's second argument", "a function", test);
  const result = previous.then(() => {
    settings.signal?.throwIfAborted();
    forgetOwnFiles();
    forgetResolutions();
    return withPatches(() => runSeeds(settings, test), settings.signal);
  });
  previous = result.catch(() => undefined);
  try {
    return await result;
  } catch (error) {
    // Test runners show the line of the first stack frame: that of the test, not one in here.
    if (error instanceof SimulationError) error.stack = (caller.stack ?? "").replace(/^.*$/m, () => String(error));
    throw error;
  }
}

/** The stack of an ES module has URLs, in which a space is "%20". */
function decodedPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

async function runSeeds(settings: Settings, test: TestFunction): Promise<SimulationReport> {
  const { first, count } = settings.seeds;
  const report = { fingerprints: [] as string[], faults: 0, crashes: 0 };
  // A single seed may well have no luck with its writes, so this is a failure only if it is so in all.
  let fruitless: HistoryEntry | undefined;
  for (let seed = first; seed < first + count; seed++) {
    const run = await runSeed(settings, test, seed);
    // State that outlives a run shows most in the first, where a library that the test has imported is used for the
    // first time.
    const mustRepeat = run.failure === undefined ? seed === first : run.failure.kind !== "refusal";
    if (mustRepeat) requireSame(run, await runSeed(settings, test, seed));
    if (run.failure !== undefined) throw await explain(settings, test, run);
    report.fingerprints.push(run.fingerprint);
    report.faults += run.faults.length;
    report.crashes += run.crashes;
    if (seed === first || fruitless !== undefined) fruitless = fruitlessError(run.history);
  }
  await drawPage(settings, test, first, AS_DRAWN);
  if (fruitless === undefined) return report;
  const { f, error = "" } = fruitless;
  const message = `Nothing was tested: in no seed did a ${f} succeed, or a read find anything. Its error: ${error}`;
  throw new SimulationError(message, first + count - 1, undefined);
}

function requireSame(one: Run, other: Run): void {
  if (one.fingerprint === other.fingerprint && one.failure?.kind === other.failure?.kind) return;
  throw new SimulationError(describeDifference(one, other), one.seed, (one.failure ?? other.failure)?.error);
}

async function explain(settings: Settings, test: TestFunction, failing: Run): Promise<SimulationError> {
  const { seed } = failing;
  const tries = failing.failure?.kind === "refusal" ? 0 : settings.tries;
  const shrunk = await shrinkFaults(failing, tries, (variant) => runSeed(settings, test, seed, variant));
  const run = await runSeed(settings, test, seed, shrunk.run.variant, { isWatched: true });
  // A page that cannot be written must not hide the failure.
  const page = await drawPage(settings, test, seed, shrunk.run.variant).catch((error: unknown) => String(error));
  const told = { ...shrunk, run: run.failure?.kind === failing.failure?.kind ? run : shrunk.run };
  return new SimulationError(describeFailure(failing, told, page), seed, shrunk.run.failure?.error);
}

/** Runs a seed again with a trace, if the test has asked for a page. @returns the page's path */
async function drawPage(
  settings: Settings,
  test: TestFunction,
  seed: number,
  variant: Variant,
): Promise<string | undefined> {
  if (settings.page === undefined) return undefined;
  const trace = new RetainedTrace();
  const run = await runSeed(settings, test, seed, variant, { isWatched: true, trace });
  writePage(settings.page, [...settings.programs.keys()], run, trace);
  return settings.page;
}
