import { isDeepStrictEqual } from "node:util";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { isWithin } from "../files/resolve-path.ts";
import type { Baseline } from "./baseline.ts";
import { explained, requireRows, type CrashTestError, type Line } from "./crash-test-error.ts";
import { isNumbered } from "./disk/disk-call.ts";
import { ROOT } from "./disk/root.ts";
import { codeOf, isSimulatedError } from "./disk/system-error.ts";
import { nativeCode } from "./escapes.ts";
import { filesOf } from "./folder-content.ts";
import { describeOutcome } from "./judge.ts";
import { describeError, describeValue, sameOutcome, type ProgramOutcome } from "./outcome.ts";
import { endOf, type ProgramRecording } from "./recording.ts";
import type { Stage } from "./stage.ts";

const LOAD_ANEW: Line = [
  msg`Load the library anew in workload and in check, for example with vi.resetModules() and import().`,
];
const PER_PATH: Line = [
  msg`The library keeps an instance or data for each path in memory, which a real restart would lose.`,
];

const PLAIN_DATA: Line = [
  msg`Pass what was saved to saved(), and return what was read from check, both as plain data.`,
];

/**
 * Checks that the crash test is able to detect a loss, because a pass would otherwise mean nothing.
 * Example: a library that answers from a cache in memory returns the saved value even from an empty disk.
 *
 * @throws CrashTestError if the test could not detect a loss
 */
export async function verify(baseline: Baseline): Promise<void> {
  await verifyWorkload(baseline);
  verifyContained(baseline.stage);
  await verifyCheck(baseline);
  const { recording, stage, checks } = baseline;
  const { changes } = endOf(recording);
  if (filesOf(stage.untouched()).size === 0 && recording.saves.every((save) => save.changes === changes)) {
    checks.note(
      msg`nothing was written after the first saved(), so no old data was at risk: save twice, or add a setup`,
    );
  }
}

/** @throws CrashTestError if a thread or a program was to work in the test's folder */
export function verifyContained({ escapes }: Stage): void {
  const reasons = [...escapes.values()].filter(({ concernsFolder }) => concernsFolder);
  const remedy = [
    [msg`the library does a part of its work where the test cannot see it:`],
    ...reasons.map(({ text }) => ["- ", text]),
    [msg`Let it work in the thread of the test, if it has an option for that.`],
  ];
  requireRows([{ kind: "work", name: "in-folder", done: reasons.length === 0, remedy }]);
}

/** Returns the error for a program that failed although no crash or fault was tried. */
export function broken(
  stage: Stage,
  what: Translatable,
  error: unknown,
  lines = reasonsFor(stage, error),
): CrashTestError {
  return explained([[msg`${what}: ${describeError(error)}`], ...lines], { cause: error });
}

async function verifyWorkload({ stage, recording }: Baseline): Promise<void> {
  const { saves, outcome } = recording;
  if (!hasWorked(recording)) {
    const isPerPath = stage.escapes.size === 0 && hasWorked(await stage.recordElsewhere());
    const lines = isPerPath ? [PER_PATH, LOAD_ANEW] : undefined;
    if ("error" in outcome) {
      throw broken(stage, msg`the workload failed, although nothing was wrong with the disk`, outcome.error, lines);
    }
    const remedy = [[msg`the workload changed nothing in its folder`], ...(lines ?? reasonsFor(stage))];
    requireRows([{ kind: "work", name: "change", done: false, remedy }]);
  }
  const remedy = [[msg`the workload never called saved(): call it with the saved value after each save`]];
  requireRows([{ kind: "work", name: "save", done: saves.length > 0, remedy }]);
}

function hasWorked({ calls, outcome }: ProgramRecording): boolean {
  const changesFolder = ({ call }: ProgramRecording["calls"][number]): boolean =>
    isNumbered(call) && call.kind !== "sync" && isWithin("to" in call ? call.to : call.path, ROOT);
  return "value" in outcome && calls.some(changesFolder);
}

async function verifyCheck(baseline: Baseline): Promise<void> {
  const { stage, recording, untouched, judge, checks } = baseline;
  const last = judge.values.at(-1) as { readonly value: unknown };
  const saved = (): Volume => stage.copy(endOf(recording).volume);
  const opened = await stage.check(saved());
  const { outcome: found } = opened;
  if (!sameOutcome(found, last)) {
    const isPerPath = sameOutcome((await stage.checkElsewhere(saved())).outcome, last);
    const lines = isPerPath ? [PER_PATH, LOAD_ANEW] : undefined;
    const shown = describeValue(last.value, "value" in found ? found.value : undefined);
    const wanted = msg`the workload ended with saved(${shown})`;
    if ("error" in found) throw broken(stage, msg`${wanted}, but check failed, without any crash`, found.error, lines);
    const returned = msg`${wanted}, but check returned ${describeValue(found.value, last.value)}, without any crash`;
    throw explained([[returned], ...(lines ?? reasonLines(unseenWork(stage)))]);
  }
  const { outcome: rolledBack } = await stage.check(stage.untouched());
  const inMemory = [[msg`check found saved data in the untouched folder: the library keeps it in memory.`], LOAD_ANEW];
  requireRows([{ kind: "control", name: "restart", done: sameOutcome(rolledBack, untouched), remedy: inMemory }]);
  checks.control = await findCaughtControl(baseline, rolledBack);
  const blind = msg`every saved value is ${describeOutcome(untouched)}, which check also returns for an empty folder: no loss would show`;
  requireRows([{ kind: "control", name: "loss", done: checks.control !== undefined, remedy: [[blind], PLAIN_DATA] }]);
  verifyDistinct(baseline);
  const hasWritten = recording.calls.some(({ call }) => call.kind === "write");
  if (hasWritten && !readsContent(await stage.check(saved()))) await verifyNoCache(baseline);
}

