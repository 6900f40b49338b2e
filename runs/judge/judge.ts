import { describeValue } from "../../checkers/support/describe-value.ts";
import type { Operation } from "../../checkers/history.ts";
import type { Message } from "../../host/text/message.ts";
import { checkSessionGuarantees } from "../../checkers/session-guarantees.ts";
import { staleReads, type StaleRead } from "../../checkers/staleness.ts";
import { foreignValues } from "../../checkers/values.ts";
import { staleVersions, unflushedReads, type DurableVersion } from "../../checkers/versions.ts";
import type { Duration } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { epochOf, placeOf } from "../../topologies/operations/position.ts";
import type { ModePromise } from "../../topologies/definition/promises.ts";
import { isEvent, type TraceKind } from "../events.ts";
import { excusesStall } from "../faults/excuse.ts";
import type { Finding } from "../scenario.ts";
import type { PromiseCount } from "../results/tested.ts";
import { findBrokenAssertions } from "./errors/assertions.ts";
import { betweenRollbacks, lossesBeyondBound } from "./durability/bounded-loss.ts";
import { findUnexplainedCrashes } from "./errors/crashes.ts";
import { findHandlerPanic } from "./errors/panics.ts";
import { withExcuse, type FoundHarm, type UntestedReason } from "./data-outcome.ts";
import { judgeEnd } from "./availability/end-of-run.ts";
import type { Evidence } from "./evidence.ts";
import { attributeTo, findingAt, findingFrom, findingOf } from "./findings.ts";
import { FindingNames } from "./naming/finding-name.ts";
import { answersOfFormerPrimaries, CHANGES_OF_PRIMARY } from "./consistency/former-primaries.ts";
import { divergedReplicas, divergence, lostChanges, undoneReads } from "./durability/healed-cluster.ts";
import { findHarms } from "./harms.ts";
import { BROKEN_BY_LOSS, withDoubts } from "./durability/hidden-losses.ts";
import { isJudgedByLevel } from "./consistency/isolation.ts";
import { OrderSearch } from "./consistency/order-search.ts";
import { laggingAnswers } from "./consistency/lagging-answers.ts";
import { missingTakeover } from "./availability/lone-outage.ts";
import { messageOf } from "./message-of.ts";
import { isBinding, promiseStatuses } from "./promise-status.ts";
import { refusedReads } from "./availability/refused-reads.ts";
import { incompleteSteps, OPERATORS_EVENTS, refusedSteps } from "./availability/refused-steps.ts";
import { LEFT_BEHIND, overdueAnswers, unservedWhenFaultFree } from "./availability/service.ts";
import { excuseRefusals } from "./errors/refused-features.ts";
import { classifyScans, describeChange, doubtful, registerHistory } from "./consistency/registers.ts";
import { UNREADABLE, unreadMessages } from "./errors/unread-messages.ts";
import { blindSpotOf } from "./durability/untested-data.ts";
import { boundsAsked, epochsBegun, epochsOf, keptPromises, withReads } from "./consistency/views.ts";
import { WorkloadJudgement } from "../workloads/workload-judgement.ts";
import { itemAt, required } from "../../checkers/support/lookup.ts";

/** What a node traces when it replaces its data by a copy from the others. */
const GIVING_UP = ["data-damaged", "damaged-data-kept", "disk-was-lost", "copy-unusable", "digest-mismatch"] as const;

/** The kinds of trace events that judging needs; a run that keeps no trace keeps at least these. */
export const OBSERVED_KINDS: readonly TraceKind[] = [
  "version-installed",
  "get-failed",
  "epoch-began",
  "handler-panicked",
  "feature-refused",
  "host-started",
  "node-ready",
  "program-assertion-broken",
  LEFT_BEHIND,
  ...CHANGES_OF_PRIMARY,
  ...GIVING_UP,
  ...OPERATORS_EVENTS,
  ...UNREADABLE,
];

/** The result of judging a run. */
export interface RunJudgement {
  /** What is wrong, in order of time. */
  readonly findings: readonly Finding[];
  /** Checks that ended without an answer. When there are neither findings nor these, everything held. */
  readonly undecided: readonly Message[];
  /** Which promises were judged, and why the others were not. */
  readonly promises: readonly PromiseCount[];
  /** What happened to the data, whatever the mode promises. */
  readonly harms: readonly FoundHarm[];
  /** Why the history could not have shown harm; undefined if it could. */
  readonly blindSpot: UntestedReason | undefined;
  /** What the healed cluster has not done, if that leaves the run undecided. */
  readonly stall: UntestedReason | undefined;
}

