/** Lists all that a hunt did not test, each with its remedy. The terminal has only one line for this. */
import { describeUntestedRuns } from "../../explain/describe-data.ts";
import { problemText } from "../../explain/describe-problem.ts";
import { listMainFailures } from "../../explain/summarize-tested.ts";
import type { IdAfter } from "../../messages/english.ts";
import { faultName, say, type Language } from "../../messages/render.ts";
import { countUntestedRuns } from "../../runs/results/data-tally.ts";
import { isGap, missesByClass } from "../../runs/results/gaps.ts";
import { findEmptyNodes, findIdleInvariants, NOTHING_TESTED, type MissReason } from "../../runs/results/tested.ts";
import { describePlace } from "../../topologies/assertion.ts";
import { withoutChecklist } from "./checklist-result.ts";
import type { HuntSummary } from "./hunt-summary.ts";
import { listPromiseResults } from "./promise-results.ts";
import { listUnmetAssertions } from "./unmet-assertions.ts";
import { describeUncalled } from "./unreached.ts";

export interface UntestedPart {
  readonly title: string;
  readonly names: readonly string[];
  readonly remedy: string;
}

type Topic = IdAfter<"hunt-gap-title-">;
type Named = readonly [topic: Topic, names: readonly string[]];

const TOPIC_OF_MISS: Readonly<Record<MissReason, Topic>> = {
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
const NEEDING_RUNS: ReadonlySet<Topic> = new Set([
  "points",
  "promises",
  "assertions",
  "faults-missed",
  "actions",
  "scenarios-empty",
]);

export function listUntestedParts(hunt: HuntSummary, language: Language): UntestedPart[] {
  const all = [
    ...findCode(hunt),
    ...findChecks(hunt, language),
    ...findFaults(hunt, language),
    ...findWork(hunt, language),
  ];
  const topics = new Set(all.flatMap(([topic, names]) => (names.length > 0 ? topic : [])));
  return [...topics].map((topic) => ({
    title: say(language, `hunt-gap-title-${topic}`),
    names: [...new Set(all.flatMap(([own, names]) => (own === topic ? names : [])))],
    remedy: say(
      language,
      hunt.findings.length > 0 && NEEDING_RUNS.has(topic) ? "hunt-page-repair-first" : `hunt-gap-remedy-${topic}`,
    ),
  }));
}

function findCode({ unreached }: HuntSummary): Named[] {
  return [
    ["functions", (unreached?.functions?.uncalled ?? []).map(describeUncalled)],
    ["points", unreached?.points?.unreached ?? []],
  ];
}

function findChecks({ counts, scenarios }: HuntSummary, language: Language): Named[] {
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

function findFaults({ counts, tolerated }: HuntSummary, language: Language): Named[] {
  const { faults, tested = NOTHING_TESTED } = counts;
  const struck = new Set(faults.filter(({ fired }) => fired > 0).map((fault) => fault.class));
  const misses = missesByClass(tested.missedFaults).filter((miss) => !struck.has(miss.class));
  const planned = new Set([...struck, ...misses.map((miss) => miss.class)]);
  // A reader takes these failures for tested, so they are named even if no plan had them.
  const upgrade = { name: "upgrade", kinds: ["upgrade"] } as const;
  const expected = [...(tested.builds === undefined ? [] : [upgrade]), ...listMainFailures(tested)];
  const unplanned = expected.filter(({ kinds }) => !kinds.some((kind) => planned.has(kind)));
  return [
    ...unplanned.map(({ name, kinds }): Named => {
      const isTolerated = kinds.some((kind) => tolerated?.includes(kind) !== false);
      return [isTolerated ? "faults-missed" : "faults-beyond", [say(language, `untested-${name}`)]];
    }),
    ...misses.map((miss): Named => [TOPIC_OF_MISS[miss.reason], [faultName(miss.class, language)]]),
  ];
}

function findWork(hunt: HuntSummary, language: Language): Named[] {
  const { counts, scenarios, checklist, untried = [], untestedActions = [] } = hunt;
  const { operations, writtenAt = [] } = counts.tested ?? NOTHING_TESTED;
  const working = new Set(operations.filter(({ succeeded }) => succeeded > 0).map(({ op }) => op));
  const idle = operations.filter(({ op }) => !working.has(op));
  const empty = withoutChecklist(scenarios, checklist).flatMap(({ scenario: names, problems }) => {
    const gap = problems.find(isGap);
    return gap === undefined ? [] : say(language, "tested-because", { names, reason: problemText(gap, language) });
  });
  return [
    ...idle.map(({ op, attempted }): Named => [attempted > 0 ? "operations-failed" : "operations-skipped", [op]]),
    ["writers", writtenAt.length === 1 ? writtenAt : []],
    ["actions", untestedActions],
    ...untried.map(({ scenario, reason }): Named => [reason, [scenario]]),
    ["scenarios-empty", empty],
  ];
}
