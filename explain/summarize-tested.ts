/** Says in one line how much runs tested, and in another what they did not. `describe-tested.ts` has the full lists. */

import { faultName, say, type Language } from "../messages/render.ts";
import {
  countConflicts,
  findEmptyNodes,
  findIdleInvariants,
  NOTHING_TESTED,
  total,
  type Tested,
} from "../runs/results/tested.ts";
import type { FaultKind } from "../topologies/definition/fault-model.ts";
import type { ModePromise } from "../topologies/definition/promises.ts";
import { counted } from "./describe-problem.ts";
import type { TestedCounts } from "./describe-tested.ts";

/** The promises that a reader takes for tested when a run passes. They are named, and the others are only counted. */
const MAIN_PROMISES: ReadonlySet<string> = new Set<ModePromise["property"]>([
  "durable",
  "loss-bounded",
  "linearizable",
  "isolation",
  "progress",
]);

/** The failures that every store meets in production, with the kinds of faults that test each. */
const MAIN_FAILURES = [
  { name: "power-loss", kinds: ["power-loss"] },
  { name: "partition", kinds: ["partition"] },
  { name: "lost-disk", kinds: ["wipe", "device-lost"] },
] as const satisfies readonly { name: string; kinds: readonly FaultKind[] }[];

/** Returns those of the main failures that the tested system can meet. */
export function listMainFailures({ lacksNetwork }: Tested): (typeof MAIN_FAILURES)[number][] {
  return MAIN_FAILURES.filter(({ name }) => name !== "partition" || lacksNetwork !== true);
}

/** Counts the operations that succeeded, the faults that took effect and the promises that were judged. */
export function summarizeTested({ faults, tested = NOTHING_TESTED }: TestedCounts, language: Language): string {
  const injected = total(faults, ({ fired }) => fired);
  const conflicts = countConflicts(tested);
  return say(language, conflicts === 0 ? "summary-tested" : "summary-tested-conflicts", {
    conflicts,
    succeeded: total(tested.operations, ({ succeeded }) => succeeded),
    attempted: total(tested.operations, ({ attempted }) => attempted),
    faults: counted("fault", injected, language),
    promises: counted("promise", findJudged(tested).size, language),
  });
}

/**
 * Names what the runs did not test, the most important first.
 *
 * @param scenarios those that a hunt could not use
 */
export function listUntested(counts: TestedCounts, language: Language, scenarios: readonly string[] = []): string[] {
  const { faults, tested = NOTHING_TESTED } = counts;
  const judged = findJudged(tested);
  const promises = [...new Set(tested.promises.map(({ property }) => property))].filter((name) => !judged.has(name));
  const working = new Set(tested.operations.filter(({ succeeded }) => succeeded > 0).map(({ op }) => op));
  const failing = tested.operations.filter(({ op, attempted }) => attempted > 0 && !working.has(op));
  const injected = new Set(faults.filter(({ fired }) => fired > 0).map((fault) => fault.class));
  const failures = listMainFailures(tested).filter(({ kinds }) => !kinds.some((kind) => injected.has(kind)));
  const mainKinds = new Set<string>(MAIN_FAILURES.flatMap(({ kinds }) => kinds));
  const otherFaults = faults
    .filter((fault) => fault.fired === 0 && !mainKinds.has(fault.class))
    .map((fault) => faultName(fault.class, language));
  const otherPromises = promises.filter((name) => !MAIN_PROMISES.has(name));
  const onlyWriter = tested.writtenAt?.length === 1 ? tested.writtenAt : [];
  const unsupported = tested.missedFaults.filter(({ reason }) => reason === "unsupported");
  const unsupportedNames = unsupported.map((fault) => faultName(fault.class, language));
  const empty = findEmptyNodes(tested);
  const list = (names: readonly string[]): string => names.join(language === "zh-CN" ? "、" : ", ");
  return [
    ...(empty.length === 0 ? [] : [say(language, "untested-storage", { nodes: list(empty) })]),
    ...(unsupported.length === 0 ? [] : [say(language, "untested-unsupported", { names: list(unsupportedNames) })]),
    ...promises.filter((name) => MAIN_PROMISES.has(name)).flatMap((name) => nameOrCount("promise", [name], language)),
    ...findIdleInvariants(tested).map((name) => say(language, "untested-invariant", { name })),
    ...nameOrCount("operation", [...new Set(failing.map(({ op }) => op))], language),
    ...failures.map(({ name }) => say(language, `untested-${name}`)),
    ...onlyWriter.map((node) => say(language, "untested-other-writers", { node })),
    ...nameOrCount("promise", otherPromises, language),
    ...nameOrCount("fault", otherFaults, language),
    ...nameOrCount("scenario", scenarios, language),
  ];
}

function findJudged({ promises }: Tested): Set<string> {
  return new Set(promises.filter(({ status }) => status === "judged").map(({ property }) => property));
}

function nameOrCount(
  noun: "promise" | "operation" | "fault" | "scenario",
  names: readonly string[],
  language: Language,
): string[] {
  const [name] = names;
  if (name === undefined) return [];
  const count = names.length;
  return [count === 1 ? say(language, `untested-${noun}-one`, { name }) : say(language, `untested-${noun}`, { count })];
}
