import { basename } from "node:path";
import { DATA_MARKS } from "../explain/describe-data.ts";
import { counted, findingTitle, problemText } from "../explain/describe-problem.ts";
import type { HuntResult } from "./hunt-result.ts";
import type { Attempt } from "./search.ts";
import { gravestFinding } from "../runs/judge/finding-table.ts";
import type { MessageId } from "../messages/english.ts";
import { fileReplay, seedReplay, shellWord } from "../explain/replay-command.ts";
import { listUntested } from "../explain/summarize-tested.ts";
import { countUntestedRuns, DataTally } from "../runs/results/data-tally.ts";
import type { FindingIdentity } from "../runs/judge/finding-identity.ts";
import { toleratesKind } from "../topologies/fault-model.ts";
import { builtFileOf } from "../runs/program-run.ts";
import { isGap } from "../runs/results/gaps.ts";
import { planSize } from "../runs/shrink/items.ts";
import { SURVEY_SCENARIO } from "../scenarios/design-survey.ts";
import { printDataOfRun, printDataOfRuns, printUntestedRuns } from "../terminal/print-data.ts";
import { printStory } from "../terminal/print-story.ts";
import { countRow, printShortList, printTested, printTestedSummary, withSeed } from "../terminal/print-tested.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";
import { wordsOf } from "../terminal/usage-error.ts";
import { listUnmetAssertions, printAssertions } from "./describe-assertions.ts";
import { knownOptions, printKnown, printNewFindings, printNothingNew } from "./describe-known.ts";
import type { FoundCase, HuntOutcome } from "./hunt-design.ts";

/** A plan with this many operations and faults is easy to read, so more shrinking is not worth the wait. */
const SMALL_ENOUGH = 10;
/** Most flaws of docs/benchmarks.md show within this many runs. */
const WANTED_RUNS = 1000;

export function resultOfHunt(outcome: HuntOutcome): HuntResult {
  const { request, runs, entries, allowedHarms, untried, untestedActions, known, knownRuns } = outcome;
  const { assertions, builds } = outcome.counts.tested ?? {};
  return {
    seed: request.seed,
    runs,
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
    ...(builds && { builds }),
    ...(assertions && { unmetAssertions: listUnmetAssertions(assertions) }),
  };
}

/** Returns a command that repeats the hunt exactly. It limits runs and tries, even if the hunt had a time limit. */
export function repeatCommand({ request, runs, findings }: HuntOutcome): string {
  const needed = findings.map(({ tries, minimal }) => tries + Number(minimal));
  const tries = needed.length === 0 ? "" : ` --tries ${Math.max(...needed)}`;
  const limits = `--seed ${request.seed} --runs ${Math.max(1, runs)}${tries}`;
  return `npx faultline hunt ${shellWord(request.word)} ${limits}${knownOptions(request)}`;
}

/** Names a run that broke a promise, and its finding: by default the gravest. */
export function describeAttempt(out: Terminal, { number, plan, run }: Attempt, finding?: FindingIdentity): string {
  const { scenario, seed } = plan;
  const { kind = "", claim } = finding ?? gravestFinding(run.findings) ?? {};
  return out.say("hunt-attempt", { number, scenario, seed, title: findingTitle(kind, claim, out.language) });
}

/**
 * Prints the evidence of a hunt, then its verdict, and then the commands with which to go on. The output of a hunt that
 * went on past new findings is long, so its verdict comes last, where it stays on the screen.
 */
