import { printable } from "../../../messages/printable.ts";
import { extentOf } from "../../facts/file-calls.ts";
import { locateChange } from "../../facts/locate-change.ts";
import { describeAnswer } from "../answering-node.ts";
import { joins } from "./events.ts";
import { anyOf, type Evidence, type Proofs } from "./evidence.ts";
import { changeOf } from "./stores.ts";

/** Proves sentences about compiled programs. Each absence is one of events that Faultline itself records. */
export const PROGRAM_PROOFS: Proofs = {
  "story-why-last-error": (t) => {
    const { host } = t.cite(t.at, { host: t.text("host"), kind: "program-ended" });
    const { index, data } = t.named("errorRecord", { host, kind: "program-logged", level: "error" });
    t.that(printable(data.line ?? "") === t.text("line"));
    t.none({ host, kind: "host-started" }, index, t.at.index);
  },
  "story-why-program-killed": (t) => struckProgram(t, "kill-process"),
  "story-why-program-paused": (t) => struckProgram(t, "pause-process"),
  "story-bytes-written": (t) => {
    const write = t.cite(t.at, { host: t.text("host"), kind: "file-written" });
    const { copies } = locateChange(t.sources, changeOf(t), t.some(t.sources.trace.records[t.number("untilRecord")]));
    const copy = copies.find(
      ({ written, position }) => written === write.index && position === t.number("write.position"),
    );
    t.that(copy?.bytes.length === t.number("write.bytes"));
    const { from, to } = extentOf(write);
    if (to - from > t.number("write.bytes"))
      t.that(t.number("write.start") === from && t.number("write.size") === to - from);
  },
  // Other runs prove these. The trace can only confirm that the call came before its loss.
  "story-why-experiment": (t) => {
    const host = t.text("host");
    const loss = t.named("lossRecord", { host, kind: anyOf("disk-crashed", "sync-failed") });
    t.that(t.named("callRecord", { host }).index < loss.index);
  },
  "story-experiment-cured": joins,
  "story-experiment-cured-with-later": joins,
  "story-experiment-and": joins,
  "story-experiment-on": joins,
  "story-sentences": joins,
  "story-answer": (t) => {
    const { event, reply } = t.some(describeAnswer(t.sources, t.cite(t.at, { host: t.text("host") })));
    t.reads("event", event);
    t.reads("reply", reply);
  },
};

function struckProgram(t: Evidence, fault: string): void {
  const { data } = t.cite(t.at, { host: t.text("host"), kind: "fault-began", fault });
  t.that(printable(data.program ?? "") === t.text("program"));
}
