/** What to do after a hunt. The page shows all of it, and the terminal only the next steps. */
import { basename } from "node:path";
import { fileReplay, formatCommand, seedReplay, shellWord } from "../explain/replay-command.ts";
import { SECOND } from "../host/time.ts";
import { checkedMessage } from "../messages/english.ts";
import type { HuntAdvice } from "../report/hunt/hunt-schema.ts";
import { mayHideHarm } from "../runs/judge/data-outcome.ts";
import { builtFileOf } from "../runs/program-run.ts";
import type { DataRuns } from "../runs/results/data-tally.ts";
import { planSize } from "../runs/shrink/items.ts";
import { PROFILE_SCENARIO } from "../scenarios/profile/profile-plan.ts";
import { roughly } from "../terminal/roughly.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { knownOptions } from "./describe-known.ts";
import type { HuntOutcome, HuntRequest, NewFinding } from "./hunt-design.ts";
import { isReplayedBySeed, type Attempt } from "./search.ts";

/** A plan with this many operations and faults is easy to read, so more shrinking is not worth the wait. */
const SMALL_ENOUGH = 10;
/** Most flaws of docs/benchmarks.md show within this many runs. */
const WANTED_RUNS = 1000;
/** The estimate for a checklist is rough, and a second hunt should not end just before the last item. */
const TIME_MARGIN = 1.3;
/** The items allow at least 300 ms for a failover, so a user can gain little below this time. */
const LONG_FAILOVER = SECOND;
const TIMEOUT_SETTINGS = "--election-timeout (etcd), down-after-milliseconds (Redis Sentinel), tickTime (ZooKeeper)";
const PROMISES_PAGE = "docs/writing-a-design.md#promises";
/** A program in these folders comes from a package of the system, so the user does not build it. */
const OF_PACKAGE = /^\/usr\/(s?bin|lib\w*|share)\//;

/** Whether the runs of a hunt depend on its file of `--resume`, which it has changed since. */
export function isResumed({ earlier }: HuntRequest): boolean {
  return (earlier?.runs ?? 0) > 0;
}

/** @param limits they begin with a space */
function formatHunt(request: HuntRequest, limits: string): string {
  const { word, shard, resume } = request;
  const part = shard === undefined ? "" : ` --shard ${shard.index}/${shard.of}`;
  const file = resume === undefined ? "" : ` --resume ${shellWord(resume)}`;
  return `${formatCommand("hunt", word)}${limits}${part}${file}${knownOptions(request)}`;
}

/**
 * Returns a command that repeats the hunt exactly. It limits runs and tries, even if the hunt had a time limit. No command
 * repeats a resumed hunt, so for that it returns the one that goes on.
 */
export function repeatCommand({ request, runs, findings }: HuntOutcome): string {
  if (isResumed(request)) return formatHunt(request, "");
  const needed = findings.map(({ tries, minimal }) => tries + Number(minimal));
  const tries = needed.length === 0 ? "" : ` --tries ${Math.max(...needed)}`;
  return formatHunt({ ...request, resume: undefined }, ` --seed ${request.seed} --runs ${Math.max(1, runs)}${tries}`);
}

/** @param isComplete whether to go beyond the next steps */
export function listAdvice(outcome: HuntOutcome, isComplete: boolean): HuntAdvice[] {
  const harms = listHarmReplays(outcome);
  return [
    adviseCheck(outcome),
    adviseOnPromises(outcome),
    ...(isComplete ? adviseOnCases(outcome) : []),
    ...adviseReplays(outcome),
    { message: checkedMessage("hunt-next-harm"), lines: isComplete ? harms : harms.slice(0, 1) },
    ...adviseOnUntested(outcome, isComplete),
    ...adviseInvariants(outcome),
    ...adviseBasicItems(outcome),
    ...(adviseRestOfChecklist(outcome) ?? adviseLongerHunt(outcome)),
    ...adviseTimeouts(outcome),
  ].filter(({ lines }) => lines.length > 0);
}

function listCases(findings: readonly NewFinding[]): string[] {
  return findings.flatMap(({ file }) => (typeof file === "string" ? file : []));
}

