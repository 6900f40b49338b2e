import { DATA_MARKS } from "../explain/describe-data.ts";
import { counted, findingTitle, problemText, titleOfFinding } from "../explain/describe-problem.ts";
import type { HuntResult } from "./hunt-result.ts";
import type { Attempt } from "./search.ts";
import { compareNeeds, findRarestNeed } from "../runs/faults/needs.ts";
import { gravestFinding } from "../runs/judge/finding-table.ts";
import type { Message } from "../host/text/message.ts";
import { checkedMessage } from "../messages/english.ts";
import { fileReplay } from "../explain/replay-command.ts";
import { listUntested } from "../explain/summarize-tested.ts";
import { countUntestedRuns, DataTally } from "../runs/results/data-tally.ts";
import { nameFinding } from "../report/describe-known.ts";
import { identityOf, type FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { toleratesKind } from "../topologies/definition/fault-model.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { listUnmetAssertions } from "../report/hunt/unmet-assertions.ts";
import { isUnfinished, sumChecklist, withoutChecklist } from "../report/hunt/checklist-result.ts";
import type { HuntAdvice, HuntFinding } from "../report/hunt/hunt-schema.ts";
import { listDoubts } from "../report/hunt/list-doubts.ts";
import { isGap } from "../runs/results/gaps.ts";
import { findOpenRows } from "../runs/results/ledger.ts";
import { planSize } from "../runs/shrink/items.ts";
import { printDataOfRun, printDataOfRuns, printUntestedRuns } from "../terminal/print-data.ts";
import { printStory } from "../terminal/print-story.ts";
import {
  countRow,
  printLimits,
  printShortList,
  printTested,
  printTestedSummary,
  withSeed,
} from "../terminal/print-tested.ts";
import { countLines, displayWidth, printWrapped, type Terminal } from "../terminal/terminal.ts";
import { wordsOf } from "../terminal/usage-error.ts";
import { listLimitsOfHunt } from "../report/hunt/untested.ts";
import { isResumed, listAdvice, repeatCommand } from "./advice.ts";
import { printAssertions } from "./describe-assertions.ts";
import { printChecklist, printKindsOfItems } from "./describe-checklist.ts";
import { printKnown, printNewFindings, printNothingNew } from "./describe-known.ts";
import { printUnreached } from "./describe-unreached.ts";
import type { FoundCase, HuntOutcome, NewFinding } from "./hunt-design.ts";

/** The output of a hunt with one finding fits a window of this many lines. */
const MAX_LINES = 40;
/** The command itself prints its heading, announces the finding, and names the page. */
const COMMAND_LINES = 3;

export function resultOfHunt(outcome: HuntOutcome): HuntResult {
  const { request, runs, entries, allowedHarms, untried, untestedActions, known, knownRuns } = outcome;
  const { assertions, builds } = outcome.counts.tested ?? {};
  return {
    seed: request.seed,
    runs: Math.min(runs, request.search.runs),
    addedRuns: Math.max(0, runs - request.search.runs),
    scenarios: Object.fromEntries(entries.map(({ scenario, counts }) => [scenario, counts.seeds])),
    allowedHarms: allowedHarms.map((each) => ({
      harm: each.harm,
      runs: each.runs,
      beyondModel: each.beyondModel ?? false,
    })),
    untestedRuns: countUntestedRuns(entries),
    untried,
    untestedActions,
    known,
    knownRuns,
    ...(outcome.checklist && { checklist: outcome.checklist }),
    ...(outcome.procedures && { procedures: outcome.procedures }),
    ...(builds && { builds }),
    ...(outcome.unreached && { unreached: outcome.unreached }),
    ...(assertions && { unmetAssertions: listUnmetAssertions(assertions) }),
  };
}

export function listFindings({ findings }: HuntOutcome): HuntFinding[] {
  return findings.map(({ finding, need, file, runs, attempt: { number, plan } }) => ({
    ...nameFinding(identityOf(finding)),
    ...need,
    message: finding.message,
    case: typeof file === "string" ? file : null,
    runs,
    number,
    scenario: plan.scenario,
    seed: plan.seed,
  }));
}

/** Names a run that broke a promise, and its finding: by default the gravest. */
export function describeAttempt(
  out: Terminal,
  { number, plan, run, followsUp }: Attempt,
  finding?: FindingIdentity,
): string {
  const { scenario, seed } = plan;
  const title = titleOfFinding(finding ?? gravestFinding(run.findings) ?? {}, out.language);
  return out.say(followsUp === undefined ? "hunt-attempt" : "hunt-attempt-follow-up", {
    number,
    scenario,
    seed,
    title,
  });
}

/** Prints the evidence of a hunt, and the commands with which to go on. Its findings are listed last, to stay on the screen. */
export function printHunt(out: Terminal, outcome: HuntOutcome, verbose = false): void {
  for (const found of outcome.findings) {
    const { story, finding } = found;
    if (story === undefined) printWrapped(out, `  ${out.render(finding.message)}`, "    ");
    else printStory(out, story, { maxLines: verbose ? Infinity : measureRoom(out, outcome, found) });
    printFound(out, found, verbose);
  }
  printEnding(out, outcome, verbose);
}

/** Returns the number of lines that would be left for a story if its finding were the only one. */
function measureRoom(out: Terminal, outcome: HuntOutcome, found: NewFinding): number {
  const others = countLines(out.language, (counter) => {
    printFound(counter, found, false);
    printEnding(counter, { ...outcome, findings: [found], known: [] }, false);
  });
  return MAX_LINES - COMMAND_LINES - others;
}

function printEnding(out: Terminal, outcome: HuntOutcome, verbose: boolean): void {
  const { verdict, attempt, findings } = outcome;
  if (findings.length > 0 && verbose) printEffort(out, outcome);
  if (verdict === "failed" && attempt !== undefined) printFailed(out, attempt);
  else if (findings.length === 0) printSearched(out, outcome, verbose);
  if (verdict !== "failed") printChecklist(out, outcome, outcome.request.shard);
  printLimits(
    out,
    listLimitsOfHunt({ ...outcome, scenarios: outcome.entries }, out.language).filter(({ isMajor }) => isMajor),
  );
  out.write("\n");
  for (const advice of listAdvice(outcome, verbose)) printAdvice(out, advice);
  printAdvice(out, {
    message: checkedMessage(isResumed(outcome.request) ? "hunt-next-resume" : "hunt-next-repeat"),
    lines: [repeatCommand(outcome)],
  });
  if (findings.length === 0) return;
  printKnown(out, outcome);
  printNewFindings(out, { ...outcome, findings: listFindings(outcome) });
}

export function printAdvice(out: Terminal, { message, lines }: HuntAdvice): void {
  const label = out.render(message);
  const [only = "", second] = lines;
  if (second === undefined && displayWidth(`${label} ${only}`) <= out.width)
    return out.write(`${label} ${out.cyan(only)}\n`);
  printWrapped(out, label);
  for (const line of lines) out.write(`  ${out.cyan(line)}\n`);
}

function printEffort(out: Terminal, outcome: HuntOutcome): void {
  out.write("\n");
  printUntestedRuns(out, outcome.entries, "  ");
  printLists(out, outcome);
  printAssertions(out, outcome.counts.tested?.assertions, true);
}

function printFound(
  out: Terminal,
  { attempt, identity, finding, need, plan, tries, file, report }: FoundCase,
  verbose: boolean,
): void {
  out.write("\n");
  printDataOfRun(out, report, verbose);
  printWrapped(out, `${DATA_MARKS.broken} ${describeAttempt(out, attempt, finding)}`, "  ", out.red);
  // Most power losses hit a strict POSIX disk, so its absence from a case is not worth a line.
  const met = findRarestNeed(attempt.run.needs?.filter((each) => each !== "strict-posix") ?? []);
  if (compareNeeds(met, need.needs) > 0)
    printWrapped(out, `  ${out.say("hunt-needed-less", { need: out.say(`hunt-need-${met}`) })}`, "  ");
  if (identity.name !== finding.name) {
    const title = findingTitle(identity.name ?? identity.kind, identity.claim, out.language);
    printWrapped(out, `  ${out.say("hunt-named-before", { title })}`, "  ");
  }
  const [before, after] = [planSize(attempt.plan), planSize(plan)];
  const saved =
    typeof file === "string"
      ? out.say(tries > 0 && after < before ? "hunt-shrunk" : "hunt-saved", { before, after, file })
      : wordsOf(file.said, out.language);
  printWrapped(out, `  ${saved}`, "  ");
  if (typeof file === "string") out.write(`  ${out.cyan(fileReplay(file))}\n`);
}

/** Says why a run could not be judged or repeated. */
export function describeFailure({ plan: { scenario, seed }, run: { failure } }: Attempt): Message {
  const id = failure === undefined ? "hunt-nondeterministic" : "hunt-failed";
  return checkedMessage(id, { scenario, seed, reason: failure?.message ?? "" });
}

function printFailed(out: Terminal, attempt: Attempt): void {
  out.write("\n");
  printWrapped(out, `! ${out.render(describeFailure(attempt))}`, "  ", out.red);
}

/** Prints the verdict of a hunt without a finding. Without `verbose`, that takes at most five lines, apart from controls, assertions, unreached code and untested runs. */
function printSearched(out: Terminal, outcome: HuntOutcome, verbose: boolean): void {
  const { entries, counts, untried, problems, verdict, interrupted } = outcome;
  const tally = new DataTally();
  for (const { data } of entries) if (data !== undefined) tally.merge(data);
  out.write("\n");
  // A hunt with an open row cannot vouch for the data, but any harm that it has seen is a fact.
  const isUnproved = tally.summary?.state === "safe" && findOpenRows(outcome.ledger).length > 0;
  if (tally.summary !== undefined && !isUnproved) printDataOfRuns(out, tally.summary, verbose);
  printUntestedRuns(out, entries, "  ");
  // Without any run, the list of scenarios is the only explanation.
  if (verbose || (counts.seeds === 0 && !interrupted)) printLists(out, outcome);
  // A gap says itself that nothing was tested, and may need several lines for its remedy.
  else if (!problems.some((problem) => isGap(problem) && problem.kind !== "not-done")) printTestedSummary(out, counts);
  printAssertions(out, counts.tested?.assertions, verbose);
  const runs = counted("run", counts.seeds, out.language);
  const { addedRuns } = resultOfHunt(outcome);
  if (addedRuns > 0)
    printWrapped(
      out,
      `  ${out.say("hunt-added-runs", { runs: counted("run", addedRuns, out.language) })}`,
      "    ",
      out.dim,
    );
  printKnown(out, outcome);
  if (outcome.isClean) {
    const unused = [...untried.map(({ scenario }) => scenario), ...findEmptyScenarios(outcome)];
    printShortList(out, "summary-untested", [
      ...nameUntestedUpgrade(out, outcome),
      // The actions of a real program are among its major limits.
      ...(realProgramOf(outcome.request.design) === undefined ? outcome.untestedActions : []).map((name) =>
        out.say("untested-action", { name }),
      ),
      ...listUntested(counts, out.language, unused),
    ]);
    printUnreached(out, outcome.unreached ?? {}, verbose);
  }
  if (verdict === "nothing-new") return printNothingNew(out, outcome);
  if (verdict === "nothing-found") return printNothingFound(out, outcome, (outcome.request.shard?.of ?? 1) > 1);
  const stopped = outcome.knownRuns === 0 ? "hunt-interrupted" : "hunt-interrupted-known";
  const undecided = out.say(interrupted ? stopped : "hunt-undecided", { runs });
  printWrapped(out, `${DATA_MARKS.untested} ${undecided}`, "  ", out.yellow);
  const doubts = listDoubts(
    { ...outcome, ...(counts.seeds === 0 && { problems: [] }) },
    out.language,
    verbose ? Infinity : 1,
  );
  for (const doubt of doubts) printWrapped(out, `  ${doubt}`, "    ");
}

/** Only a whole and finished hunt in which the data came to no harm at all gets the tick. */
export function printNothingFound(
  out: Terminal,
  { counts, allowedHarms, checklist }: Pick<HuntOutcome, "counts" | "allowedHarms" | "checklist">,
  isPart = false,
): void {
  const finished = allowedHarms.length === 0 ? "safe" : "allowed";
  const state = isPart || isUnfinished(checklist) ? "untested" : finished;
  const paint = { safe: out.green, allowed: out.bold, untested: out.yellow }[state];
  const runs = counted("run", counts.seeds, out.language);
  printWrapped(out, `${DATA_MARKS[state]} ${out.say("hunt-nothing-found", { runs })}`, "  ", paint);
}

/** The limits name an upgrade that no run has made, but do not know that more runs would not help. */
function nameUntestedUpgrade(out: Terminal, { request: { design } }: HuntOutcome): string[] {
  const isRuledOut = realProgramOf(design)?.upgrade !== undefined && !toleratesKind(design.faultModel, "upgrade");
  return isRuledOut ? [out.say("untested-upgrade-kills")] : [];
}

/** Lists the scenarios, promises and faults that the hunt tested, and those that it did not. */
function printLists(out: Terminal, outcome: HuntOutcome): void {
  const { counts, checklist, untried, untestedActions } = outcome;
  const entries = withoutChecklist(outcome.entries, checklist);
  const note = (line: string): void => printWrapped(out, `  ${line}`, "    ", out.dim);
  if (counts.seeds > 0) {
    const items = checklist === undefined ? [] : [[sumChecklist(checklist).tried, out.say("hunt-checklist")]];
    const rows = [...items, ...entries.map((entry) => [entry.counts.seeds, entry.scenario])];
    const scenarios = out.list(rows.map(([runs, name]) => `${runs}\u00a0×\u00a0${name}`));
    for (const line of withSeed(out, `  ${countRow(out.say("hunt-runs"), counts.seeds)}`, scenarios, undefined)) {
      out.write(`${out.dim(line)}\n`);
    }
    printTested(out, counts, "  ");
  }
  for (const reason of new Set(untried.map((each) => each.reason))) {
    const names = out.list(untried.flatMap((each) => (each.reason === reason ? each.scenario : [])));
    note(out.say(`hunt-untried-${reason}`, { names }));
  }
  if (untestedActions.length > 0) note(out.say("hunt-untested-actions", { names: out.list(untestedActions) }));
  printKindsOfItems(out, checklist);
  for (const { scenario, problems } of entries) {
    const gap = problems.find(isGap);
    if (gap !== undefined) note(out.say("hunt-tested-nothing", { scenario, reason: problemText(gap, out.language) }));
  }
}

/** Returns the scenarios whose runs tested nothing. */
function findEmptyScenarios({ entries, checklist }: HuntOutcome): string[] {
  return withoutChecklist(entries, checklist)
    .filter(({ problems }) => problems.some(isGap))
    .map(({ scenario }) => scenario);
}
