import { NOTHING } from "../../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { effectsOf, observationsOf } from "../../facts/observations.ts";
import { appliedPath } from "../../facts/field-history.ts";
import { joins } from "./events.ts";
import type { Evidence, Pattern, Proofs } from "./evidence.ts";
import { answered, changeOf, existed, firstStore, had, hasRead, lacks, REPLACED, storeOf } from "./stores.ts";

/** Proves sentences about the values of a key: who stored, lacked, lost or returned which. */
export const VALUE_PROOFS: Proofs = {
  "story-assignment": joins,
  "story-deletion": (t) => t.that(t.text("value") === NOTHING),
  "story-beside-equal": (t) => {
    const rival = t.operationOf(t.named("callRecord", { host: t.text("client"), kind: "client-invoked" }));
    const change = changeOf(t);
    t.that(rival !== change && rival.invoked <= change.completed && change.invoked <= rival.completed);
    const [before, after] = [t.text("before"), t.text("after")];
    for (const each of [rival, change])
      t.that(effectsOf(each).some((effect) => effect.key === t.text("key") && effect.explains(before, after)));
  },
  "story-stored": stores,
  "story-deleted": stores,
  "story-taken-back": stores,
  "story-cleared": (t) => t.cite(t.at, storeOf(t, NOTHING, { host: t.text("replica.host") })),
  "story-copied": replaces,
  "story-copied-over": replaces,
  "story-recovered": replaces,
  "story-without": (t) => lacks(t, t.at.host, t.at.index, groupOf(t.at)),
  "story-differ": differ,
  "story-differ-at-entry": differAtEntry,
  "story-differ-from-itself": differAtEntry,

  "story-seen-stale": (t) => {
    const [read, change] = [answered(t), changeOf(t)];
    t.that(effectsOf(change).some(({ key }) => key === t.text("key")));
    t.that(read.invoked - t.answerOf(change).time === t.number("age") && t.number("age") >= 0);
  },
  "story-seen-older": (t) => {
    const earlier = t.operationOf(t.named("witnessRecord", { kind: "client-answered" }));
    t.that(hasRead(t, earlier, t.text("value")) && earlier.completed <= answered(t).invoked);
  },
  "story-why-never-stored": (t) => {
    t.answerOf(changeOf(t));
    t.that(storesBy(t, changeOf(t)).length === 0);
  },

  "story-why-reordered": (t) => {
    const [one, two] = ["host", "other"].map((name) =>
      t
        .all(storeOf(t, undefined, { host: t.text(name) }), 0, t.number(`${name}Record`))
        .slice(-2)
        .map((record) => t.cite(record).data.value),
    );
    t.that(one?.length === 2 && one[0] !== one[1] && one[0] === two?.[1] && one[1] === two?.[0]);
  },

  "story-why-copy-missing": movedWithout,
  "story-why-other-group": (t) => {
    otherGroup(t);
    t.find(storeOf(t, t.text("value"), { group: t.number("group") }), firstStore(t).index, t.number("answerRecord"));
  },
  "story-why-old-owner": (t) => {
    otherGroup(t);
    t.find({ kind: "shard-hand-over", group: t.number("other") }, 0, t.number("answerRecord"));
    t.find(
      { kind: "shard-hand-over", group: t.number("group"), owner: t.number("group") },
      0,
      t.number("answerRecord"),
    );
  },

  "story-why-torn": (t) => {
    const read = t.operationOf(t.named("answerRecord", { kind: "client-answered" }));
    t.that(hasRead(t, read, t.text("shown")) && observationsOf(read).some(({ key }) => key === t.text("other")));
    t.that(changesBoth(t) && firstStore(t).time >= read.invoked);
  },
  "story-why-half-stored": (t) => {
    t.that(changesBoth(t));
    t.named("otherRecord", { kind: "key-stored", key: t.text("other") });
    t.that(storesBy(t, changeOf(t)).length === 0);
  },
  "story-why-twice": (t) => {
    const again = t.named("storeRecord", storeOf(t, t.text("value"), { host: t.text("host") }));
    const own = storesBy(t, changeOf(t));
    t.that(own.includes(again));
    t.cite(own.find(({ index, data }) => index < again.index && data.value === t.named("firstRecord").data.value));
  },
  "story-why-refused-but-stored": (t) => {
    const [change, stored] = [changeOf(t), t.named("storeRecord", { host: t.text("host") })];
    t.that(change.outcome === "fail" && change.error === t.text("code") && storesBy(t, change).includes(stored));
  },
  "story-why-refused-but-read": (t) => {
    const [change, read] = [changeOf(t), t.operationOf(t.named("answerRecord", { kind: "client-answered" }))];
    t.that(change.outcome === "fail" && change.error === t.text("code") && change.input === t.text("shown"));
    t.that(hasRead(t, read, t.text("shown")));
  },
  "story-why-changed-meanwhile": (t) => {
    const read = t.operationOf(t.named("answerRecord", { host: t.text("client"), kind: "client-answered" }));
    const { time } = t.named("storeRecord", storeOf(t, t.text("value")));
    t.that(hasRead(t, read, t.text("shown")) && read.invoked <= time && time <= read.completed);
  },
};

