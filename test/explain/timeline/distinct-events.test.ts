import { beforeEach, describe, expect, test } from "vitest";
import { RunSequence } from "../../../explain/timeline/run-sequence.ts";
import { say } from "../../../messages/render.ts";
import { traceOf } from "../support/trace-of.ts";
import { ScriptedRun, sentencesOf, sourceOf } from "./scripted-run.ts";

let script: ScriptedRun;
beforeEach(() => void (script = new ScriptedRun()));

const select = () => script.finish().select({ level: "distinct" });
const sentences = () => sentencesOf(script.finish(), { level: "distinct" });
const contents = () =>
  select().rows.flatMap((row) => (row.kind === "gap" ? [] : script.finish().describe(row.record, "en").content));

describe("repeats", () => {
  test("a poll is shown once and counted", () => {
    for (let round = 0; round < 20; round++) script.poll({ id: 0 }, { commit: 1 });
    expect(contents()).toEqual(["{id:0}", "⇒ {commit:1}"]);
    expect(select().rows[0]).toMatchObject({ repeats: { count: 19 } });
  });

  test("a poll is shown whenever its answer changes, also back to an earlier one", () => {
    for (const leader of ["n1", "n1", "n2", "n2", "n1"]) script.poll({}, { leader });
    expect(contents()).toEqual(["{}", "⇒ {leader:n1}", "{}", "⇒ {leader:n2}", "{}", "⇒ {leader:n1}"]);
  });

  test("messages whose fields differ are never folded, even if a number changes in each", () => {
    for (let id = 0; id < 30; id++) script.poll({ id: id % 20 }, null);
    expect(contents().filter((text) => text !== "⇒ null")).toHaveLength(30);
  });

  test("a repeated answer is shown if the node then does something new", () => {
    for (let round = 0; round < 5; round++) script.poll({}, true);
    script.trace("a", { kind: "decided", decision: "cache", outcome: "used" });
    expect(sentences().slice(2)).toMatchInlineSnapshot(`
      [
        "a sends Poll to b",
        "b answers a's Poll",
        "a decides cache: used",
      ]
    `);
  });

  test("a restarted node repeats nothing", () => {
    script.poll({}, true);
    script.trace("a", { kind: "host-started", incarnation: 2 });
    script.poll({}, true);
    expect(sentences().slice(2)).toMatchInlineSnapshot(`
      [
        "a starts again",
        "a sends Poll to b",
        "b answers a's Poll",
      ]
    `);
  });

  test("a program's packets of equal size are no repeats, because their content is unknown", () => {
    const records = traceOf(
      [1, 2, 3].map((number) => ["a", "message-sent", { from: "a", to: "b", packet: "data", bytes: 5, number }]),
    );
    expect(new RunSequence(sourceOf(records)).count("distinct")).toBe(3);
  });
});

