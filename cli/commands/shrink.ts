import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import { fileReplay, shellWord } from "../../explain/replay-command.ts";
import { nameHarm } from "../../explain/describe-data.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { findAllowedHarm } from "../../runs/shrink/shrink-violation.ts";
import type { Shrunk } from "../../runs/shrink/shrink.ts";
import {
  carryNeed,
  shrinkFailure,
  SHRINKING_SECONDS,
  shrinkKeeping,
  tellBriefly,
  toCase,
} from "../../hunt/make-case.ts";
import type { FailingRun, Shrinking } from "../../hunt/make-case.ts";
import { printStory } from "../../terminal/print-story.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import { wholeNumber } from "../../terminal/arguments.ts";
import { saveCase, type CaseDestination } from "../../hunt/case-file.ts";
import { parseSeconds } from "../shell/duration.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { NondeterminismError } from "../run/check-determinism.ts";
import { saveReruns } from "../../hunt/saved-reruns.ts";
import { caseSubject, planSubject } from "../inputs/read-case.ts";
import { counted, titleOfFinding } from "../../explain/describe-problem.ts";
import { TRACE_RUN_FORM } from "../../loading/trace-options.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";
import { SEED_OPTIONS } from "../../terminal/syntax.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { replayPlan, type Subject } from "../replay/replay-plan.ts";
import { chooseBaseline } from "../replay/baseline/choose-baseline.ts";
import { subjectOf, violationOf } from "../replay/subject.ts";
import { withWatchedRunner } from "../workers/watched-runner.ts";
import { printHeading } from "../shell/rows.ts";
import { ProgressLine } from "../shell/progress.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";

const DEFAULT_TRIES = 20_000;
const MAX_TRIES = 10_000_000;

export const shrink = defineCommand({
  name: "shrink",
  forms: [
    { usage: "SCENARIO [--design] --seed", help: "help-shrink", options: SEED_OPTIONS },
    {
      usage: "CASE.json",
      help: "help-shrink-case",
      options: {
        variant: { value: "N", help: "help-case-variant" },
        finding: { value: "KIND", help: "help-shrink-finding" },
        against: { value: "X", help: "help-shrink-against" },
        out: { value: "FILE", writes: "case", help: "help-shrink-out" },
        tries: { value: "N", help: "help-shrink-tries", params: { tries: DEFAULT_TRIES } },
        time: { value: "10m", help: "help-shrink-time", params: { seconds: SHRINKING_SECONDS } },
      },
    },
    TRACE_RUN_FORM,
  ],
  maxWords: 1,
  notes: [{ help: "help-shrink-stop" }],

  async run(parsed, context) {
    const { finding, out: path, tries, time, against: other } = parsed.values;
    const [word] = parsed.words;
    const subject = await subjectOf("shrink", word, parsed.values, context);
    const against = other === undefined ? undefined : await chooseBaseline(other, subject.plan.topology);
    const budget = tries === undefined ? DEFAULT_TRIES : wholeNumber("tries", tries, 1, MAX_TRIES);
    const seconds = time === undefined ? undefined : parseSeconds("time", time);
    const { out } = context;
    const { plan } = subject;
    printHeading(out, plan.scenario, plan.topology, wordsOf(subject.name, out.language));
    const destination = path === undefined ? { folder: "." } : { file: path };
    const small = await shrinkWatched({ subject, finding, destination }, { budget, seconds }, context);
    if (small === undefined) return ExitCode.INTERRUPTED;
    const { file, saved } = small;
    const tried = { tries: counted("try", small.tries, out.language) };
    if (small.minimal) out.write(out.dim(`  ${out.say("shrink-minimal", tried)}\n`));
    else out.write(`  ${out.yellow(out.say("shrink-cut-short", tried))}\n`);
    const sizes = { before: planSize(plan), after: planSize(small.plan) };
    out.write(`  ${out.bold(out.say("shrink-result", { ...sizes, file }))}\n`);
    if (path === undefined && subject.isSaved === true && word !== undefined) noteOriginal(word, file, out);
    out.write("\n");
    const isInterrupted = context.interrupted.aborted;
    if (isInterrupted) {
      const story = small.failing && (await tellBriefly(small.failing));
      if (story !== undefined) printStory(out, story);
    } else {
      await replayPlan(saved, { against }, context);
      saveReruns(file, saved.reruns);
    }
    out.write(`\n${out.say("console-replay")}\n  ${out.cyan(fileReplay(file))}\n`);
    return isInterrupted ? ExitCode.INTERRUPTED : ExitCode.AS_EXPECTED;
  },
});