function adviseCheck({ request, findings }: HuntOutcome): HuntAdvice {
  const built = builtFileOf(request.design);
  return {
    message:
      built === undefined || OF_PACKAGE.test(built)
        ? checkedMessage("hunt-next-cases")
        : checkedMessage("hunt-next-build", { file: basename(built) }),
    lines: listCases(findings).length === 0 ? [] : [formatCommand("run", "--cases", request.cases)],
  };
}

/** Many servers lose recent writes or serve old values by design, and a new user would take that for a bug. */
function adviseOnPromises({ request, findings }: HuntOutcome): HuntAdvice {
  const isOfDefault =
    realProgramOf(request.design)?.hasDefaultPromises === true &&
    findings.some(({ finding }) => finding.promise === "durable" || finding.promise === "linearizable");
  return { message: checkedMessage("hunt-next-promises"), lines: isOfDefault ? [PROMISES_PAGE] : [] };
}

function adviseOnCases({ request, findings, hasEndedAtFinding }: HuntOutcome): HuntAdvice[] {
  const cases = listCases(findings);
  const large = listCases(findings.filter(({ minimal, plan }) => !minimal && planSize(plan) > SMALL_ENOUGH));
  const known = hasEndedAtFinding ? cases.map(shellWord).join(" ") : "";
  return [
    {
      message: checkedMessage(
        builtFileOf(request.design) === undefined ? "hunt-next-replay" : "hunt-next-replay-built",
      ),
      lines: cases.map((file) => `${fileReplay(file)} --messages`),
    },
    {
      message: checkedMessage("hunt-next-shrink"),
      lines: large.map((file) => formatCommand("shrink", file, "--out", file)),
    },
    {
      message: checkedMessage("hunt-next-known"),
      lines: known === "" ? [] : [`${formatCommand("hunt", request.word)} --known ${known}`],
    },
  ];
}

/** Names the runs that matter, but have no saved case. Only the whole hunt repeats one that has avoided a need. */
function adviseReplays({ request, verdict, findings, attempt, stalled }: HuntOutcome): HuntAdvice[] {
  const replay = (run: Attempt | undefined): string[] =>
    run !== undefined && isReplayedBySeed(run) ? [seedReplay(run.plan.scenario, request.word, run.plan.seed)] : [];
  const isUnsaved = listCases(findings).length === 0 || verdict === "failed";
  const hasFailedInProfile = attempt?.plan.scenario === PROFILE_SCENARIO && attempt.run.verdict === "failed";
  const hasLog = hasFailedInProfile && realProgramOf(request.design) !== undefined;
  return [
    {
      message: checkedMessage("hunt-next-log"),
      lines: hasLog ? [`${seedReplay(PROFILE_SCENARIO, request.word, 0)} --all`] : [],
    },
    { message: checkedMessage("hunt-next-run"), lines: isUnsaved ? replay(attempt) : [] },
    { message: checkedMessage("hunt-next-stalled"), lines: replay(stalled) },
  ];
}

/** Returns a command for each harm that the design allows, the worst first, unless the hunt has found worse. */
function listHarmReplays({ allowedHarms, entries, request, attempt, verdict, hasAvoided }: HuntOutcome): string[] {
  if (hasAvoided || (attempt !== undefined && verdict !== "undecided")) return [];
  return allowedHarms.flatMap(({ harm, smallestSeed: seed, fingerprint }) => {
    // An item of the checklist may have the same seed as another run.
    const isThatRun = (each: DataRuns): boolean => each.smallestSeed === seed && each.fingerprint === fingerprint;
    const { scenario = "" } = entries.find(({ data }) => data?.harms.some(isThatRun)) ?? {};
    return scenario === PROFILE_SCENARIO ? [] : `${seedReplay(scenario, request.word, seed)} --finding ${harm}`;
  });
}

