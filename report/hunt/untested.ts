/** Lists all that a hunt did not test, each with its remedy. The terminal has one line for the minor limits. */
import { describeUntestedRuns } from "../../explain/describe-data.ts";
import { createLimit, describeLimitsOfRuns, type Limit, type LimitKind } from "../../explain/describe-limits.ts";
import { problemText } from "../../explain/describe-problem.ts";
import { listMainFailures } from "../../explain/summarize-tested.ts";
import { faultName, say, type Language } from "../../messages/render.ts";
import { countUntestedRuns } from "../../runs/results/data-tally.ts";
import { isGap, missesByClass } from "../../runs/results/gaps.ts";
import { findOpenRows } from "../../runs/results/ledger.ts";
import {
  findEmptyNodes,
  findIdleInvariants,
  GOAL_KINDS,
  NOTHING_TESTED,
  type MissReason,
} from "../../runs/results/tested.ts";
import { describePlace } from "../../topologies/definition/assertion.ts";
import { withoutChecklist } from "./checklist-result.ts";
import type { HuntSummary } from "./hunt-summary.ts";
import { listPromiseResults } from "./promise-results.ts";
import { listUnmetAssertions } from "./unmet-assertions.ts";
import { describeUncalled } from "./unreached.ts";

/** The part of a hunt's summary that shows its limits. */
type EndedHunt = Pick<HuntSummary, "counts" | "scenarios" | "untried" | "untestedActions" | "hasEndedAtFinding"> & {
  readonly findings: readonly unknown[];
  readonly tolerated?: HuntSummary["tolerated"];
  readonly checklist?: HuntSummary["checklist"] | undefined;
  readonly unreached?: HuntSummary["unreached"] | undefined;
};

type Named = readonly [kind: LimitKind, names: readonly string[]];

const KIND_OF_MISS: Readonly<Record<MissReason, LimitKind>> = {
  vain: "faults-missed",
  "not-due": "faults-missed",
  withheld: "faults-beyond",
  "no-role": "faults-no-target",
  "no-action": "faults-no-target",
  "no-target": "faults-no-target",
  "no-program": "faults-missed",
  unsupported: "faults-unsupported",
};

/** These mostly need more runs. More time gives none to a hunt that stops at a finding. */
const NEEDING_RUNS: ReadonlySet<LimitKind> = new Set([
  "points",
  "promises",
  "assertions",
  "faults-missed",
  "declared-faults",
  "actions",
  "scenarios-empty",
]);

export function listLimitsOfHunt(hunt: EndedHunt, language: Language): Limit[] {
  const { tested = NOTHING_TESTED } = hunt.counts;
  // A goal that the hunt owes is no limit of its verdict, but the reason for it.
  const owed = findOpenRows(tested.ledger).filter(({ kind }) => kind === "declared-fault" || kind === "action");
  const goals = (tested.goals ?? []).filter((goal) => !owed.some(({ name }) => name === goal.name));
  const major = describeLimitsOfRuns({ ...tested, goals }, language);
  const all = [
    ...findCode(hunt),
    ...findChecks(hunt, language),
    ...findFaults(hunt, language),
    ...findWork(hunt, language),
  ];
  const kinds = new Set(all.flatMap(([kind, names]) => (names.length > 0 ? kind : [])));
  const minor = [...kinds]
    .filter((kind) => !major.some((limit) => limit.kind === kind))
    .map((kind) =>
      createLimit(kind, [...new Set(all.flatMap(([own, names]) => (own === kind ? names : [])))], language),
    );
  return [...major, ...minor].map((limit) => ({
    ...limit,
    // A hunt that ends at its first finding has had no time for its goals, and claims nothing about them.
    ...(hunt.hasEndedAtFinding && GOAL_KINDS.some((kind) => kind === limit.kind) && { isMajor: false }),
    ...(hunt.findings.length > 0 &&
      NEEDING_RUNS.has(limit.kind) && { remedy: say(language, "hunt-page-repair-first") }),
  }));
}

function findCode({ unreached }: EndedHunt): Named[] {
  return [
    ["functions", (unreached?.functions?.uncalled ?? []).map(describeUncalled)],
    ["points", unreached?.points?.unreached ?? []],
  ];
}

function findChecks({ counts, scenarios }: EndedHunt, language: Language): Named[] {
  const { tested = NOTHING_TESTED } = counts;
  const untested = listPromiseResults(counts).filter(({ state }) => state === "untested");
  const promises = tested.promises
    .filter(({ property }) => untested.some(({ name }) => name === property))
    .flatMap(({ property: names, status }) =>
      status === "judged"
        ? []
        : say(language, "tested-because", { names, reason: say(language, `tested-status-${status}`) }),
    );
  const assertions = listUnmetAssertions(tested.assertions).map((each) =>
    say(language, `hunt-assertion-${each.reason}`, {
      type: each.type,
      statement: each.message,
      place: describePlace(each),
    }),
  );
  const runs = describeUntestedRuns(countUntestedRuns(scenarios), language);
  return [
    ["promises", promises],
    ["invariants", findIdleInvariants(tested)],
    ["assertions", assertions],
    ["storage", findEmptyNodes(tested)],
    ["data", runs === undefined ? [] : [runs]],
  ];
}

function findFaults({ counts, tolerated }: EndedHunt, language: Language): Named[] {
  const { faults, tested = NOTHING_TESTED } = counts;
  const injected = new Set(faults.filter(({ fired }) => fired > 0).map((fault) => fault.class));
  const misses = missesByClass(tested.missedFaults).filter((miss) => !injected.has(miss.class));
  const planned = new Set([...injected, ...misses.map((miss) => miss.class)]);
  // A reader takes these failures for tested, so they are named even if no plan had them.
  const upgrade = { name: "upgrade", kinds: ["upgrade"] } as const;
  const expected = [...(tested.builds === undefined ? [] : [upgrade]), ...listMainFailures(tested)];
  const unplanned = expected.filter(({ kinds }) => !kinds.some((kind) => planned.has(kind)));
  return [
    ...unplanned.map(({ name, kinds }): Named => {
      const isTolerated = kinds.some((kind) => tolerated?.includes(kind) !== false);
      return [isTolerated ? "faults-missed" : "faults-beyond", [say(language, `untested-${name}`)]];
    }),
    ...misses.map((miss): Named => [KIND_OF_MISS[miss.reason], [faultName(miss.class, language)]]),
  ];
}

function findWork(hunt: EndedHunt, language: Language): Named[] {
  const { counts, scenarios, checklist, untried, untestedActions } = hunt;
  const { operations, writtenAt = [] } = counts.tested ?? NOTHING_TESTED;
  const working = new Set(operations.filter(({ succeeded }) => succeeded > 0).map(({ op }) => op));
  const idle = operations.filter(({ op }) => !working.has(op));
  const empty = withoutChecklist(scenarios, checklist).flatMap(({ scenario: names, problems }) => {
    const gap = problems.find(isGap);
    // More runs would not help with data outside the disk, which is a limit of its own.
    return gap === undefined || gap.kind === "outside-disk"
      ? []
      : say(language, "tested-because", { names, reason: problemText(gap, language) });
  });
  return [
    ...idle.map(({ op, attempted }): Named => [attempted > 0 ? "operations-failed" : "operations-skipped", [op]]),
    ["writers", writtenAt.length === 1 ? writtenAt : []],
    ["actions", untestedActions],
    ...untried.map(({ scenario, reason }): Named => [reason, [scenario]]),
    ["scenarios-empty", empty],
  ];
}
