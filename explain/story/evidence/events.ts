import { statesTheSame } from "../../../messages/shown-values.ts";
import { nameMessageOf } from "../../wording/message-name.ts";
import { describeClientProblem } from "../client-problem.ts";
import { describeEventOn, endOf, readsTheSame } from "../clues.ts";
import { describeState, heldBefore, quote } from "../describe-arrival.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { describeLoss, lossesAt } from "../files/lost-files.ts";
import { findSides } from "../partition-sides.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { describeDisturbedReply } from "../statements/disturbed-reply.ts";
import { listFailedStatements } from "../statements/failed-statement.ts";
import { findBearing } from "../steps/stopped-messages.ts";
import { isChangeOrSync } from "../on-the-way/disk-calls.ts";
import { isSameMessage } from "../on-the-way/node-calls.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { DOWN, type Evidence, type Proof, type Proofs } from "./evidence.ts";

/** Proves sentences about single events, and about events that repeat. */

/** For a part that only joins or names others, and states nothing by itself. */
export const joins: Proof = () => {};

export const EVENT_PROOFS: Proofs = {
  "story-none": joins,
  "story-list": joins,
  "story-maybe-unrelated": joins,
  "story-message-carries": (t) => t.that(bearingOf(t) === "carries"),
  "story-message-carries-deletion": (t) => t.that(bearingOf(t) === "carries"),
  "story-message-names-key": (t) => t.that(bearingOf(t) === "names-key"),
  "story-message-lacks": (t) => t.that(bearingOf(t) === "lacks"),
  "story-message-content": (t) => t.that(quote(t.some(t.sources.contentOf(t.at)?.body)) === t.text("fields")),
  "story-message-resent": (t) => {
    const arrival = t.named("arrivalRecord", { kind: "message-delivered" });
    t.that(isSameMessage(t.sources, arrival, t.at) && arrival.time - t.at.time === t.number("age"));
  },
  "story-reply-delayed": disturbedReply,
  "story-reply-lost": disturbedReply,
  "story-statement-failed": (t) =>
    t.that(
      listFailedStatements(t.sources).some(
        ({ record, message }) => record === t.at && statesTheSame(message, t.message),
      ),
    ),
  "story-changed-next": nextCall,
  "story-synced-next": nextCall,
  "story-host": joins,
  "story-host-in-group": joins,
  "story-event": event,
  "story-event-in-group": (t) => t.cite(event(t), { group: (group) => String(group) === t.text("group") }),
  "story-unsure": (t) => {
    const { outcome, error } = t.operationOf(t.cite(t.at, { kind: "client-invoked" }));
    t.that(outcome === "info" && error === t.text("code"));
  },
  "story-unsure-why": (t) => {
    const operation = t.operationOf(t.cite(t.at, { kind: "client-invoked" }));
    t.that(operation.outcome === "info");
    t.reads("problem", t.some(describeClientProblem(t.sources, endOf(t.sources, operation))));
  },
  "story-pending": (t) => {
    const { returned } = t.operationOf(t.cite(t.at, { kind: "client-invoked" }));
    t.that((returned?.time ?? Infinity) > t.number("endTime"));
  },
  "story-overlaps": (t) => {
    const { invoked } = t.operationOf(t.at);
    const other = t.named("otherRecord");
    t.that(t.at.time - invoked === t.number("lasted") && other.time > invoked && other.index < t.at.index);
  },
  "story-labelled": (t) => t.that(t.operationOf(t.at).index === t.number("transaction")),
  // These only repeat the order of the checker's edges.
  "story-seen-cycle": joins,
  "story-seen-cycle-in-order": joins,
  "story-fault-with": (t) =>
    t.that(Object.values(t.some(t.sources.faults[t.number("place")]).planned.fault).includes(t.text("detail"))),
  "story-fault-sides": (t) => {
    const { side, otherSide } = t.some(findSides(t.sources.machines, t.some(t.sources.faults[t.number("place")])));
    t.that(side === t.text("side") && otherSide === t.text("otherSide"));
  },
  "story-more-messages": (t) => {
    const [first, ...others] = t.some(t.sources.faults[t.number("place")]?.strike?.messages);
    t.that(first?.packet === t.at.data.number && others.length === t.number("count"));
  },
  "story-fault-lasts": lasts,
  "story-fault-down": lasts,

  "story-cause-got": got,
  "story-cause-late": (t) => t.that(travelOf(t).age === t.number("age")),
  "story-cause-repeated": (t) => {
    const { arrival, age } = travelOf(t);
    t.that(age === t.number("age"));
    t.find({ kind: "message-delivered", host: arrival.host, number: arrival.data.number }, 0, arrival.index - 1);
  },
  "story-cause-with-state": joins,
  "story-cause-with-decision": (t) =>
    t.that(arrivalBehind(t.sources.trace, t.named("decision.eventRecord")) === t.named("arrivalRecord")),
  "story-cause-with-cut": (t) =>
    t.that(heldBefore(t.sources, t.named("cutRecord", { host: t.text("host") })).log?.length === t.number("length")),
  "story-cause-reported": hadState,
  "story-cause-saved": hadState,
  "story-cause-log": hadState,
  "story-cause-log-end": hadState,

  "story-losses": joins,
  "story-losses-list": joins,
  "story-loss": (t) => t.reads("event", describeLoss(t.sources, t.named("lossRecord", { host: t.text("host") }))),
  "story-losses-more": (t) => t.that(lossesAt(t.sources, t.at).length === t.number("listed") + t.number("count")),

  "story-times": (t) => {
    const last = repeated(t);
    const alike = t.all({ host: last.host, kind: last.data.kind }, t.number("firstRecord"), last.index);
    t.that(alike.filter((each) => readsTheSame(each, last)).length >= t.number("count"));
  },
  "story-times-first": (t) =>
    t.that(t.all({ kind: t.at.data.kind }, t.at.index, t.number("lastRecord")).length >= t.number("count")),
  "story-times-alike": (t) => repeated(t),
  "story-asks": (t) => {
    const { index, data } = request(t);
    const answer = t.named("answerRecord", { host: t.text("to"), kind: "message-sent", to: t.text("host") });
    t.that(answer.index > index && arrivalBehind(t.sources.trace, answer)?.data.number === data.number);
    t.reads("answer", nameMessageOf(answer.data));
  },
  "story-asks-in-vain": (t) => {
    request(t);
    const packet = /^(data|raw)$/;
    t.none({ host: t.text("host"), kind: "message-delivered", from: t.text("to"), packet }, t.number("firstRecord"));
  },

  "story-clock-stops": (t) => stoppedClock(t),
  "story-clock-goes-on": (t) => stoppedClock(t),
  "story-why-clock-stopped": (t) => stoppedClock(t),

  "story-why-threw": (t) => crash(t),
  "story-why-threw-at": (t) => crash(t),
};

