import { runPlan, topologyOf } from "../../scenarios/run-plan.ts";
import { fileReplay } from "../../explain/replay-command.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { nameHarm } from "../../explain/describe-data.ts";
import type { JudgedHarm } from "../../runs/judge/data-outcome.ts";
import type { Plan } from "../../runs/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { shrinkViolation } from "../../runs/shrink/shrink-violation.ts";
import { wholeNumber } from "../../terminal/arguments.ts";
import { caseFileName, writeCase } from "../../cases/case-file.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { writeOutput } from "../../files/output-file.ts";
import { caseSubject, planSubject } from "../inputs/read-case.ts";
import { counted, findingTitle } from "../../explain/describe-problem.ts";
import { TRACE_RUN_FORM } from "../../loading/trace-options.ts";
import { text, wordsOf } from "../../terminal/usage-error.ts";
import { SEED_OPTIONS } from "../../terminal/syntax.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import { replayPlan, type Subject } from "../replay/replay-plan.ts";
import { chooseTwin } from "../replay/twin/choose-twin.ts";
import { subjectOf, violationOf } from "../replay/subject.ts";
import { databases } from "../workers/prepared-databases.ts";
import { printHeading } from "../shell/rows.ts";
import { ProgressLine } from "../shell/progress.ts";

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
        finding: { value: "KIND", help: "help-shrink-finding" },
        against: { value: "X", help: "help-shrink-against" },
        out: { value: "FILE", help: "help-shrink-out" },
        tries: { value: "N", help: "help-shrink-tries", params: { tries: DEFAULT_TRIES } },
      },
    },
    TRACE_RUN_FORM,
  ],
  maxWords: 1,
  notes: [{ help: "help-shrink-stop" }],

  async run(parsed, context) {
    const { finding, out: path, tries, against: other } = parsed.values;
    const subject = await subjectOf("shrink", parsed.words[0], parsed.values, context);
    const against = other === undefined ? undefined : await chooseTwin(other, subject.plan.topology);
    const budget = tries === undefined ? DEFAULT_TRIES : wholeNumber("tries", tries, 1, MAX_TRIES);
    const { out } = context;
    const { plan } = subject;
    printHeading(out, plan.scenario, plan.topology, wordsOf(subject.name, out.language));
    const first = await runPlan(plan, { drain: new NodeDrain(), databases });
    const kept = allowedHarmOf(first, finding ?? subject.named) ?? violationOf(subject, first, finding);
    const small = await search(plan, first, kept, budget, context);
    const file = path ?? caseFileName(plan);
    const saved = await save(file, small, kept);
    const sizes = { before: planSize(plan), after: planSize(small) };
    out.write(`  ${out.bold(out.say("shrink-result", { ...sizes, file }))}\n`);
    if (context.interrupted.aborted) return ExitCode.INTERRUPTED;
    out.write("\n");
    await replayPlan(saved, { against }, context);
    out.write(`\n${out.say("console-replay")}\n  ${out.cyan(fileReplay(file))}\n`);
    return ExitCode.AS_EXPECTED;
  },
});

/**
 * Returns the harm called `name` if the design allows it. Without a name, it returns the worst allowed harm, provided
 * that the run broke no promise.
 */
function allowedHarmOf({ verdict, data }: RunReport, name: string | undefined): JudgedHarm | undefined {
  return data.harms.find(
    ({ harm, allowed }) => allowed && (name === undefined ? verdict !== "violated" : harm === name),
  );
}

/** Saves a violation as a case. An allowed harm is saved as a bare plan, because a case must show a broken promise. */
async function save(file: string, plan: Plan, kept: Finding | JudgedHarm): Promise<Subject> {
  if ("harm" in kept) {
    writeOutput(file, `${JSON.stringify(plan, undefined, 2)}\n`);
    return { ...planSubject(text("replay-seed", { seed: plan.seed }), plan), named: kept.harm };
  }
  const { fingerprint } = await runPlan(plan, { drain: new NodeDrain(), databases });
  return caseSubject(file, writeCase(file, kept, { fingerprint, plan }, topologyOf(plan)));
}

async function search(
  plan: Plan,
  first: RunReport,
  kept: Finding | JudgedHarm,
  budget: number,
  { out, err, interrupted }: CommandContext,
): Promise<Plan> {
  const title = "harm" in kept ? out.say(`harm-${nameHarm(kept)}`) : findingTitle(kept.kind, kept.claim, out.language);
  out.write(`  ${out.say("harm" in kept ? "shrink-keeps-harm" : "shrink-keeps", { title })}\n`);
  const progress = new ProgressLine(err);
  const small = await shrinkViolation(plan, first, kept, {
    run: (candidate, maxEvents) => runPlan(candidate, { drain: new NodeDrain(), databases, maxEvents }),
    budget,
    stopped: () => interrupted.aborted,
    onTry: (tries, size) =>
      progress.show(() => err.say("shrink-progress", { tries: counted("try", tries, err.language), size })),
  });
  progress.clear();
  const tries = counted("try", small.tries, out.language);
  if (small.minimal) out.write(out.dim(`  ${out.say("shrink-minimal", { tries })}\n`));
  else out.write(`  ${out.yellow(out.say("shrink-cut-short", { tries }))}\n`);
  return small.plan;
}