/**
 * Compares a run with what its mode promises. Each promise selects the operations that it covers (`views.ts`) and gives
 * them to a checker; what the checker finds becomes a finding (`findings.ts`).
 */
export function judge(evidence: Evidence): RunJudgement {
  const { excuse, topology, healing } = evidence;
  const promises = topology.promises.filter((promise) => isBinding(promise, evidence));
  const undecided: Message[] = [];
  const registers = registerHistory(evidence.operations);
  const orders = new OrderSearch(evidence);
  const custom = new WorkloadJudgement(evidence);
  const parts = betweenRollbacks(evidence);
  const check = (promise: ModePromise): Finding[] => {
    if (parts.length <= 1 || !BROKEN_BY_LOSS.has(promise.property))
      return brokenPromise(promise, evidence, registers, { orders, custom }, undecided);
    const checkPart = (part: Evidence): Finding[] =>
      brokenPromise(
        promise,
        part,
        registerHistory(part.operations),
        { orders: new OrderSearch(part), custom },
        undecided,
      );
    return distinct(parts.flatMap(checkPart));
  };
  const findings = promises.flatMap((promise) => attributeTo(promise.property, check(promise)));
  const end = judgeEnd(evidence, promises);
  findings.push(...end.findings);
  undecided.push(...end.undecided);
  const mayLag = excuse === "outage" || excuse === "progress";
  if (mayLag && topology.promises.some(({ property }) => property === "converges")) {
    // A replica may stay behind, but not hold other data at the same position.
    const diverged = divergedReplicas(evidence).filter(({ kind }) => kind === "divergence");
    findings.push(...attributeTo("converges", diverged));
  }
  if (excuse !== "harm") {
    // Check the positions of answers only if nothing else is wrong, because a wrong value is the clearer finding.
    if (findings.length === 0) findings.push(...distinct(parts.flatMap(laggingAnswers)));
    findings.push(...incompleteAnswers(evidence).map((finding) => blameOrder(finding, evidence)));
  }
  // These come first, because a program often ends at the same moment, and its assertion says why.
  findings.push(...attributeTo("assertions", findBrokenAssertions(evidence)));
  if (!excusesStall(excuse))
    findings.push(...attributeTo("no-crash", [...findUnexplainedCrashes(evidence), ...findHandlerPanic(evidence)]));
  if (excuse === "nothing") {
    findings.push(...brokenInvariants(evidence));
    findings.push(...attributeTo("actions", [...refusedSteps(evidence), ...incompleteSteps(evidence)]));
    const unrecovered = healing !== undefined && healing.recovered === undefined;
    if (!evidence.clientsFinished && !unrecovered) findings.push(unfinished(evidence));
  }
  findings.sort((a, b) => a.time - b.time || (a.operation ?? 0) - (b.operation ?? 0));
  const { findings: blamed, undecided: excused } = excuseRefusals(findings, evidence);
  undecided.unshift(...excused);
  // A search that no promise asked for does not change the verdict if it ends without an answer.
  const unanswered: Message[] = [];
  const disorder = (): Finding[] => {
    const incomplete = incompleteAnswers(evidence);
    // The checkers cannot read an answer that lacks a part.
    if (incomplete.length > 0) return incomplete;
    unanswered.push(...custom.resultOf().undecided);
    return [...orders.disorderOfAll(unanswered), ...custom.resultOf().findings];
  };
  const harms = findHarms(evidence, { registers, findings: blamed, disorder })
    // An outage after a refusal is not one that the design allows either.
    .filter(({ harm, allowed }) => excused.length === 0 || !allowed || (harm !== "offline" && harm !== "failed-reads"))
    .map((harm) => withExcuse(harm, excuse));
  const unseen = topology.workload === undefined ? blindSpotOf(evidence, registers) : custom.resultOf().blindSpot;
  const blindSpot = unanswered.length > 0 ? "undecided" : unseen;
  const names = new FindingNames(evidence, registers, harms);
  return {
    findings: withDoubts(blamed, promises, evidence, registers).map((finding) => names.addTo(finding)),
    undecided,
    promises: promiseStatuses(evidence, custom),
    harms: harms.map((harm) => ({
      ...harm,
      evidence: { ...harm.evidence, finding: names.addTo(harm.evidence.finding) },
    })),
    blindSpot,
    stall: end.reason,
  };
}

/** Returns a finding for each step invariant that did not hold. */
export function brokenInvariants({ broken }: Pick<Evidence, "broken">): Finding[] {
  return broken.map(({ name, time, event }) => ({
    ...findingAt("invariant-broken", "", time, {}),
    promise: "invariants",
    message: messageOf(event, { invariant: name }),
  }));
}