/** Proves a sentence about one event. If it names several hosts, each must have such an event at the same time. */
function event(t: Evidence): StoryRecord {
  const record = t.named("eventRecord");
  const hosts = t.text("host").split(", ");
  t.that(hosts.includes(record.host));
  t.reads("event", describeEventOn(hosts, record.data));
  const [from, to] = [t.indexAt(record.time - 1) + 1, t.indexAt(record.time)];
  for (const host of hosts)
    if (host !== record.host) t.find({ host, kind: record.data.kind, fault: record.data.fault }, from, to);
  return record;
}

function disturbedReply(t: Evidence): void {
  t.that(statesTheSame(t.some(describeDisturbedReply(t.sources, t.at)), t.message));
}

function nextCall(t: Evidence): void {
  const file = { host: t.text("host"), path: t.text("path") };
  const { index } = t.named("failureRecord", file);
  t.that(t.all(file, index + 1, t.cite(t.at, file).index).find(isChangeOrSync) === t.at);
}

function got(t: Evidence): void {
  const arrival = t.named("arrivalRecord", { kind: "message-delivered", host: t.text("host"), from: t.text("from") });
  t.reads("name", nameMessageOf(arrival.data));
  t.that(arrival.time <= (t.sources.trace.records[t.at.index + 1]?.time ?? Infinity));
}

function hadState(t: Evidence): void {
  t.that(describeState(t.sources, t.named("arrivalRecord")).some((part) => statesTheSame(part, t.message)));
}

function travelOf(t: Evidence): { readonly arrival: StoryRecord; readonly age: number } {
  const arrival = t.named("arrivalRecord");
  return { arrival, age: arrival.time - t.cite(sendingOf(t.sources, arrival), { kind: "message-sent" }).time };
}

/** Requires at least as many events like the last one as the sentence counts. Numbers in their texts may differ. */
function repeated(t: Evidence): StoryRecord {
  const [first, last] = [t.named("firstRecord"), t.named("eventRecord")];
  const { kind, to, code, outcome } = last.data;
  const host = kind.startsWith("operator-") ? /^/ : last.host;
  t.that(t.all({ host, kind, to, code, outcome }, first.index, last.index).length >= t.number("count"));
  return last;
}

function lasts(t: Evidence): void {
  t.that(t.sources.faults[t.number("place")]?.strike?.to === t.at.time + t.number("lasted"));
}

function request(t: Evidence): StoryRecord {
  const record = t.cite(repeated(t), { host: t.text("host"), kind: "message-sent", to: t.text("to") });
  t.reads("name", nameMessageOf(record.data));
  return record;
}

function stoppedClock(t: Evidence): void {
  const host = t.text("host");
  const wakes = t.named("wakeRecord", { host, kind: "host-resumed", clock: "stopped" });
  t.that(wakes.time - t.find({ host, kind: "host-paused" }, 0, wakes.index).time === t.number("lasted"));
}

function crash(t: Evidence): void {
  const [from, to] = [t.indexAt(t.at.time - 1) + 1, t.indexAt(t.at.time)];
  t.find({ host: t.text("host"), kind: DOWN, task: t.text("task"), error: t.text("error") }, from, to);
}

/** Compares the message of a step with the change that its sentence names. */
function bearingOf(t: Evidence): ReturnType<typeof findBearing> {
  const value = t.message.params["value"]?.toString();
  return findBearing(t.sources, t.at, { key: t.text("key"), value: value === NOTHING ? null : value });
}
