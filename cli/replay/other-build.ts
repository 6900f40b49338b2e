/** Replays a run with another build of Faultline, or of the real server, than that with which it was found. */
import { build } from "../../files/build.ts";
import { listChangedFolders, nameFromAdapter } from "../../hunt/case-folders.ts";
import { hasFindingOf } from "../../hunt/retest-case.ts";
import type { Case } from "../../runs/plans/case.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { hashProgram } from "../../runs/program-hashes.ts";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import { labelled, type Terminal } from "../../terminal/terminal.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { variantSubject } from "../inputs/read-case.ts";
import type { CommandContext } from "../shell/command.ts";
import { ProgressLine } from "../shell/progress.ts";
import { withWatchedRunner } from "../workers/watched-runner.ts";
import type { Subject } from "./replay-plan.ts";

export function printNote(err: Terminal, words: string): void {
  err.write(`${labelled(err.say("replay-note"), err.yellow, words)}\n`);
}

export function noteOtherBuild(
  other: string,
  note: "replay-seed-build" | "replay-case-build",
  { err }: CommandContext,
): void {
  if (!build.startsWith(other.slice(0, build.length))) printNote(err, err.say(note, { build, other }));
}

/** Says in which ways the server of a plan differs from that with which its case was saved. */
export function describeOtherProgram(saved: Case, plan: Plan, err: Terminal): string[] {
  const { program, libraries: before = {}, folders, otherPrograms = {}, start } = saved;
  const present = realProgramOf(topologyOf(plan));
  if (program === undefined || present === undefined) return [];
  const { version } = present;
  const { program: hash, libraries, ...now } = hashProgram(present);
  // Another version has other libraries and files too, which would only distract.
  if (saved.version !== undefined && saved.version !== version)
    return [err.say("replay-other-version", { saved: saved.version, version: version ?? hash })];
  const notes = program === hash ? [] : [err.say("wasi-other-program", { saved: program, hash })];
  const changed = Object.keys({ ...before, ...libraries }).filter((name) => before[name] !== libraries[name]);
  if (changed.length > 0) notes.push(err.say("linux-other-libraries", { names: changed.join(", ") }));
  const differing =
    folders === undefined ? [] : listChangedFolders(folders, nameFromAdapter(now.folders, plan.topology));
  if (differing.length > 0) notes.push(err.say("folder-other-content", { names: differing.join(", ") }));
  for (const [option, savedHash] of Object.entries(otherPrograms))
    if (now.otherPrograms[option] !== savedHash) notes.push(err.say("wasi-other-program-of", { option }));
  for (const [option, savedHash] of Object.entries(start ?? {}))
    if (now.start[option] !== savedHash) notes.push(err.say("replay-other-start", { option }));
  return notes;
}

/**
 * Another program has another timing, so it may pass the plan of a case and still have the bug. Returns the first variant
 * that shows the case's finding then. Otherwise it returns the case, with the number of variants that have passed.
 */
export function chooseVariant(subject: Subject, variants: number, { err, interrupted }: CommandContext) {
  const { shows, idleFaults = [] } = subject.saved ?? {};
  if (shows === undefined || subject.hasOtherProgram !== true || variants === 0) return subject;
  const progress = new ProgressLine(err);
  return withWatchedRunner(interrupted, async (run): Promise<Subject> => {
    const exact = await run(subject.plan);
    if (exact === undefined || exact.failure !== undefined || exact.verdict === "violated") return subject;
    let passedVariants = 0;
    for (let variant = 1; variant <= variants && !interrupted.aborted; variant++) {
      progress.show(() => err.say("replay-progress-variant", { variant, variants }));
      const varied = variantSubject(subject, variant);
      const result = await run(varied.plan);
      // A fault may wait for a step that this program never takes. Such a run has not tested the bug.
      const wasInjected = (result?.idleFaults ?? []).every((place) => idleFaults.includes(place));
      if (result?.verdict === "holds" && wasInjected) passedVariants++;
      if (result?.verdict !== "violated" || !hasFindingOf(result, shows)) continue;
      progress.clear();
      printNote(err, err.say("replay-variant-fails", { variant }));
      return varied;
    }
    return { ...subject, passedVariants };
  }).finally(() => progress.clear());
}
