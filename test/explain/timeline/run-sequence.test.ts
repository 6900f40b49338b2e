import { beforeEach, describe, expect, test } from "vitest";
import type { Story, StoryStep } from "../../../explain/story/story.ts";
import { RunSequence } from "../../../explain/timeline/run-sequence.ts";
import type { SequenceSource } from "../../../explain/timeline/sequence.ts";
import { traceOf } from "../support/trace-of.ts";
import { ScriptedRun, sentencesOf, sourceOf } from "./scripted-run.ts";

let script: ScriptedRun;
beforeEach(() => void (script = new ScriptedRun()));

const sentences = () => sentencesOf(script.finish(), { level: "distinct" });
const storyOf = (...steps: Partial<StoryStep>[]) =>
  ({ steps, keys: [], why: { id: "story-none", params: {} } }) as unknown as Story;

/** Returns a run whose events all happen in one step of the simulator, with a story of that step if one is given. */
function atOnce(events: Parameters<typeof traceOf>[0], step?: Partial<StoryStep>): RunSequence {
  const records = traceOf(events).map((record) => ({ ...record, event: 0, time: 0 }));
  const story = step && storyOf({ record: records.length - 1, event: 0, time: 0, ...step });
  return new RunSequence({ ...sourceOf(records), story });
}

describe("a client", () => {
  beforeEach(() => void script.trace("c", { kind: "client-invoked", process: 0, op: "read", key: "x" }));

  test("asks the node to which it sends its request at once", () => {
    script.deliver(script.connect("c", "a"));
    script.deliver(script.send("c", "a", "read"));
    expect(sentences()).toEqual(["c asks a for x"]);
  });

  test.each([
    ["tries another node first", () => void script.deliver(script.connect("c", "b"))],
    ["sends its request much later", () => script.wait()],
  ])("only begins its operation if it %s", (_, hinder) => {
    hinder();
    script.deliver(script.send("c", "a", "read"));
    const run = script.finish();
    expect(sentencesOf(run, { level: "related", pinned: [0] })).toEqual(["c begins to read x", "c sends read to a"]);
    expect(run.messageAt(0)).toBeUndefined();
  });
});

test("a lost call of a service is retransmitted before it is answered", () => {
  const sent = script.send("a", "coordinator", "Get");
  script.drop(sent);
  script.deliver(script.send("a", "coordinator", "Get", { repeats: sent }));
  script.deliver(script.send("coordinator", "a", "Get", { answers: sent }));
  expect(sentences()).toEqual([
    "Get from a to coordinator is lost: the machine is down",
    "a's connection retransmits Get to coordinator",
    "coordinator answers a's Get",
  ]);
});

test("held attempts to connect are shown once for each time that the link stops", () => {
  script.hold(script.connect("a", "b"));
  script.hold(script.connect("a", "b"));
  script.deliver(script.send("a", "b", "Join"));
  script.hold(script.connect("a", "b"));
  const attempt = "a sends SYN to b to open a connection";
  expect(sentences()).toEqual([attempt, "a sends Join to b", attempt]);
});

test("the reply to a read says that nothing was found", () => {
  const reply = { from: "a", to: "c", packet: "data", number: 1, name: "read x", outcome: "ok" };
  const run = atOnce([
    ["a", "message-sent", reply],
    ["c", "message-delivered", reply],
    ["c", "client-answered", { process: 0, op: "read", key: "x", node: "a" }],
  ]);
  expect(run.describe(0, "en").sentence).toBe("a answers c: read x → nothing");
});

test("a value that a service traced in part is shown in full", () => {
  const record = script.trace("coordinator", { kind: "key-stored", key: "state", value: '{"isr":["a…', caller: "a" });
  expect(script.finish({ contents: [{ record, body: { isr: ["a", "b"] } }] }).describe(record, "en")).toMatchObject({
    sentence: "coordinator stores state for a",
    content: "{isr:[a, b]}",
  });
});

test("the end of a truncation is not told as a second truncation", () => {
  const run = atOnce(
    [
      ["a", "log-opened", { entries: 2 }],
      ["a", "log-shortened", { length: 0, dropped: 2 }],
      ["a", "log-truncated", { lsn: 0 }],
    ],
    { hosts: ["a"], message: { id: "story-copies-lost-truncation", params: { host: "a" } } },
  );
  expect(sentencesOf(run, { level: "distinct" })).toEqual([
    "a truncates its log to length 0, and drops the rest",
    "a has finished truncating its log",
  ]);
});

test("if two nodes lose power at once, the loss of a copy stands in a row of its own node", () => {
  const run = atOnce(
    [
      ["a", "host-lost-power", {}],
      ["b", "host-lost-power", {}],
    ],
    { hosts: ["a"], message: { id: "story-copies-lost-crash", params: { host: "a" } } },
  );
  expect(run.select({ level: "all" }).rows).toMatchObject([{ steps: [1] }, { steps: [] }]);
  expect(run.describe(0, "en").notes).toEqual(["a loses its copy as it goes down"]);
});

test("a saved case of a user's design opens with all events without repeats, however many operations it has", () => {
  const operations = Array.from({ length: 37 }, () => ({ by: "client" })) as unknown as SequenceSource["operations"];
  const levelOf = (more: Partial<SequenceSource>) =>
    script.finish({ operations, story: storyOf(), ...more }).defaultLevel;
  expect(levelOf({ hasUnrelatedLogs: true, isSaved: true })).toBe("distinct");
  expect(levelOf({ hasUnrelatedLogs: true })).toBe("related");
  expect(levelOf({ isSaved: true })).toBe("related");
});
