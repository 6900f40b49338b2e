/** Sentences about an attempt, each of which is read off the records of its run. */

import type { Message } from "../../host/text/message.ts";
import { checkedMessage, type IdAfter } from "../../messages/english.ts";
import { excusesHarm } from "../../runs/faults/excuse.ts";
import type { FoundHarm } from "../../runs/judge/data-outcome.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { RunReport } from "../../runs/run.ts";
import { reasonOf } from "../playground/reasons.ts";
import { NO_KEY } from "../playground/session-plan.ts";
import type { ChallengeId } from "./challenge.ts";
import type { Overlap, Tenure } from "./leader-watch.ts";

export interface Fact {
  readonly message: Message;
  /** The true time at which the fact became true, if that matters. */
  readonly time?: number | undefined;
}

type Run = Pick<RunReport, "operations" | "faults">;

function fact(id: IdAfter<"challenge-">, params: Message["params"] = {}, time?: number): Fact {
  return { message: checkedMessage(`challenge-${id}`, params), time };
}

function about({ key = "", value, node = "", error = "" }: RecordedOperation): Message["params"] {
  const reason = { reason: reasonOf(error).id, "reason.code": error };
  return { key, value: typeof value === "string" ? value : "nothing", node, ...reason };
}

/** Says which write was lost, or which read went wrong. */
export function harmFact({ harm, evidence }: FoundHarm, { operations }: Run): Fact {
  const [read, write] = [operations[evidence.read ?? -1], operations[evidence.write ?? -1]];
  if (harm === "failed-reads" && read?.node !== undefined) return fact("failed", about(read));
  const asker = harm === "lost-writes" ? "verifier" : "client";
  if (read?.by !== asker || write?.outcome !== "ok" || write.completed > read.invoked)
    return { message: evidence.finding.message };
  const { value: got = "", node: reader = "" } = about(read);
  const lost = typeof read.value === "string" ? "lost-to-older" : "lost";
  return fact(harm === "lost-writes" ? lost : "stale", { ...about(write), got, reader });
}

/** Says which two nodes led at the same time, and what the older leader did meanwhile. */
export function overlapFacts({ older, newer, from, to }: Overlap, run: Run): Fact[] {
  const params = {
    older: older.host,
    newer: newer.host,
    oldTerm: older.term ?? 0,
    newTerm: newer.term ?? 0,
    group: older.group ?? 0,
  };
  const write = run.operations.find(
    ({ op, outcome, node, invoked, completed }) =>
      op === "write" && outcome === "ok" && node === older.host && invoked >= from && completed <= to,
  );
  const hasTerms = params.oldTerm < params.newTerm;
  const facts = [fact(`both-${older.role}`, params, from)];
  if (older.group !== undefined) facts.push(fact("same-group", params));
  if (hasTerms) facts.push(fact(`older-${older.role}`, params));
  if (write === undefined) facts.push(fact("older-silent", params));
  // Skip sharded clusters, where the node may have acknowledged the write as the leader of another group.
  else if (older.group === undefined) facts.push(fact("older-acknowledged", about(write), write.completed));
  if (hasTerms && older.role === "leader") facts.push(fact("raft-allows"));
  return facts;
}

/** Says which of the user's actions up to `time` went beyond the design's fault model. */
export function excessFacts({ faults }: Run, time: number): Fact[] {
  const injected = faults.filter(({ injection }) => injection !== undefined && injection.from <= time);
  const isForced = injected.some(
    ({ planned: { fault }, fate }) =>
      fault.kind === "operator" && fault.action === "promote-anyway" && fate === "fired",
  );
  const beyond = injected.find((each) => excusesHarm(each) && each.planned.fault.kind !== "operator");
  return [
    ...(beyond === undefined ? [] : [fact("beyond", { fault: beyond.planned.fault.kind })]),
    ...(isForced ? [fact("forced")] : []),
  ];
}

/** Says what happened instead of what a challenge asks for. */
export function missFacts(challenge: ChallengeId, run: Run, tenures: readonly Tenure[], start: number): Fact[] {
  const own = run.operations.filter(({ by, key }) => by === "client" && key !== NO_KEY);
  const read = own.findLast(({ op }) => op === "read");
  const handover = lastHandover(tenures, start);
  if (challenge === "two-leaders") return [handover ?? fact("no-handover")];
  if (challenge === "lose-write")
    return [writeFact(own, run), ...(handover === undefined ? [] : [handover])].sort(
      ({ time: one = 0 }, { time: other = 0 }) => one - other,
    );
  if (read === undefined) return [fact("no-read")];
  const id = `${read.outcome === "ok" ? "answered" : "unanswered"}-${challenge}` as const;
  return [fact(id, about(read), read.returned?.time)];
}

function writeFact(own: readonly RecordedOperation[], { operations }: Run): Fact {
  const write = own.findLast(({ op }) => op === "write");
  if (write === undefined) return fact("no-write");
  if (write.outcome !== "ok") return fact("unacknowledged", about(write), write.returned?.time);
  const isFound = operations.some(
    ({ by, op, key, value, outcome }) =>
      by === "verifier" && op === "read" && outcome === "ok" && key === write.key && value === write.value,
  );
  return fact(isFound ? "kept" : "unproven", about(write), write.completed);
}

/** Tells of the last time that a node took over from another, which had stopped leading by then. */
function lastHandover(tenures: readonly Tenure[], start: number): Fact | undefined {
  return tenures
    .flatMap(({ host, role, group, from }, place) => {
      const before = tenures.slice(0, place).findLast((each) => each.group === group);
      if (from < start || before === undefined || before.host === host || before.to > from) return [];
      const params = { older: before.host, newer: host, group: group ?? 0 };
      return fact(group === undefined ? `handover-${role}` : "handover-in-group", params, from);
    })
    .at(-1);
}