/** A short output mentions untested runs only if the hunt has no finding, and names one only if it may hide harm. */
function adviseOnUntested(outcome: HuntOutcome, isComplete: boolean): HuntAdvice[] {
  const { request, findings, untestedAttempts, attempt: deciding } = outcome;
  const isUrgent = ({ run }: Attempt): boolean => findings.length === 0 && mayHideHarm(run.data?.reason ?? "undecided");
  const others = untestedAttempts.filter((each) => each !== deciding);
  const shown = isComplete ? others : others.filter(isUrgent).slice(0, 1);
  const hasAvoided = shown.some(({ avoided }) => avoided !== undefined);
  return [
    {
      message: checkedMessage("hunt-next-untested"),
      lines: shown.filter(isReplayedBySeed).map(({ plan }) => seedReplay(plan.scenario, request.word, plan.seed)),
    },
    {
      message: checkedMessage("hunt-next-untested-avoided"),
      lines: hasAvoided ? [formatCommand("hunt", request.word)] : [],
    },
  ];
}

function adviseInvariants({ suggestedInvariants: names }: HuntOutcome): HuntAdvice[] {
  if (names.length === 0) return [];
  return [{ message: checkedMessage("hunt-next-invariants"), lines: [`invariants: [${names.join(", ")}],`] }];
}

/** A hunt whose limit the user has not chosen needs its whole checklist anyway. */
function adviseBasicItems({ request, verdict, runs, basicRuns = 0 }: HuntOutcome): HuntAdvice[] {
  if (verdict !== "undecided" || runs >= basicRuns || request.hasDefaultLimit === true) return [];
  // A hunt with a file goes on where this one has ended.
  const limit = ` --seed ${request.seed} --runs ${request.resume === undefined ? basicRuns : basicRuns - runs}`;
  return [{ message: checkedMessage("hunt-next-basic"), lines: [formatHunt(request, limit)] }];
}

/** Returns undefined unless the hunt has ended within its checklist. */
function adviseRestOfChecklist(outcome: HuntOutcome): HuntAdvice[] | undefined {
  const { request, verdict, checklist, checklistSeconds } = outcome;
  if (checklist === undefined || checklistSeconds === undefined || verdict === "failed") return undefined;
  const { spent, left } = checklistSeconds;
  const time = roughly(left);
  const past = { ...request, known: request.known ?? (outcome.hasEndedAtFinding ? [] : undefined) };
  // Without the items for disks, nobody knows the limit that would reach the end.
  if (checklist.isPartial)
    return [
      { message: checkedMessage("hunt-next-checklist-partial", { time }), lines: [formatHunt(past, " --time 1h")] },
    ];
  // A hunt with a file goes on where this one has ended.
  const [seconds, runs] = request.resume === undefined ? [spent, 0] : [0, outcome.runs];
  const limit =
    request.search.seconds === Infinity
      ? ` --seed ${request.seed} --runs ${checklist.runsNeeded - runs}`
      : ` --time ${formatTimeLimit(TIME_MARGIN * (seconds + left))}`;
  return [{ message: checkedMessage("hunt-next-checklist", { time }), lines: [formatHunt(past, limit)] }];
}

function adviseTimeouts({ waiting, verdict }: HuntOutcome): HuntAdvice[] {
  if (
    waiting === undefined ||
    waiting.share <= 1 / 2 ||
    waiting.failover < LONG_FAILOVER ||
    verdict === "found" ||
    verdict === "failed"
  )
    return [];
  const params = { percent: Math.round(100 * waiting.share), time: waiting.failover };
  return [{ message: checkedMessage("hunt-next-timeouts", params), lines: [TIMEOUT_SETTINGS] }];
}

function formatTimeLimit(seconds: number): string {
  const minutes = Math.ceil(seconds / 60);
  return minutes < 120 ? `${minutes}m` : `${Math.ceil(minutes / 60)}h`;
}

/** Suggests a time if the time limit has ended the hunt of a program after few runs. */
function adviseLongerHunt({ request, verdict, runs }: HuntOutcome): HuntAdvice[] {
  const { design, search } = request;
  const hasMadeFew = runs < Math.min(search.runs, WANTED_RUNS / 2);
  const hasPassed = verdict === "nothing-found" || verdict === "nothing-new";
  if (realProgramOf(design) === undefined || !hasPassed || !hasMadeFew) return [];
  const time = formatTimeLimit((search.seconds * WANTED_RUNS) / runs);
  const params = { runs: runs === 1 ? "count-run-one" : "count-run", count: runs, wanted: WANTED_RUNS };
  return [{ message: checkedMessage("hunt-next-longer", params), lines: [formatHunt(request, ` --time ${time}`)] }];
}