/** Finds answers that leave out a part of their request. No promise allows that. */
function incompleteAnswers({ operations }: Evidence): Finding[] {
  return operations.flatMap(({ lacks, op, node = "", index }) => {
    if (lacks === undefined) return [];
    const kind = op === "txn" ? "transaction-anomaly" : "wrong-total";
    const message = { id: "finding-incomplete-answer", params: { host: node, op, lacks } };
    return [findingFrom(kind, { kind, operations: [index], message }, operations)];
  });
}

function blameOrder(finding: Finding, { operations, topology }: Evidence): Finding {
  const operation = itemAt(operations, finding.operation);
  return { ...finding, promise: operation && isJudgedByLevel(operation, topology) ? "isolation" : "linearizable" };
}

function unfinished({ operations, time, limit }: Evidence): Finding {
  const open = operations.filter(({ returned }) => returned === undefined).length;
  return { ...findingAt("no-progress", "", time, { open, limit }), promise: "progress" };
}

/** @param registers the register history of all operations */
function brokenPromise(
  promise: ModePromise,
  evidence: Evidence,
  registers: readonly Operation[],
  { orders, custom }: { readonly orders: OrderSearch; readonly custom: WorkloadJudgement },
  undecided: Message[],
): Finding[] {
  const { operations, observed } = evidence;
  const staleRead = (stale: StaleRead): Finding =>
    findingOf("stale-read", stale.read, operations, describeStale(stale));
  switch (promise.property) {
    case "reads-answered":
      return refusedReads(promise.unless, evidence);
    case "values-written":
      return firstOfEach(foreignValues(doubtful(registers))).map(({ read }) =>
        findingOf("foreign-value", read, operations, { value: describeValue(read.value) }),
      );
    case "linearizable":
      return orders.disorder(promise, undecided);
    case "isolation":
      return orders.findAnomalies(promise);
    case "workload":
      undecided.push(...custom.resultOf(promise).undecided);
      return [...custom.resultOf(promise).findings];
    case "durable":
      if (evidence.healing === undefined) return [];
      return lostChanges(keptPromises(operations, epochsBegun(observed), promise, evidence.injections), evidence);
    case "loss-bounded":
      return lossesBeyondBound(promise, evidence);
    case "no-dirty-reads":
      return undoneReads(promise.sync, evidence);
    case "session-reads": {
      const session = registerHistory(withReads(operations, ({ fresh }) => fresh === "session"));
      const guarantees = ["read-your-writes", "monotonic-reads"] as const;
      const violations = [...checkSessionGuarantees(session, { guarantees }).violations];
      if (promise.positions === "exact") {
        // Positions of different epochs say nothing about each other, because a failover may have dropped some.
        for (const epoch of epochsOf(operations)) {
          const own = registerHistory(epoch);
          violations.push(...checkSessionGuarantees(own, { guarantees: [], exactPositions: true }).violations);
        }
      }
      const broken = violations.map((violation) => findingFrom("session-broken", violation, operations));
      return promise.positions === "exact" ? [...broken, ...untruePositions(evidence)] : broken;
    }
    case "answered-by-primary":
      return answersOfFormerPrimaries(evidence);
    case "fresh-as-asked": {
      const epochs = epochsOf(keptPromises(operations, epochsBegun(observed), { except: "unreplicated-tail" }));
      return boundsAsked(operations).flatMap((bound) =>
        epochs
          .map((epoch) => registerHistory(withReads(epoch, ({ fresh }) => fresh === bound)))
          .flatMap((reads) => firstOfEach(staleReads(reads, bound)).map(staleRead)),
      );
    }
    case "converges":
      return divergence(promise.within, evidence, undecided);
    case "progress":
      // The progress after the healing is judged by `judgeEnd`.
      return missingTakeover(evidence);
    case "serves-when-calm":
      return unservedWhenFaultFree(promise.within, evidence);
    case "answers-in-time":
      return overdueAnswers(promise.within, evidence);
    case "cleans-up":
      return neverCleanedUp(promise.within, evidence, undecided);
    case "sound-data-kept":
      return givenUpData(evidence);
    case "messages-understood":
      return unreadMessages(evidence);
    case "staleness-bounded":
      return firstOfEach(staleReads(doubtful(registers), promise.bound)).map(staleRead);
    case "version-current":
      return firstOfEach(staleVersions(registers, durableVersions(observed), promise.bound)).map(
        ({ read, missed, version: { version }, age }) => {
          const newer = describeChange(missed);
          const params = { value: describeValue(read.value), newer, version, age };
          return findingOf("stale-version", read, operations, params, "SD-3");
        },
      );
    case "acknowledged-readable":
      return firstOfEach(unflushedReads(registers, durableVersions(observed), promise.bound)).map((unflushed) => ({
        ...findingOf("unflushed-read", unflushed.read, operations, describeStale(unflushed), "SD-6"),
        related: [unflushed.overwrittenBy.index],
      }));
    case "reads-whole":
      return classifyScans(registers, operations).flatMap(({ read, kind, missing }) => {
        const partial = { missing: missing.join(", "), count: missing.length };
        if (kind === "partial") return [findingOf("partial-read", read, operations, partial, "SD-27")];
        const found = { found: describeValue(read.value) };
        return kind === "mixed" ? [findingOf("mixed-read", read, operations, found, "SD-27")] : [];
      });
  }
}

