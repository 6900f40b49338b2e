/**
 * `crashTest` tells whether what a library has saved survives crashes and faults of the disk. The library runs
 * unmodified:
 *
 * 1. node-fs/ replaces the functions of `node:fs`. It turns calls for the test's folder into system calls on a
 *    simulated disk (disk/), which knows what is synced and what is not.
 * 2. The stage (stage.ts) runs `setup`, `workload` and `check`, each as a simulated process. The workload runs once
 *    without faults, and the disk is copied after each of its calls (recording.ts).
 * 3. verify.ts leaves a test undecided that could not fail, such as one whose library answers from memory.
 * 4. explorer.ts kills the process and cuts the power at each copy. faults.ts repeats the workload with a failing call.
 *    `check` then runs on what is left, once for each distinct disk (checks.ts).
 * 5. judge.ts accepts the last acknowledged value and those under way. explain/ turns anything else into a message.
 *
 * Unlike runs/crash/, this folder needs Node, and uses the machine's clock.
 */
import { requireAwait } from "../../host/nodejs/require-await.ts";
import { formatMessage, msg, type Translatable } from "../../host/text/translatable.ts";
import { fixSharedRegion } from "../region/fix-region.ts";
import { Baseline } from "./baseline.ts";
import { caseCode, parseCase } from "./case-code.ts";
import { Checks } from "./checks.ts";
import { CrashTestError, explained, requireRows, type Line, type OwedRow } from "./crash-test-error.ts";
import { nativeCode, watchEscapes } from "./escapes.ts";
import { describeFailure } from "./explain/message.ts";
import { Explorer } from "./explorer.ts";
import type { Failure } from "./failure.ts";
import { FaultExplorer } from "./faults.ts";
import { releaseIfIdle, watchLeftovers } from "./leftovers.ts";
import { replaceFunctions } from "./node-fs/replace-functions.ts";
import { replaceExit, replaceProcess } from "./node-fs/replace-process.ts";
import { replaceRequire } from "./node-fs/replace-require.ts";
import { callingProcess, endProcesses } from "./node-fs/scope.ts";
import {
  crashTestSettingsOf,
  type CrashTestOptions,
  type CrashTestReport,
  type CrashTestSettings,
  type Unseen,
} from "./options.ts";
import { numberedCalls } from "./recording.ts";
import { catchUnhandled } from "./run-program.ts";
import { Stage } from "./stage.ts";
import { describeTimeline } from "./timeline.ts";
import { broken, verify, verifyContained } from "./verify.ts";

/** The simulated disk has the paths and the errors of POSIX. */
function isSupported(): boolean {
  return process.platform === "linux" || process.platform === "darwin";
}

if (isSupported()) {
  replaceFunctions();
  replaceProcess();
  replaceRequire();
  watchEscapes();
}

const LEFT_WORK = msg`the library was still at work after the workload, which was not tested: let the workload wait for it`;

/** Tests run one at a time, because each replaces the process's handlers for uncaught errors. */
let previous: Promise<unknown> = Promise.resolve();

/** A test that has passed, with the report's texts in a form that can be translated. */
export interface Passed {
  readonly report: CrashTestReport;
  /** The control, the escapes and the notes. */
  readonly remarks: readonly Translatable[];
}

/**
 * Tells whether what a library has saved survives the end of its process, a power loss, and faults of the disk. Runs
 * the workload on a simulated disk, and opens the library again in every state that a crash may leave there.
 *
 * @throws CrashTestError with the calls that led to a loss, or if the test cannot tell
 * @throws TypeError for invalid options
 */
export async function crashTest<T>(options: CrashTestOptions<T>): Promise<CrashTestReport> {
  const caller = new Error("for its stack");
  Error.captureStackTrace(caller, crashTest);
  try {
    return (await requireAwait("crashTest", runTest(options))).report;
  } catch (error) {
    // Test runners show the source of the first stack frame, so make that frame the user's call of `crashTest`.
    if (error instanceof CrashTestError) error.stack = (caller.stack ?? "").replace(/^.*$/m, () => String(error));
    throw error;
  }
}