export function printHunt(out: Terminal, outcome: HuntOutcome, verbose = false): void {
  const { request, verdict, attempt, stalled, findings } = outcome;
  if (findings.length > 0) printFindings(out, outcome, verbose);
  if (verdict === "failed" && attempt !== undefined) printFailed(out, attempt);
  else if (findings.length === 0) printSearched(out, outcome, verbose);
  out.write("\n");
  const suggest = (id: MessageId, command: string): void => out.write(`${out.say(id)}\n  ${out.cyan(command)}\n`);
  const replay = ({ plan }: Attempt): string => seedReplay(plan.scenario, request.word, plan.seed);
  const saved = findings.flatMap(({ file, minimal, plan }) =>
    typeof file === "string" ? [{ file, isLarge: !minimal && planSize(plan) > SMALL_ENOUGH }] : [],
  );
  if (saved.length > 0) {
    const built = builtFileOf(request.design);
    const replays = saved.map(({ file }) => `${fileReplay(file)} --messages`).join("\n  ");
    suggest(built === undefined ? "hunt-next-replay" : "hunt-next-replay-built", replays);
    const large = saved.filter(({ isLarge }) => isLarge).map(({ file }) => shellWord(file));
    if (large.length > 0)
      suggest("hunt-next-shrink", large.map((file) => `npx faultline shrink ${file} --out ${file}`).join("\n  "));
    if (built !== undefined) printWrapped(out, out.say("hunt-next-build", { file: basename(built) }));
    suggest("hunt-next-cases", `npx faultline run --cases ${shellWord(request.cases)}`);
  }
  const isUnsaved = saved.length === 0 || verdict === "failed";
  if (isUnsaved && attempt !== undefined && attempt.plan.scenario !== SURVEY_SCENARIO)
    suggest("hunt-next-run", replay(attempt));
  if (stalled !== undefined && stalled.plan.scenario !== SURVEY_SCENARIO) suggest("hunt-next-stalled", replay(stalled));
  const harms = attempt === undefined || verdict === "undecided" ? listHarmReplays(outcome) : [];
  if (harms.length > 0) suggest("hunt-next-harm", harms.slice(0, verbose ? undefined : 1).join("\n  "));
  suggestInvariants(out, outcome);
  suggestLongerHunt(out, outcome);
  if (request.known === undefined && saved[0] !== undefined)
    out.write(`${out.say("hunt-next-known", { option: out.cyan(`--known ${shellWord(saved[0].file)}`) })}\n`);
  suggest("hunt-next-repeat", repeatCommand(outcome));
  if (request.known === undefined || findings.length === 0) return;
  out.write("\n");
  printNewFindings(out, outcome);
}

function suggestInvariants(out: Terminal, { suggestedInvariants }: HuntOutcome): void {
  if (suggestedInvariants.length === 0) return;
  printWrapped(out, out.say("hunt-next-invariants"));
  out.write(`  ${out.cyan(`invariants: [${suggestedInvariants.join(", ")}],`)}\n`);
}

/** Suggests a time if the time limit has ended the hunt of a program after few runs. */
function suggestLongerHunt(out: Terminal, { request, verdict, runs }: HuntOutcome): void {
  const { design, word, search } = request;
  const hasMadeFew = runs < Math.min(search.runs, WANTED_RUNS / 2);
  const hasPassed = verdict === "nothing-found" || verdict === "nothing-new";
  if (design.wasiProgram === undefined || !hasPassed || !hasMadeFew) return;
  const minutes = Math.ceil((search.seconds * WANTED_RUNS) / runs / 60);
  const time = minutes < 120 ? `${minutes}m` : `${Math.round(minutes / 60)}h`;
  printWrapped(out, out.say("hunt-next-longer", { runs: counted("run", runs, out.language), wanted: WANTED_RUNS }));
  out.write(`  ${out.cyan(`npx faultline hunt ${shellWord(word)} --time ${time}${knownOptions(request)}`)}\n`);
}

/** The only finding of a hunt is also its verdict. */
function printFindings(out: Terminal, outcome: HuntOutcome, verbose: boolean): void {
  const hasGoneOn = outcome.request.known !== undefined;
  const printEffort = (): void => {
    printUntestedRuns(out, outcome.entries, "  ");
    if (verbose) printLists(out, outcome);
    else printTestedSummary(out, outcome.counts);
  };
  for (const found of outcome.findings) {
    printEvidence(out, found, verbose);
    if (!hasGoneOn) printEffort();
    printFound(out, found);
    if (found.runs > 1)
      out.write(`  ${out.say("hunt-met-again", { runs: counted("run", found.runs, out.language) })}\n`);
  }
  if (!hasGoneOn) return;
  out.write("\n");
  printEffort();
  printAssertions(out, outcome.counts.tested?.assertions, verbose);
  printKnown(out, outcome);
}

function printEvidence(out: Terminal, { report, finding, story }: FoundCase, verbose: boolean): void {
  if (story === undefined) printWrapped(out, `  ${out.render(finding.message)}`, "    ");
  // Omit the story's advice to shrink the run, because the hunt has already done so.
  else printStory(out, story);
  out.write("\n");
  printDataOfRun(out, report.data, verbose);
}

function printFound(out: Terminal, { attempt, identity, plan, file }: FoundCase): void {
  printWrapped(out, `${DATA_MARKS.broken} ${describeAttempt(out, attempt, identity)}`, "  ", out.red);
  const [before, after] = [planSize(attempt.plan), planSize(plan)];
  const saved =
    typeof file === "string"
      ? out.say(after < before ? "hunt-shrunk" : "hunt-saved", { before, after, file })
      : wordsOf(file.said, out.language);
  printWrapped(out, `  ${saved}`, "  ");
}

