import { realProgramOf } from "../../../topologies/definition/real-program.ts";
import type { Repository, Commit } from "../../project/repository.ts";
import { chosenSteps, type Story } from "../../../explain/story/story.ts";
import { withProgramPaths } from "../../../explain/baseline/acts.ts";
import { compareRuns, type BaselineComparison } from "../../../explain/baseline/compare-runs.ts";
import { memoryDifferences, type MemoryDifference } from "../../../explain/baseline/memory.ts";
import { compareResults, type Results } from "../../../explain/baseline/same-operation.ts";
import type { Trouble, BaselineRun } from "../../../explain/baseline/baseline-run.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import type { CommandContext } from "../../shell/command.ts";
import { recordProgram } from "../../../files/worker-program.ts";
import type { Baseline } from "./choose-baseline.ts";
import { recordAtCommit } from "./record-at-commit.ts";
import { record, type Answer, type Recorded } from "./record.ts";

/**
 * The result of the plan on the baseline, which is the design or commit that `--against` names.
 *
 * - "fails": the baseline shows the same problem.
 * - "fails-otherwise": the baseline breaks a different promise.
 * - "undecided": the baseline's run tests nothing.
 * - "unfit" and "broken": the plan could not be run on the baseline.
 */
export type BaselineResult = "passes" | "fails" | "fails-otherwise" | "undecided" | "unfit" | "broken";

/** The search for the first commit at which the plan fails. */
export interface Search {
  /** Undefined if it fails only with the uncommitted edits. */
  readonly bad: Commit | undefined;
  readonly good: Commit;
  readonly tried: number;
  readonly skipped: readonly (Commit & { readonly reason: string; readonly isSuspect: boolean })[];
}

/** A run beside its baseline. After a search, both are runs of commits. */
export interface Against {
  readonly twin: Baseline;
  readonly plan: Plan;
  readonly result: BaselineResult;
  /** Why the baseline has no run, or what goes wrong in it. */
  readonly reason: string | undefined;
  readonly search?: Search | undefined;
  /** What goes wrong in the run under examination. */
  readonly trouble: Trouble | undefined;
  /** Why there is no record of the run under examination, as when its code loops for ever. */
  readonly unrecorded?: string | undefined;
  readonly comparison?: BaselineComparison;
  /** If only the baseline has a problem: what becomes of the operation that shows it. */
  readonly results?: Results | undefined;
  /** How the nodes' in-memory state differed while both runs still took the same steps. */
  readonly memory?: { readonly time: number; readonly fields: readonly MemoryDifference[] } | undefined;
  /** The places in the plan of the faults that made a difference in the run under examination, but not in the baseline. */
  readonly missed?: readonly number[];
  readonly isSameFingerprint?: boolean;
  /** If the baseline is a commit: the diff from its code to the code of the run under examination. */
  readonly patch?: string | undefined;
}

/** What a replay is about. */
export interface Replayed {
  readonly plan: Plan;
  readonly finding?: Finding | undefined;
  readonly story?: Story | undefined;
}

