import { epochOf, placeOf } from "../../../topologies/operations/position.ts";
import { isEvent } from "../../events.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding, FindingKind, PromiseName } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingFrom } from "../findings.ts";
import { isJudgedByLevel } from "./isolation.ts";
import { isBinding } from "../promise-status.ts";
import { boundsAsked, epochsBegun, keptPromises } from "./views.ts";

/** A successful operation with its position. */
type Answered = RecordedOperation & { readonly position: number };

/** An answer whose data ends before that of an earlier one. */
interface Lag {
  readonly answer: Answered;
  readonly earlier: Answered;
}

/**
 * Finds the first answer whose log position is too old. A linearizable answer must include all earlier answers, a
 * session read those of its own client, and a bounded read all changes older than its bound. Unlike the checkers of
 * values, this covers every kind of operation and missed writes to other keys. Only answers of one epoch are compared.
 */
export function laggingAnswers(evidence: Evidence): Finding[] {
  const { topology, operations, observed } = evidence;
  const { ordersAllWrites = false } = topology;
  const promises = topology.promises.filter((promise) => isBinding(promise, evidence));
  const isExact = promises.some((each) => each.property === "session-reads" && each.positions === "exact");
  if (!ordersAllWrites || !isExact) return [];
  const reused = reusedEpochs(observed);
  const answersIn = (some: readonly RecordedOperation[]): Answered[] =>
    some.filter(
      (each): each is Answered =>
        each.outcome === "ok" && each.position !== undefined && !reused.has(epochOf(each.position)),
    );
  const answers = answersIn(operations);
  const lags: [PromiseName, FindingKind, Lag | undefined][] = [];
  for (const promise of promises) {
    if (promise.property === "linearizable") {
      const covered = answers.filter(
        (answer) =>
          !isJudgedByLevel(answer, topology) &&
          (promise.of !== "primary" || !answer.readOnly || answer.role === "primary"),
      );
      lags.push([promise.property, "nonlinearizable", firstLag(covered, covered, 0)]);
    } else if (promise.property === "session-reads") {
      const reads = answers.filter(({ readOnly, fresh }) => readOnly && fresh === "session");
      lags.push([promise.property, "session-broken", firstLag(reads, answers, 0, ({ process }) => process)]);
    } else if (promise.property === "fresh-as-asked") {
      for (const bound of boundsAsked(operations)) {
        const kept = answersIn(keptPromises(operations, epochsBegun(observed), { except: "unreplicated-tail" }));
        const reads = answers.filter(({ readOnly, fresh }) => readOnly && fresh === bound);
        const changes = kept.filter(({ readOnly }) => !readOnly);
        lags.push([promise.property, "stale-read", firstLag(reads, changes, bound)]);
      }
    }
  }
  return lags
    .flatMap(([promise, kind, lag]) => (lag === undefined ? [] : [{ ...findingAbout(kind, lag, operations), promise }]))
    .slice(0, 1);
}

/**
 * Finds the first answer whose position is lower than that of an earlier operation among `witnesses`.
 * @param answers in order of invocation
 * @param bound a witness counts only if it ended more than this long before the answer's operation began
 * @param circleOf only operations for which this returns the same number are compared
 */
function firstLag(
  answers: readonly Answered[],
  witnesses: readonly Answered[],
  bound: number,
  circleOf: (operation: Answered) => number = () => 0,
): Lag | undefined {
  if (answers.length === 0) return undefined;
  const waiting = [...witnesses].sort((a, b) => b.completed - a.completed);
  const highest = new Map<string, Answered>();
  const nameOf = (operation: Answered): string => `${circleOf(operation)} ${epochOf(operation.position)}`;
  for (const answer of answers) {
    while ((waiting.at(-1)?.completed ?? Infinity) + bound < answer.invoked) {
      const witness = waiting.pop() as Answered;
      const name = nameOf(witness);
      if (witness.position > (highest.get(name)?.position ?? -1)) highest.set(name, witness);
    }
    const earlier = highest.get(nameOf(answer));
    if (earlier !== undefined && answer.position < earlier.position) return { answer, earlier };
  }
  return undefined;
}

/** An epoch that was lost with its primary's disk can begin again, with other writes at the same positions. */
function reusedEpochs(observed: Evidence["observed"]): ReadonlySet<unknown> {
  const epochs = observed.flatMap(({ data }) => (isEvent(data, "epoch-began") ? [data.epoch] : []));
  return new Set(epochs.filter((epoch, at) => epochs.indexOf(epoch) < at));
}

/** @param broken the kind that other violations of the same promise have */
function findingAbout(
  broken: FindingKind,
  { answer, earlier }: Lag,
  operations: readonly RecordedOperation[],
): Finding {
  const { process, invoked: time, node = "", position } = answer;
  const params = { process, time, node, place: placeOf(position), seen: placeOf(earlier.position) };
  const message = { id: "anomaly-position-lags", params: { ...params, age: time - earlier.completed } };
  const kind = "contradicted-position";
  return findingFrom(broken, { kind, operations: [answer.index, earlier.index], message }, operations);
}
