import { msg, type Translatable } from "../../checkers/translatable.ts";
import { caseCode, parseCase } from "./case-code.ts";
import { Checks } from "./checks.ts";
import { CrashTestError, explained, type Line } from "./crash-test-error.ts";
import { codeOf } from "./disk/system-error.ts";
import { explainEscapes, watchEscapes } from "./escapes.ts";
import { Explorer, type Failure } from "./explorer.ts";
import { FaultExplorer } from "./faults.ts";
import { Judge } from "./judge.ts";
import { describeFailure } from "./message.ts";
import { replaceFunctions } from "./node-fs/replace-functions.ts";
import { endIncarnations } from "./node-fs/scope.ts";
import { settingsOf, type CrashTestOptions, type CrashTestReport, type Settings } from "./options.ts";
import { describeTimeline } from "./timeline.ts";
import { describeError, describeValue, sameOutcome, type Outcome } from "./outcome.ts";
import { Stage, type CrashPoint, type Recording } from "./recording.ts";
import { catchUnhandled } from "./run-program.ts";

replaceFunctions();
watchEscapes();

/** Tests run one after the other, because each takes over what happens to errors that nobody handles. */
let previous: Promise<unknown> = Promise.resolve();

/**
 * Tells whether what a library has saved survives the end of its process, a power loss, and faults of the disk. Runs the workload
 * on a simulated disk, and opens the library again in every state that a crash may leave there.
 *
 * @throws CrashTestError with the calls that led to a loss
 * @throws TypeError for invalid options
 */
export async function crashTest<T>(options: CrashTestOptions<T>): Promise<CrashTestReport> {
  const settings = settingsOf(options);
  const caller = new Error("for its stack");
  Error.captureStackTrace(caller, crashTest);
  const run = async (): Promise<CrashTestReport> => {
    const stopCatching = catchUnhandled();
    try {
      return await test(settings);
    } catch (error) {
      // Test runners show the line of the first stack frame: that of the test, not one in here.
      if (error instanceof CrashTestError) error.stack = (caller.stack ?? "").replace(/^.*$/m, () => String(error));
      throw error;
    } finally {
      stopCatching();
      endIncarnations();
    }
  };
  const result = previous.then(run);
  previous = result.catch(() => undefined);
  return result;
}

async function test(settings: Settings): Promise<CrashTestReport> {
  const stage = new Stage(settings);
  const prepared = await stage.prepare();
  if ("error" in prepared) throw broken(msg`the setup failed`, prepared);
  const untouched = await stage.checkUntouched();
  const recording = await stage.record();
  await verify(stage, recording, untouched);
  const judge = new Judge(settings.promise, untouched, recording.saved);
  const checks = new Checks(stage, settings, recording.calls.length);
  const explorer = new Explorer(stage, settings, recording, judge, checks);
  const faults = new FaultExplorer(stage, settings, recording, untouched, checks);
  const failure =
    settings.only === undefined
      ? ((settings.faults === "only" ? undefined : await explorer.explore()) ??
        (settings.faults === false ? undefined : await faults.explore()))
      : await repeat(settings.only, recording, explorer, faults);
  const { report } = checks;
  if (failure !== undefined)
    throw explained(describeFailure(failure, report), {
      only: caseCode(failure.where),
      timeline: () => describeTimeline(failure, stage),
    });
  return report;
}

/** Makes sure that the test can tell something. @throws CrashTestError if it cannot */
async function verify(stage: Stage, recording: Recording, untouched: Outcome): Promise<void> {
  const { calls, saved, outcome, incarnation } = recording;
  if ("error" in outcome) {
    const reasons = explainEscapes(incarnation, codeOf(outcome.error) === "ENOENT");
    throw broken(msg`the workload failed, although nothing was wrong with the disk`, outcome, reasons);
  }
  if (calls.length === 0) {
    const inMemory = msg`it may keep data in memory when NODE_ENV is "test", as lowdb's presets do`;
    const reasons = reasonLines([...explainEscapes(incarnation, true), inMemory]);
    throw explained([[msg`the workload changed nothing in its folder`], ...reasons]);
  }
  if (saved.length === 0) {
    throw explained([[msg`the workload never called saved(): call it with the saved value after each save`]]);
  }
  const last = { value: saved.at(-1) };
  const { outcome: found } = await stage.check(stage.copy((recording.points.at(-1) as CrashPoint).volume));
  if (!sameOutcome(found, last)) {
    const wanted = msg`the workload ended with saved(${describeValue(last.value)})`;
    if ("error" in found) throw broken(msg`${wanted}, but check failed, without any crash`, found);
    throw explained([[msg`${wanted}, but check returned ${describeValue(found.value)}, without any crash`]]);
  }
  if (!sameOutcome(await stage.checkUntouched(), untouched)) {
    throw explained([
      [msg`check found saved data in the untouched folder: the library keeps it in memory.`],
      [msg`Load the library anew in check, for example with vi.resetModules() and import().`],
    ]);
  }
}

/** Tries the case that a code names. @throws CrashTestError if there is no such case */
async function repeat(
  code: string,
  recording: Recording,
  explorer: Explorer,
  faults: FaultExplorer,
): Promise<Failure | undefined> {
  const wanted = parseCase(code);
  if (wanted === undefined) throw explained([[msg`only: "${code}" is no case; copy it from the message of a failure`]]);
  if (wanted.fault !== undefined) return faults.strike(wanted.fault.call, wanted.fault.name);
  const failure = await explorer.repeat(wanted);
  if (failure === "missing") {
    const { length } = recording.calls;
    throw explained([[msg`only: "${code}" does not exist: the workload makes ${length} calls, and may have changed`]]);
  }
  return failure;
}

function broken(
  what: Translatable,
  { error }: { readonly error: unknown },
  reasons: readonly Translatable[] = [],
): CrashTestError {
  const more = reasons.length === 0 ? [] : reasonLines(reasons);
  return explained([[msg`${what}: ${describeError(error)}`], ...more], { cause: error });
}

function reasonLines(reasons: readonly Translatable[]): Line[] {
  return [[msg`Possible reasons:`], ...reasons.map((reason) => ["- ", reason])];
}