/** Runs a plan on its baseline, and compares the two runs. If commits lie between them, it finds the first bad one. */
// oxlint-disable-next-line complexity
export async function runBaseline(
  twin: Baseline,
  replayed: Replayed,
  { out, err, interrupted }: CommandContext,
): Promise<Against> {
  const { plan, finding, story } = replayed;
  const recorder = { language: out.language, interrupted };
  const runs = new Map<string, Recorded>();
  const current = twin.is === "commit" ? twin.source.repository.cleanHead() : undefined;
  /** @param version a commit, a mode or a file; undefined for the design under examination */
  const ask = async (version: string | undefined, more: { readonly step?: number } = {}): Promise<Answer> => {
    if (interrupted.aborted) return { is: "broken", reason: "" };
    if (version === undefined || version === current) return record(recordProgram, plan, { ...recorder, ...more });
    if (twin.is === "commit") return recordAtCommit(twin.source, version, plan, { ...recorder, ...more }, err);
    return record(recordProgram, { ...plan, topology: version }, { ...recorder, ...more });
  };
  const runAt = async (version: string): Promise<Recorded> => {
    const recorded = runs.get(version) ?? ((await ask(version)) as Recorded);
    runs.set(version, recorded);
    return recorded;
  };
  const named = twin.is === "commit" ? twin.commit.hash : twin.name;
  let [own, other] = await Promise.all([ask(undefined) as Promise<Recorded>, runAt(named)]);
  if (current !== undefined) runs.set(current, own);
  const troubleIn = (recorded: Recorded): Trouble | undefined => {
    const troubles = recorded.is === "run" ? recorded.run.troubles : [];
    const named = troubles.filter(({ name }) => name === (story?.finding ?? story?.harm?.harm ?? finding?.kind));
    return named.find(({ time }) => time === finding?.time) ?? named[0] ?? troubles[0];
  };
  // Look for the same harm in another mode too, because that mode may pass only because its promises allow the harm.
  const names = [troubleIn(own)?.name, twin.is === "mode" ? story?.harm?.harm : undefined];
  const judge = (recorded: Recorded) => judged(recorded, names, out);
  const atBaseline = judge(other);
  let search: Search | undefined;
  let patch: string | undefined;
  if (twin.is === "commit") {
    const { repository } = twin.source;
    const commitOf = (hash: string): Commit => repository.commit(hash) as Commit;
    const markOf = async (hash: string): Promise<Mark> => MARKS[judge(await runAt(hash)).result] ?? "skipped";
    const head = repository.commit("HEAD")?.hash ?? twin.commit.hash;
    const base = repository.mergeBase(twin.commit.hash, head) ?? head;
    // Bisect only a violation or a failed run. An allowed harm depends on timing, so no commit is to blame for it.
    const isBroken = own.is === "run" && ["violated", "failed"].includes(own.run.verdict);
    const isOnlySuspect = head === current && base === named && repository.history(head, [base]).length === 1;
    const isWorthIt =
      isBroken &&
      (atBaseline.result === "fails" || (atBaseline.result === "passes" && base !== head && !isOnlySuspect));
    const mark = isWorthIt ? await markOf(base) : "skipped";
    const goesBack = mark === "bad" && atBaseline.result === "fails";
    const good = goesBack ? await findPassingAncestor(repository, base, markOf) : mark === "good" ? base : undefined;
    if (good !== undefined) {
      const found = await bisect(repository, good, goesBack ? base : head, markOf);
      const skipped = [...runs].flatMap(([hash, recorded]) => {
        const { result, reason = out.say("twin-tests-nothing") } = judge(recorded);
        return result in MARKS ? [] : { ...commitOf(hash), reason, isSuspect: found.suspects.includes(hash) };
      });
      const bad = found.bad === undefined ? undefined : commitOf(found.bad);
      search = { bad, good: commitOf(found.good), tried: runs.size, skipped };
      [own, other] = [bad === undefined ? own : await runAt(bad.hash), await runAt(found.good)];
    }
    patch = repository.patch(search?.good.hash ?? twin.commit.hash, search?.bad?.hash);
  }
  const trouble = troubleIn(own);
  const head = {
    twin,
    plan,
    ...atBaseline,
    search,
    trouble,
    patch,
    unrecorded: own.is === "run" ? undefined : own.reason,
  };
  if (own.is !== "run" || other.is !== "run" || head.result === "unfit") return head;
  const steps = story && chosenSteps(story).map((step) => step.record);
  // Two modes differ from the start in many irrelevant ways, so focus their comparison on the story's steps.
  const told = twin.is === "mode" ? steps : undefined;
  const mountPoint = realProgramOf(topologyOf(plan))?.mountPoint;
  const actsIn = ({ acts }: BaselineRun) => (mountPoint === undefined ? acts : withProgramPaths(acts, mountPoint));
  const comparison = compareRuns(actsIn(own.run), actsIn(other.run), trouble && { ...trouble, steps }, told);
  const step = Math.min(comparison.lastCommonStep ?? Infinity, trouble?.step ?? Infinity);
  const hasMemory = twin.is !== "mode" && trouble !== undefined && step > 0;
  const versions = hasMemory ? [search?.bad?.hash, search?.good.hash ?? named] : [];
  const [mine, theirs] = (await Promise.all(versions.map((version) => ask(version, { step })))).map((answer) =>
    answer.is === "memory" ? answer.memory : undefined,
  );
  const fields = mine && theirs ? memoryDifferences(mine, theirs, (comparison.parting ?? comparison.first)?.host) : [];
  const playsPart = (host: string): boolean =>
    host === comparison.first?.host || story?.machines.includes(host) !== false;
  const repaired = trouble === undefined ? other.run.troubles[0]?.operation : undefined;
  return {
    ...head,
    results: repaired && compareResults(own.run.acts, other.run.acts, repaired),
    comparison: { ...comparison, after: comparison.after.filter(({ host }) => playsPart(host)) },
    memory: mine === undefined || fields.length === 0 ? undefined : { time: mine.time, fields },
    missed: missedFaults(own.run, other.run),
    isSameFingerprint: own.run.fingerprint === other.run.fingerprint,
  };
}