function groupOf({ data }: StoryRecord): Pattern {
  return { group: data.group };
}

function stores(t: Evidence): void {
  const { host, index } = t.cite(t.at, storeOf(t, t.text("value"), { host: t.text("replica.host") }));
  had(t, { ...groupOf(t.at), host }, t.text("before"), index);
}

function replaces(t: Evidence): void {
  if (t.at.data.kind === "key-stored") t.cite(t.at, storeOf(t));
  else t.cite(t.at, { host: t.text("replica.host"), kind: REPLACED });
  for (const name of ["value", "before"]) existed(t, t.text(name), t.at.index);
}

function differ(t: Evidence): void {
  const group = "group" in t.message.params ? t.number("group") : undefined;
  had(t, { host: t.text("host"), group }, t.text("value"), t.number("hostRecord") + 1);
  had(t, { host: t.text("other"), group }, t.text("otherValue"), t.number("otherRecord") + 1);
  t.that(t.text("value") !== t.text("otherValue"));
}

function differAtEntry(t: Evidence): void {
  differ(t);
  const [other, entry, { index, event, data }] = [t.text("other"), t.number("entry"), t.named("otherRecord")];
  if (data.kind === "applied" && data.lsn === entry) return;
  // The position may have moved in a step that left no record.
  const path = appliedPath("group" in t.message.params ? t.number("group") : undefined);
  const next = t.sources.trace.records[index + 1]?.event ?? Infinity;
  const own = t.sources.fields.filter((each) => each.host === other && each.path === path);
  t.that(own.some((each) => each.after === entry && each.event >= event && each.event < next));
}

/** Returns the stores that have the effect of a change. Stores of other changes by the same amount are included. */
function storesBy(t: Evidence, change: RecordedOperation): StoryRecord[] {
  const effect = t.some(effectsOf(change).findLast(({ key }) => key === t.text("key")));
  const before = new Map<string, string>();
  return t.all(storeOf(t, undefined, { space: effect.space })).filter(({ host, time, data }) => {
    const [replica, value] = [`${host} ${String(data.group)}`, String(data.value)];
    const isEffect = time >= change.invoked && effect.explains(before.get(replica) ?? NOTHING, value);
    before.set(replica, value);
    return isEffect;
  });
}

function changesBoth(t: Evidence): boolean {
  return ["key", "other"].every((name) => effectsOf(changeOf(t)).some(({ key }) => key === t.text(name)));
}

/** Cites the record in which the other group became the owner, and had not stored the change. */
function movedWithout(t: Evidence): void {
  const other = t.number("other");
  const arrival = t.named("arrivalRecord", { kind: "shard-hand-over", group: other, owner: other });
  t.find(storeOf(t, t.text("value"), { group: t.number("group") }), firstStore(t).index);
  lacks(t, arrival.host, arrival.index, { group: other });
}

function otherGroup(t: Evidence): void {
  const [from, to] = [t.indexAt(answered(t).invoked), t.number("answerRecord")];
  const keys = (list: unknown): boolean => String(list).split(" ").includes(t.text("key"));
  t.find({ host: t.text("host"), decision: "read", outcome: "served", group: t.number("other"), keys }, from, to);
  firstStore(t);
}
