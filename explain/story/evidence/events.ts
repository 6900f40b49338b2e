import { nameMessageOf } from "../../wording/message-name.ts";
import { withoutServices } from "../../facts/traffic.ts";
import { describeEventOn, readsTheSame } from "../clues.ts";
import { heldBefore } from "../describe-arrival.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { describeLoss, lossesAt } from "../files/lost-files.ts";
import { isSameMessage } from "../on-the-way/node-calls.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { DOWN, anyOf, TAKEOVER, type Evidence, type Proof, type Proofs } from "./evidence.ts";
import { leads } from "../steps/follow-roles.ts";

/** Proves sentences about single events, and about events that repeat. */

/** For a part that only joins or names others, and states nothing by itself. */
export const joins: Proof = () => {};

/** One function reads each of these from the recording, so a proof could only call that function again. */
const QUOTATIONS = [
  ...["message-carries", "message-carries-deletion", "message-names-key", "message-lacks", "message-content"],
  ...["reply-delayed", "reply-lost", "statement-failed", "changed-next", "synced-next", "unsure-why", "fault-sides"],
  ...["cause-reported", "cause-saved", "cause-log", "cause-log-end", "answer", "bytes-written"],
];

export const EVENT_PROOFS: Proofs = {
  ...Object.fromEntries(QUOTATIONS.map((id) => [`story-${id}`, joins])),
  "story-none": joins,
  "story-list": joins,
  "story-maybe-unrelated": joins,
  "story-message-resent": (t) => {
    const arrival = t.named("arrivalRecord", { kind: "message-delivered" });
    t.that(isSameMessage(t.sources, arrival, t.at) && arrival.time - t.at.time === t.number("age"));
  },
  "story-host": joins,
  "story-host-in-group": joins,
  "story-event": event,
  "story-event-in-group": (t) => t.cite(event(t), { group: (group) => String(group) === t.text("group") }),
  "story-unsure": (t) => {
    const { outcome, error } = t.operationOf(t.cite(t.at, { kind: "client-invoked" }));
    t.that(outcome === "info" && error === t.text("code"));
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

function got(t: Evidence): void {
  const arrival = t.named("arrivalRecord", { kind: "message-delivered", host: t.text("host"), from: t.text("from") });
  t.reads("name", nameMessageOf(arrival.data));
  t.that(arrival.time <= (t.sources.trace.records[t.at.index + 1]?.time ?? Infinity));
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

/** Proves why the loss of one machine or disk stopped the writes or destroyed the data. */
export const OUTAGE_PROOFS: Proofs = {
  "story-why-only-node": (t) => t.that(withoutServices(t.sources.machines.nodes).join() === t.text("host")),
  "story-why-no-successor": (t) => {
    const struck = t.at.time - t.number("age");
    for (const host of t.sources.machines.nodes) {
      const roles = t.sources.fields.filter((each) => each.host === host && each.path === "role");
      const before = roles.filter(({ time }) => time < struck).slice(-1);
      const during = roles.filter(({ time }) => time >= struck && time <= t.at.time);
      t.that(host === t.text("host") ? before.some(leads) : ![...before, ...during].some(leads));
    }
  },
  "story-why-successor-unused": (t) => {
    const { host, index } = t.named("takeoverRecord", { host: t.text("successor"), ...TAKEOVER });
    t.that(t.named("attemptRecord", { from: t.text("client"), to: t.text("host") }).index > index);
    const arrival = { kind: "message-delivered", aboutType: t.text("op"), aboutKey: t.text("key") } as const;
    // That no request arrived can be said only if the trace names such requests at all.
    t.find(arrival);
    t.none({ ...arrival, host, from: t.text("client") }, index, t.at.index);
  },
  "story-why-only-disk": (t) => {
    const { host, index } = t.named("wipeRecord", { host: t.text("host"), kind: "disk-wiped" });
    const { nodes, disks } = t.sources.machines;
    t.that((disks.length > 0 ? disks : nodes).join() === host);
    t.find({ host, kind: anyOf("file-synced", "range-synced") }, 0, index);
    t.none({ host: (other) => other !== host, kind: anyOf("file-synced", "range-synced") }, 0, index);
  },
};
