import { join } from "node:path";
import { requireAwait } from "../../host/nodejs/require-await.ts";
import { findOpenRows } from "../../checkers/results/ledger.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { SimulateOptions, SimulationReport, Sim } from "./api.ts";
import { describeDifference, describeFailure } from "./failure/describe.ts";
import { writePage } from "./failure/page.ts";
import { plainError, plainText } from "./failure/plain-text.ts";
import { shrinkFaults } from "./faults/shrink.ts";
import type { OwedRow } from "./history.ts";
import { forgetOwnFiles } from "./loader/file-cache.ts";
import { forgetResolutions } from "./loader/resolve.ts";
import { demand, simulateSettingsOf, type SimulateSettings } from "./options.ts";
import { afterOtherPatches, withPatches } from "./patches/install.ts";
import { currentProcess } from "./process/current.ts";
import { callers } from "./process/refusal.ts";
import { AS_DRAWN, runSeed, type Run, type TestFunction, type Variant } from "./run-seed.ts";
import { thisPlatform, whyUnsupported } from "./supported.ts";

/** A seed has failed, or does not repeat. The message tells the run; `cause` is the error that ended it. */
export class SimulationError extends Error {
  override readonly name = "SimulationError";
  readonly seed: number;

  constructor(message: string, seed: number, cause: unknown) {
    super(plainText(message), cause === undefined ? {} : { cause });
    this.seed = seed;
  }
}

/**
 * Runs Node programs on simulated machines, and a test on a machine beside them, once for each seed.
 *
 * @throws SimulationError at the first seed that fails
 * @throws TypeError for invalid options
 */
export async function simulate(options: SimulateOptions, test: (sim: Sim) => unknown): Promise<SimulationReport> {
  currentProcess()?.refuse("called simulate()", "but a simulation cannot contain another");
  const unsupported = whyUnsupported(thisPlatform());
  if (unsupported !== undefined) throw new Error(unsupported);
  const caller = new Error("for its stack");
  Error.captureStackTrace(caller, simulate);
  const files = callers().flatMap((place) => (place.startsWith("/") ? place.replace(/:\d+$/, "") : []));
  const settings = simulateSettingsOf(options, files[0] ?? join(process.cwd(), "test.js"), files);
  demand(typeof test === "function", "simulate's second argument", "a function", test);
  const result = afterOtherPatches(() => {
    settings.signal?.throwIfAborted();
    forgetOwnFiles();
    forgetResolutions();
    return withPatches(() => runSeeds(settings, test), settings.signal);
  });
  try {
    return await requireAwait("simulate", result);
  } catch (error) {
    // Test runners show the line of the first stack frame: that of the test, not one in here.
    if (error instanceof SimulationError) error.stack = (caller.stack ?? "").replace(/^.*$/m, () => String(error));
    throw error;
  }
}

async function runSeeds(settings: SimulateSettings, test: TestFunction): Promise<SimulationReport> {
  const { first, count } = settings.seeds;
  const report = { fileSystem: settings.fileSystem, fingerprints: [] as string[], faults: 0, crashes: 0 };
  // In one seed, faults may make every write fail. The test fails for that only if it happens in all seeds.
  const ledger: OwedRow[] = [];
  // The leftover work that a watched run has found harmless. Later seeds need no second run for the same work.
  const harmless = new Set<string>();
  for (let seed = first; seed < first + count; seed++) {
    const run = await runSeed(settings, test, seed, AS_DRAWN, { goesOn: true });
    // Failing seeds and the first seed run twice, to check that they repeat. State that outlives a run shows best in
    // the first seed, where the libraries that the test has imported are used for the first time.
    const mustRepeat = run.failure === undefined ? seed === first : run.failure.kind !== "refusal";
    const isSuspect = run.suspects.some((suspect) => !harmless.has(suspect));
    const watching = { isWatched: isSuspect, goesOn: isSuspect };
    const again = mustRepeat || isSuspect ? await runSeed(settings, test, seed, AS_DRAWN, watching) : run;
    if (again.failure?.kind === "unfinished") throw await explain(settings, test, again);
    requireSame(run, again);
    if (run.failure !== undefined) throw await explain(settings, test, run);
    for (const suspect of run.suspects) harmless.add(suspect);
    report.fingerprints.push(run.fingerprint);
    report.faults += run.faults.length;
    report.crashes += run.crashes;
    ledger.push(...run.ledger);
  }
  await drawPage(settings, test, { seed: first, variant: AS_DRAWN, failure: undefined });
  const open = findOpenRows(ledger);
  if (open.length === 0) return report;
  const lines = ledger.filter((row) => open.includes(row)).map(({ missing }) => `Nothing was tested: ${missing}`);
  throw new SimulationError(lines.join("\n"), first + count - 1, undefined);
}

function requireSame(one: Run, other: Run): void {
  if (one.fingerprint === other.fingerprint && one.failure?.kind === other.failure?.kind) return;
  throw new SimulationError(describeDifference(one, other), one.seed, (one.failure ?? other.failure)?.error);
}

async function explain(settings: SimulateSettings, test: TestFunction, found: Run): Promise<SimulationError> {
  const { seed, failure } = found;
  const watch = async (run: Run): Promise<Run> => {
    const watched = await runSeed(settings, test, seed, run.variant, { isWatched: true });
    // A failure that came from outside the simulation may not repeat. Then keep the original run.
    return watched.failure?.kind === run.failure?.kind ? watched : run;
  };
  // A run that has tried to reach the real world is not repeated, and one with unfinished work was watched already.
  const needsSearch = failure?.kind !== "refusal" && failure?.kind !== "unfinished";
  const failing = needsSearch ? await watch(found) : found;
  // Two hangs are the same only if they are in the same line, which only watched runs know.
  const rerun = (variant: Variant): Promise<Run> =>
    runSeed(settings, test, seed, variant, { isWatched: failure?.kind === "stuck" });
  const shrunk = needsSearch ? await shrinkFaults(failing, settings.tries, rerun) : undefined;
  // Without the faults that the test itself calls for, the same error may well have another reason.
  const isTelling =
    shrunk !== undefined && (shrunk.run.faults.length > 0 || failing.faults.every(({ isDrawn }) => isDrawn));
  const told = isTelling && shrunk.run !== failing ? await watch(shrunk.run) : failing;
  // A page that cannot be written must not hide the failure.
  const page = await drawPage(settings, test, told).catch((error: unknown) => String(error));
  const cause = failure?.kind === "crash" ? plainError(failure.error) : failure?.error;
  return new SimulationError(describeFailure(failing, shrunk, told, page), seed, cause);
}

/** Runs a seed again with a trace, if the test has asked for a page. @returns the page's path */
async function drawPage(
  settings: SimulateSettings,
  test: TestFunction,
  { seed, variant, failure }: Pick<Run, "seed" | "variant" | "failure">,
): Promise<string | undefined> {
  if (settings.page === undefined) return undefined;
  const trace = new RetainedTrace();
  const run = await runSeed(settings, test, seed, variant, {
    isWatched: true,
    goesOn: failure?.kind === "unfinished",
    trace,
  });
  writePage(settings.page, [...settings.programs.keys()], run, trace);
  return settings.page;
}