const MARKS: Partial<Record<BaselineResult, Mark>> = { passes: "good", fails: "bad" };

function judged(
  recorded: Recorded,
  names: readonly (string | undefined)[],
  out: CommandContext["out"],
): Pick<Against, "result" | "reason"> {
  if (recorded.is !== "run") return { result: recorded.is, reason: recorded.reason };
  const { run, lacks } = recorded;
  if (lacks.length > 0) return { result: "unfit", reason: out.say("twin-lacks", { operations: lacks.join(", ") }) };
  const same = run.troubles.find(({ name }) => names.includes(name));
  if (same !== undefined) return { result: "fails", reason: out.render(same.message) };
  const [first] = run.troubles;
  if (run.verdict === "violated" || run.verdict === "failed") {
    return {
      result: "fails-otherwise",
      reason: first === undefined ? out.say("run-is-failed") : out.render(first.message),
    };
  }
  return { result: run.verdict === "unknown" ? "undecided" : "passes", reason: undefined };
}

function missedFaults(own: BaselineRun, other: BaselineRun): number[] {
  return own.fates.flatMap((fate, at) => (fate === "fired" && (other.fates[at] ?? fate) !== fate ? at : []));
}

/** "skipped": the commit does not build, or says nothing about this failure. */
type Mark = "good" | "bad" | "skipped";

/** How far to go back from a commit that fails too. Each commit that is tried may have to be built. */
const DISTANCES = [1, 2, 4, 8, 16, 32, 64];

/** Returns an earlier commit at which the plan passes; undefined if none of those that it tries does. */
async function findPassingAncestor(
  repository: Repository,
  bad: string,
  markOf: (hash: string) => Promise<Mark>,
): Promise<string | undefined> {
  const line = repository
    .ask("rev-list", "--first-parent", `--max-count=${Math.max(...DISTANCES) + 1}`, bad)
    ?.split("\n") ?? [bad];
  let [failing, skipped] = [0, 0];
  for (const distance of DISTANCES.map((each) => Math.min(each, line.length - 1))) {
    const mark = await markOf(line[distance] as string);
    if (mark === "good") return line[distance];
    if (mark === "bad") failing = distance;
    else if (skipped <= failing) skipped = distance;
  }
  // Doubling the distance may have jumped over all passing commits, to before the design existed. Bisect that gap.
  while (skipped - failing > 1) {
    const middle = Math.floor((failing + skipped) / 2);
    const mark = await markOf(line[middle] as string);
    if (mark === "good") return line[middle];
    if (mark === "bad") failing = middle;
    else skipped = middle;
  }
  return undefined;
}

interface Bisection {
  /** The earliest commit that was found to fail; undefined if only the work tree does. */
  readonly bad: string | undefined;
  /** The commit to compare it with: its parent, or the nearest earlier one that passes. */
  readonly good: string;
  /** Skipped commits between the two, each of which may be the first bad one too. */
  readonly suspects: readonly string[];
}

/**
 * Finds the first commit at which a plan fails, also within merged branches.
 *
 * @param good a commit at which it passes, and from which `head` descends
 * @param head a commit that fails, or that of the failing work tree. It is run too, because the work tree may have
 *   edits
 */
async function bisect(
  repository: Repository,
  good: string,
  head: string,
  markOf: (hash: string) => Promise<Mark>,
): Promise<Bisection> {
  const goods = [good];
  const skipped = new Set<string>();
  let bad: string | undefined;
  for (;;) {
    const left = repository.history(bad ?? head, goods).filter((hash) => hash !== bad);
    const open = left.filter((hash) => !skipped.has(hash));
    // Try `head` first: most often the uncommitted edits are to blame, and this one run shows that.
    const next = bad === undefined && open[0] === head ? head : open[Math.floor(open.length / 2)];
    if (next === undefined) {
      const nearest = repository
        .history(bad ?? head, [`${good}^@`])
        .filter((hash) => hash !== bad && !left.includes(hash));
      // An ancestor of a good commit was only assumed to be good, so run it before using it for the comparison.
      for (const hash of nearest.slice(0, 2))
        if ((await markOf(hash)) === "good") return { bad, good: hash, suspects: left };
      return { bad, good, suspects: left };
    }
    const mark = await markOf(next);
    if (mark === "good") goods.push(next);
    else if (mark === "bad") bad = next;
    else skipped.add(next);
  }
}