function printFailed(out: Terminal, { plan: { scenario, seed }, run: { failure } }: Attempt): void {
  const id = failure === undefined ? "hunt-nondeterministic" : "hunt-failed";
  out.write("\n");
  printWrapped(out, `! ${out.say(id, { scenario, seed, reason: failure?.message ?? "" })}`, "  ", out.red);
}

/** Prints the verdict of a hunt without a finding. Without `verbose`, that takes at most five lines, apart from assertions and untested runs. */
function printSearched(out: Terminal, outcome: HuntOutcome, verbose: boolean): void {
  const { entries, counts, untried, problems, verdict, interrupted } = outcome;
  const tally = new DataTally();
  for (const { data } of entries) if (data !== undefined) tally.merge(data);
  out.write("\n");
  if (tally.summary !== undefined) printDataOfRuns(out, tally.summary, verbose);
  printUntestedRuns(out, entries, "  ");
  // Without any run, the list of scenarios is the only explanation.
  if (verbose || (counts.seeds === 0 && !interrupted)) printLists(out, outcome);
  // A gap says itself that nothing was tested, and may need several lines for its remedy.
  else if (!problems.some(isGap)) printTestedSummary(out, counts);
  printAssertions(out, counts.tested?.assertions, verbose);
  const runs = counted("run", counts.seeds, out.language);
  printKnown(out, outcome);
  if (verdict === "nothing-found" || verdict === "nothing-new") {
    const unused = [...untried.map(({ scenario }) => scenario), ...findEmptyScenarios(outcome)];
    printShortList(out, "summary-untested", [
      ...nameUntestedUpgrade(out, outcome),
      ...outcome.untestedActions.map((name) => out.say("untested-action", { name })),
      ...listUntested(counts, out.language, unused),
    ]);
    if (verdict === "nothing-new") return printNothingNew(out, outcome);
    // Only a design whose data came to no harm at all gets the tick.
    const state = outcome.allowedHarms.length === 0 ? "safe" : "allowed";
    const paint = state === "safe" ? out.green : out.bold;
    printWrapped(out, `${DATA_MARKS[state]} ${out.say("hunt-nothing-found", { runs })}`, "  ", paint);
    return;
  }
  const stopped = outcome.knownRuns === 0 ? "hunt-interrupted" : "hunt-interrupted-known";
  const undecided = out.say(interrupted ? stopped : "hunt-undecided", { runs });
  printWrapped(out, `${DATA_MARKS.untested} ${undecided}`, "  ", out.yellow);
  if (counts.seeds === 0) return;
  for (const problem of verbose ? problems : problems.slice(0, 1)) {
    printWrapped(out, `  ${problemText(problem, out.language)}`, "    ");
  }
}

/** Whoever names an old build takes its upgrade for tested, so this comes before all else that was not. */
function nameUntestedUpgrade(out: Terminal, { request: { design }, counts }: HuntOutcome): string[] {
  const hasUpgraded = counts.faults.some((fault) => fault.class === "upgrade" && fault.fired > 0);
  if (design.wasiProgram?.upgrade === undefined || hasUpgraded) return [];
  return [out.say(toleratesKind(design.faultModel, "upgrade") ? "untested-upgrade" : "untested-upgrade-kills")];
}

/** Lists the scenarios, promises and faults that the hunt tested, and those that it did not. */
function printLists(out: Terminal, outcome: HuntOutcome): void {
  const { entries, counts, untried, untestedActions } = outcome;
  const note = (line: string): void => printWrapped(out, `  ${line}`, "    ", out.dim);
  if (counts.seeds > 0) {
    const scenarios = out.list(entries.map((entry) => `${entry.counts.seeds}\u00a0×\u00a0${entry.scenario}`));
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
  for (const { scenario, problems } of entries) {
    const gap = problems.find(isGap);
    if (gap !== undefined) note(out.say("hunt-tested-nothing", { scenario, reason: problemText(gap, out.language) }));
  }
}

/** Returns the scenarios whose runs tested nothing. */
function findEmptyScenarios({ entries }: HuntOutcome): string[] {
  return entries.filter(({ problems }) => problems.some(isGap)).map(({ scenario }) => scenario);
}

/** Returns a command for each harm that the design allows, the worst first. */
function listHarmReplays({ allowedHarms, entries, request }: HuntOutcome): string[] {
  return allowedHarms.flatMap(({ harm, smallestSeed: seed }) => {
    // No two runs that a hunt has drawn have the same seed.
    const { scenario = "" } = entries.find(({ data }) => data?.harms.some((each) => each.smallestSeed === seed)) ?? {};
    return scenario === SURVEY_SCENARIO ? [] : `${seedReplay(scenario, request.word, seed)} --finding ${harm}`;
  });
}