/**
 * Harms the data on purpose, and returns the sentence about the mildest harm that `check` notices. A workload that only
 * rewrites the data of its setup needs an empty folder. With the promise "whole", `check` may look for damage alone.
 *
 * @param rolledBack what `check` has found on the disk from before the saves
 */
async function findCaughtControl(baseline: Baseline, rolledBack: ProgramOutcome): Promise<Translatable | undefined> {
  const { stage, settings, recording } = baseline;
  const isCaught = (found: ProgramOutcome): boolean =>
    recording.saves.some(({ value }) => !sameOutcome({ value }, found));
  if (isCaught(rolledBack))
    return msg`the test can fail: check noticed a disk that was rolled back to before the saves`;
  if (isCaught((await stage.check(stage.empty())).outcome))
    return msg`the test can fail: check noticed an emptied folder`;
  if (settings.promise !== "whole") return undefined;
  const { outcome } = await stage.check(await stage.garble(endOf(recording).volume));
  return isCaught(outcome) ? msg`the test can fail: check noticed files that were overwritten with garbage` : undefined;
}

/**
 * Rejects a test whose saved values are all undefined or all `{}`, because the saves cannot be told apart. An object
 * with only private fields or inherited getters becomes `{}` when it is cloned.
 */
function verifyDistinct({ stage, settings, untouched, recording: { saves } }: Baseline): void {
  if (settings.promise !== "durable" || saves.length < 2) return;
  for (const blank of [undefined, {}]) {
    if (!saves.every(({ value }) => isDeepStrictEqual(value, blank))) continue;
    // The workload may be one that removes the data of its setup.
    if (filesOf(stage.untouched()).size > 0 && !sameOutcome(untouched, { value: blank })) continue;
    const blind = msg`every saved value is ${describeValue(blank)}, so the loss of a later save would not show`;
    requireRows([{ kind: "control", name: "later-loss", done: false, remedy: [[blind], PLAIN_DATA] }]);
  }
}

/**
 * Rejects a library that answers from memory. Call this if `check` found the last value without reading a file, which
 * is legitimate only if the value follows from file names and sizes.
 */
async function verifyNoCache({ stage, recording, judge, checks }: Baseline): Promise<void> {
  const [, first, ...later] = judge.values as [ProgramOutcome, ProgramOutcome, ...ProgramOutcome[]];
  const { point, busy } = recording.saves[0] as ProgramRecording["saves"][number];
  const last = later.at(-1) ?? first;
  const hasMoreToDo = point !== undefined && !busy && point.acknowledged < recording.saves.length;
  const knowsFuture = hasMoreToDo && !sameOutcome(first, last) && sameOutcome(await checks.peek(point.volume), last);
  const isCached = knowsFuture || readsContent(await stage.checkElsewhere(stage.copy(endOf(recording).volume)));
  const remedy = [[msg`check found saved data without reading it: the library keeps it in memory.`], LOAD_ANEW];
  requireRows([{ kind: "control", name: "restart", done: !isCached, remedy }]);
  checks.note(msg`check reads the content of no file, so damaged content would not show`);
}

function readsContent({ calls }: ProgramRecording): boolean {
  return calls.some(({ call }) => call.kind === "read");
}

function unseenWork({ escapes }: Stage): Translatable[] {
  return escapes.size > 0 ? [...escapes.values()].map(({ text }) => text) : nativeCode();
}

/**
 * Lists reasons why a library's calls may not have reached the simulated disk.
 *
 * @param error undefined if it made none
 */
function reasonsFor(stage: Stage, error?: unknown): Line[] {
  const unseen = unseenWork(stage);
  const code = codeOf(error);
  if (code === "EXDEV") return reasonLines([msg`the temporary folder is another file system, as on many machines`]);
  if (stage.escapes.size > 0 || code === "ERR_SQLITE_ERROR") return reasonLines(unseen);
  const copied = msg`it may have copied functions of node:fs before they were replaced: import faultline/crash first`;
  const inMemory = msg`it may keep data in memory when NODE_ENV is "test", as lowdb's presets do`;
  if (error === undefined) return reasonLines([...unseen, copied, inMemory]);
  // A call that bypasses the simulation gets one of these errors, because the test's folder is not on the real disk.
  const isMissing = ["ENOENT", "ENOTDIR", "EPERM", "EACCES", "EROFS"].includes(code ?? "") && !isSimulatedError(error);
  return reasonLines(isMissing ? [...unseen, copied] : unseen);
}

function reasonLines(reasons: readonly Translatable[]): Line[] {
  return reasons.length === 0 ? [] : [[msg`Possible reasons:`], ...reasons.map((reason) => ["- ", reason])];
}