/** Like {@link crashTest}, for a caller that prints the result itself. */
export function runTest<T>(options: CrashTestOptions<T>): Promise<Passed> {
  const settings = crashTestSettingsOf(options);
  if (!isSupported()) {
    throw explained([[msg`crashTest runs on Linux and macOS, not on ${process.platform}; on Windows, use WSL`]]);
  }
  const result = previous.then(async () => {
    // Vitest puts its own process.exit back for each test file. A library that calls it would then end the worker.
    const exit: unknown = Reflect.get(process, "exit");
    replaceExit();
    watchLeftovers();
    const stopCatching = catchUnhandled();
    const restoreRegion = fixSharedRegion(() => callingProcess() !== undefined);
    try {
      const stage = new Stage(settings);
      return await test(stage, settings).finally(() => {
        // The library may have caught the error, or may seem to have failed because of it.
        const { failedAssertion } = stage.world.kernel;
        if (failedAssertion !== undefined) throw failedAssertion;
      });
    } finally {
      restoreRegion();
      stopCatching();
      endProcesses();
      Reflect.set(process, "exit", exit);
      await releaseIfIdle();
    }
  });
  previous = result.catch(() => undefined);
  return result;
}

async function test(stage: Stage, settings: CrashTestSettings): Promise<Passed> {
  const { outcome: prepared } = await stage.prepare();
  if ("error" in prepared) throw broken(stage, msg`the setup failed`, prepared.error);
  const { outcome: untouched } = await stage.check(stage.untouched());
  const recording = await stage.record();
  const checks = new Checks(stage, settings, numberedCalls(recording));
  const baseline = new Baseline(stage, settings, checks, recording, untouched);
  await verify(baseline);
  const failure = await (settings.only === undefined ? explore(baseline) : repeat(baseline, settings.only));
  if (failure !== undefined) {
    const timeline = () => describeTimeline(failure, stage);
    throw explained(describeFailure(failure, checks.report), { only: caseCode(failure.where), timeline });
  }
  // Check again, because a library may start a thread only during recovery or after a fault.
  verifyContained(stage);
  const hasLeftWork = await stage.hasLeftWork(recording);
  const escapes = [...[...stage.escapes.values()].map(({ text }) => text), ...nativeCode()];
  requireRows(listOwedWork(baseline, hasLeftWork, escapes));
  if (hasLeftWork) checks.note(LEFT_WORK);
  const report = { ...checks.report, escapes: escapes.map((text) => formatMessage(text)) };
  return { report, remarks: [checks.control ?? [], escapes, checks.notes].flat() };
}

/** Returns the rows of the ledger that are known only at the end of a test. */
function listOwedWork(
  { settings, checks }: Baseline,
  hasLeftWork: boolean,
  escapes: readonly Translatable[],
): OwedRow[] {
  const { states, faults } = checks.report;
  const acceptable = (name: Unseen, isOpen: boolean, lines: readonly Line[]): OwedRow => ({
    kind: "work",
    name,
    done: !isOpen || settings.accept.includes(name),
    remedy: [...lines, [msg`If that cannot harm the saved data, add "${name}" to the option accept, which is a list.`]],
  });
  return [
    { kind: "work", name: "case", done: states + faults > 0, remedy: [[msg`no crash and no fault was tried`]] },
    acceptable("leftover-work", hasLeftWork, [[LEFT_WORK]]),
    acceptable("escapes", escapes.length > 0, [
      [msg`the library does a part of its work where the test cannot see it:`],
      ...escapes.map((text) => ["- ", text]),
    ]),
  ];
}

async function explore(baseline: Baseline): Promise<Failure | undefined> {
  const { settings, stage, checks } = baseline;
  if (settings.faults !== "only") {
    if (stage.world.hasSampledCuts) checks.note(msg`long writes were torn at a sample of their page boundaries`);
    const failure = await new Explorer(baseline).explore();
    if (failure !== undefined) return failure;
  }
  return settings.faults === false ? undefined : new FaultExplorer(baseline).explore();
}

/** Tries the case that a code names. @throws CrashTestError if there is no such case */
async function repeat(baseline: Baseline, code: string): Promise<Failure | undefined> {
  const wanted = parseCase(code);
  if (wanted === undefined) throw explained([[msg`only: "${code}" is no case; copy it from the message of a failure`]]);
  baseline.checks.note(msg`only the case "${code}" was tried`);
  const { fault } = wanted;
  const failure = await (fault === undefined
    ? new Explorer(baseline).repeat(wanted)
    : new FaultExplorer(baseline).repeat(fault));
  if (failure !== "missing") return failure;
  const calls = numberedCalls(baseline.recording);
  throw explained([[msg`only: "${code}" does not exist: the workload makes ${calls} calls, and may have changed`]]);
}