describe("a message", () => {
  test("has one row and a level arrow if nothing happens while it travels", () => {
    script.deliver(script.send("a", "b", "Vote"));
    script.drop(script.send("a", "c", "Vote"));
    expect(sentences()).toMatchInlineSnapshot(`
      [
        "a sends Vote to b",
        "Vote from a to c is lost: the machine is down",
      ]
    `);
    expect(select().arrows).toMatchObject([
      { start: 0, end: 0, fate: "delivered" },
      { start: 1, end: 1, fate: "lost" },
    ]);
  });

  test("slopes past an event of another machine", () => {
    const sent = script.send("a", "b", "Vote");
    script.trace("c", { kind: "host-killed" });
    script.deliver(sent);
    expect(select().arrows).toMatchObject([{ start: 0, end: 1.5 }]);
  });

  test("does not seem to overtake an earlier one to the same machine", () => {
    const sent = [script.send("a", "b", "First"), script.send("c", "b", "Second")];
    for (const message of sent) script.deliver(message);
    expect(select().arrows.map(({ end }) => end)).toEqual([1.5, 1.5]);
  });

  test("has a row for its arrival if the receiver decided something before", () => {
    const sent = script.send("a", "b", "Ack");
    script.trace("b", { kind: "decided", decision: "write", outcome: "done" });
    script.deliver(sent);
    expect(sentences()).toMatchInlineSnapshot(`
      [
        "a sends Ack to b",
        "b decides write: done",
        "b receives Ack from a",
      ]
    `);
  });

  test("has a row for its arrival if it was overtaken, and another for a duplicate", () => {
    const first = script.send("a", "b", "First");
    script.deliver(script.send("a", "b", "Second"));
    script.deliver(first);
    script.deliver(first);
    expect(sentences().slice(2)).toMatchInlineSnapshot(`
      [
        "b receives First from a",
        "b receives First from a",
      ]
    `);
    expect(select().arrows).toHaveLength(3);
  });

  test("that was lost is followed by the retransmission that arrived, which is not told as a second message", () => {
    const sent = script.send("a", "b", "Put");
    script.drop(sent);
    script.drop(script.send("a", "b", "Put", { repeats: sent }));
    script.deliver(script.send("a", "b", "Put", { repeats: sent }));
    expect(sentences()).toMatchInlineSnapshot(`
      [
        "Put from a to b is lost: the machine is down",
        "a's connection retransmits Put to b",
      ]
    `);
  });

  test("names the row of the request that it answers, or of its retransmission", () => {
    const lost = script.send("a", "b", "Put");
    script.drop(lost);
    const again = script.send("a", "b", "Put", { repeats: lost });
    script.deliver(again);
    const reply = script.send("b", "a", "Put", { answers: lost });
    const references = [lost, reply].map((record) => script.finish().describe(record, "en").reference);
    expect(references).toEqual([
      say("en", "row-retransmitted-at", { event: again }),
      say("en", "row-answers", { event: lost }),
    ]);
  });

  test("to a service shares the row of its answer", () => {
    script.poll({ key: "leader" }, "n1", "coordinator");
    expect(contents()).toEqual(["{key:leader} ⇒ n1"]);
  });

  test("says what is missing of its content", () => {
    script.send("a", "b", "Put", { body: [1], gaps: ["cut"] });
    expect(contents()).toEqual([`[1] ${say("en", "row-content-cut")}`]);
  });
});

test("a machine stays cut off until its last partition ends", () => {
  for (const kind of ["fault-began", "fault-began", "fault-ended", "fault-ended"])
    script.trace("a", { kind, fault: "partition" });
  expect(sentences().slice(2)).toMatchInlineSnapshot(`
    [
      "one of several partitions ends at a",
      "partition ends at a",
    ]
  `);
  expect(select().bars).toMatchObject([{ kind: "cut", start: 0, end: 3 }]);
});

test("the related events of a program's run are its faults, its failure and the causes of that", () => {
  const notes = Array.from({ length: 20 }, (_, step) => ["a", "worked", { step }] as const);
  const records = traceOf([["b", "host-killed", {}], ...notes, ["a", "host-crashed", { error: "no peer" }]]);
  const { rows } = new RunSequence({ ...sourceOf(records), failure: 21 }).select({ level: "related" });
  expect(rows.map((row) => row.kind === "event" && row.record)).toEqual([0, 16, 17, 18, 19, 20, 21]);
  expect(rows.at(-1)).toMatchObject({ tone: "harm" });
});

test.each([
  [3, 3],
  [40, 0],
])("of %i console lines long before a fault, %i are related", (printed, shown) => {
  for (let line = 0; line < printed; line++) script.trace("a", { kind: "program-logged", line: `line ${line}` });
  script.trace("a", { kind: "host-killed" });
  expect(script.finish().count("related")).toBe(shown + 1);
});

test("an empty run has no rows", () => {
  expect(script.finish().select({ level: "related", pinned: [7] })).toMatchObject({ rows: [], arrows: [], lanes: [] });
});