/** Removes duplicates. When a run is split at rollbacks, several parts can report the same earlier change. */
function distinct(findings: readonly Finding[]): Finding[] {
  return [...new Map(findings.map((each) => [JSON.stringify(each), each])).values()];
}

/** Keeps one finding for each operation: a scan may show the same problem in many registers. */
function firstOfEach<Found extends { readonly read: Operation }>(found: readonly Found[]): Found[] {
  return found.filter(({ read }, at) => found[at - 1]?.read.index !== read.index);
}

function describeStale({ read, overwrittenBy, age }: StaleRead): Record<string, string | number> {
  return { value: describeValue(read.value), newer: describeChange(overwrittenBy), age };
}

function durableVersions(observed: readonly TraceRecord[]): DurableVersion[] {
  const versions: DurableVersion[] = [];
  for (const { time, data } of observed) {
    if (!isEvent(data, "version-installed")) continue;
    const { version, flushed } = data;
    if (typeof version !== "number" || typeof flushed !== "number") continue;
    versions.push({ version, position: flushed, time });
  }
  return versions;
}

/**
 * Finds the first node that gave up data which no fault can have damaged. A cluster repairs itself, so nothing else
 * would show the bug that spoiled the data.
 */
function givenUpData({ observed, damageFrom }: Evidence): Finding[] {
  for (const { host, time, data } of observed) {
    if (!isEvent(data, ...GIVING_UP) || time >= damageFrom) continue;
    // A user's design may give any value as the reason.
    const reason: unknown = data.reason ?? data.kind;
    return [findingAt("sound-data-given-up", host, time, { host, reason: String(reason) })];
  }
  return [];
}

/** Finds what a cluster did not clean up in time although nobody used it any more. */
function neverCleanedUp(within: Duration, { healing, time, finished }: Evidence, undecided: Message[]): Finding[] {
  const { leftovers = [], restedFor = 0 } = healing ?? {};
  const [first] = leftovers;
  if (first === undefined) return [];
  if (restedFor < within) {
    if (!finished) undecided.push({ id: "unknown-uncleaned", params: { time: restedFor, within } });
    return [];
  }
  return [{ ...findingAt("not-cleaned-up", "", time, {}), message: messageOf(first, { within }) }];
}

/**
 * Finds the first answer that claims to come from an epoch although its data ends before the epoch begins. Positions
 * order the epochs, so a client would take such old data for newer than everything that it has seen.
 */
function untruePositions({ operations, observed }: Evidence): Finding[] {
  const starts = new Map<number, number>();
  for (const { data } of observed) {
    if (!isEvent(data, "epoch-began")) continue;
    const { epoch, after, follows } = data;
    // Only designs that report `follows` number their entries continuously across epochs.
    if (typeof epoch !== "number" || typeof after !== "number" || follows === undefined) continue;
    // An epoch that was lost with its primary's disk can begin again at another entry, so keep the earliest start.
    starts.set(epoch, Math.min(starts.get(epoch) ?? Infinity, after));
  }
  const untrue = operations.find(
    ({ outcome, position }) =>
      outcome === "ok" && position !== undefined && placeOf(position) < (starts.get(epochOf(position)) ?? 0),
  );
  if (untrue === undefined) return [];
  const { index, process, invoked: time, node = "" } = untrue;
  const position = required(untrue.position, "the position of an operation that it has compared by position");
  const epoch = epochOf(position);
  const params = { process, time, node, epoch, place: placeOf(position), start: starts.get(epoch) ?? 0 };
  const message = { id: "anomaly-position-before-epoch", params };
  return [findingFrom("session-broken", { kind: "contradicted-position", operations: [index], message }, operations)];
}