/** Says that a case was not replaced. The new file often has the same name, so its path alone does not show that. */
function noteOriginal(original: string, file: string, out: Terminal): void {
  // A cell of the table and a shipped case are no files of the user.
  if (!existsSync(original) || resolve(original) === resolve(file)) return;
  printWrapped(out, `  ${out.say("shrink-original-kept", { file, original, word: shellWord(original) })}`, "  ");
}

interface ShrinkRequest {
  readonly subject: Subject;
  /** The name of the finding or harm to keep, if the user has chosen one. */
  readonly finding: string | undefined;
  readonly destination: CaseDestination;
}

interface SavedPlan extends Shrunk {
  readonly file: string;
  readonly saved: Subject;
  /** Only a violation has it. */
  readonly failing?: FailingRun;
}

/** Returns undefined if the user has interrupted the first run. @throws UsageError if that run cannot be judged */
function shrinkWatched(
  request: ShrinkRequest,
  { budget, seconds }: Pick<Shrinking, "budget" | "seconds">,
  { out, err, interrupted }: CommandContext,
): Promise<SavedPlan | undefined> {
  const { plan, name } = request.subject;
  const progress = new ProgressLine(err);
  const onTry = (tries: number, size: number): void =>
    progress.show(() => err.say("shrink-progress", { tries, budget, size }));
  return withWatchedRunner(interrupted, async (run) => {
    // Nothing could end an endless loop on this thread, so the plan runs on a watched one first.
    const first = await run(plan);
    if (first?.failure !== undefined)
      throw new UsageError(text("error-not-judged", { reason: first.failure.message }, { subject: name }));
    return first && shrinkAndSave(request, { run, budget, seconds, onTry, stopped: () => interrupted.aborted }, out);
  }).finally(() => progress.clear());
}

/** Saves a violation as a case. An allowed harm is saved as a bare plan, because a case must show a broken promise. */
async function shrinkAndSave(request: ShrinkRequest, shrinking: Shrinking, out: Terminal): Promise<SavedPlan> {
  const { subject, destination } = request;
  const { plan, scenarioWord } = subject;
  const design = topologyOf(plan);
  const report = await runQuickly(design, plan);
  const harm = findAllowedHarm(report, request.finding ?? subject.named);
  if (harm !== undefined) {
    out.write(`  ${out.say("shrink-keeps-harm", { title: out.say(`harm-${nameHarm(harm)}`) })}\n`);
    const small = await shrinkKeeping(plan, report, harm, shrinking);
    const saved = { ...planSubject(text("replay-seed", { seed: plan.seed }), small.plan), named: harm.harm };
    return { ...small, file: saveCase(small.plan, destination), saved };
  }
  const finding = violationOf(subject, report, request.finding);
  out.write(`  ${out.say("shrink-keeps", { title: titleOfFinding(finding, out.language) })}\n`);
  const failing = { design, designWord: plan.topology, scenarioWord, plan, report, finding };
  const small = await shrinkFailure(failing, shrinking);
  if ("otherFingerprint" in small) throw new NondeterminismError(text("case-unrepeated"));
  const content = toCase(small, carryNeed(subject.shows, small));
  const file = saveCase(content, destination);
  return { ...small, file, saved: caseSubject(file, content), failing: small };
}
