import { messageOf } from "../../wording/record-message.ts";
import { findRelay } from "../answering-node.ts";
import type { Evidence, Proofs } from "./evidence.ts";
import { changeOf } from "./stores.ts";

/** Proves sentences about compiled programs. Each absence is one of events that Faultline itself records. */
export const PROGRAM_PROOFS: Proofs = {
  "story-why-ended": requireEnd,
  "story-why-no-start": (t) => {
    requireEnd(t);
    const { host, index } = t.find({ host: t.at.host, kind: "host-started" }, 0, t.at.index);
    t.none({ host, kind: "node-ready" }, index, t.at.index);
  },
  "story-why-panicked": (t) => {
    t.cite(t.at, { host: t.text("host"), kind: "handler-panicked", error: t.text("error") });
  },
  "story-why-assertion-broken": (t) => {
    t.cite(t.at, { host: t.text("host"), kind: "program-assertion-broken", statement: t.text("statement") });
  },
  "story-before-sync": (t) => {
    const { key, invoked } = changeOf(t);
    t.that(key === t.text("key") && invoked <= t.at.time);
    for (const kind of ["file-synced", "range-synced"] as const)
      t.none({ host: t.at.host, kind }, t.indexAt(invoked - 1) + 1, t.at.index);
  },
  "story-relayed": (t) => {
    const answer = t.cite(t.at, { host: t.text("host"), kind: "client-answered", node: t.text("asked") });
    const { node } = t.cite(findRelay(t.sources, answer)).data;
    t.reads("event", messageOf({ ...answer.data, node }));
  },
  "story-answered-later": (t) => {
    const call = t.cite(t.at, { kind: "client-invoked" });
    t.that(t.answerOf(t.operationOf(call)).time - call.time === t.number("lasted"));
  },
};

function requireEnd(t: Evidence): void {
  t.cite(t.at, { host: t.text("host"), kind: "program-ended" });
}
