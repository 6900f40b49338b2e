import { beforeEach, describe, expect, test } from "vitest";
import type { Story, StoryStep } from "../../../explain/story/story.ts";
import { RunSequence } from "../../../explain/timeline/run-sequence.ts";
import { say } from "../../../messages/render.ts";
import { traceOf } from "../support/trace-of.ts";
import { ScriptedRun, sentencesOf, sourceOf } from "./scripted-run.ts";
import { toChange } from "../../../explain/story/clues.ts";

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
    expect(sentences()).toEqual([
      say("en", "row-client-invoked-read", { rowHost: "row-host", host: "c", node: "a", key: "x" }),
    ]);
  });

  test.each([
    ["tries another node first", () => void script.deliver(script.connect("c", "b"))],
    ["sends its request much later", () => script.wait()],
  ])("only begins its operation if it %s", (_, hinder) => {
    hinder();
    script.deliver(script.send("c", "a", "read"));
    const run = script.finish();
    expect(sentencesOf(run, { level: "related", pinned: [0] })).toEqual([
      say("en", "row-client-invoked-read-bare", { rowHost: "row-host", host: "c", key: "x" }),
      `c ${say("en", "trace-message-sent", { message: "message-name", name: "read", to: "a" })}`,
    ]);
    expect(run.messageAt(0)).toBeUndefined();
  });
});

test("a lost call of a service is retransmitted before it is answered", () => {
  const sent = script.send("a", "coordinator", "Get");
  script.drop(sent);
  script.deliver(script.send("a", "coordinator", "Get", { repeats: sent }));
  script.deliver(script.send("coordinator", "a", "Get", { answers: sent }));
  expect(sentences()).toMatchInlineSnapshot(`
    [
      "Get from a to coordinator is lost: the machine is down",
      "a's connection retransmits Get to coordinator",
      "coordinator answers a's Get",
    ]
  `);
});

test("held attempts to connect are shown once for each time that the link stops", () => {
  script.hold(script.connect("a", "b"));
  script.hold(script.connect("a", "b"));
  script.deliver(script.send("a", "b", "Join"));
  script.hold(script.connect("a", "b"));
  expect(sentences()).toMatchInlineSnapshot(`
    [
      "a sends SYN to b to open a connection",
      "a sends Join to b",
      "a sends SYN to b to open a connection",
    ]
  `);
});

test("the reply to a read says that nothing was found", () => {
  const reply = { from: "a", to: "c", packet: "data", number: 1, name: "read x", outcome: "ok" };
  const run = atOnce([
    ["a", "message-sent", reply],
    ["c", "message-delivered", reply],
    ["c", "client-answered", { process: 0, op: "read", key: "x", node: "a" }],
  ]);
  expect(run.describe(0, "en").sentence).toBe(
    say("en", "row-reply-to-read", { host: "a", to: "c", key: "x", value: "nothing" }),
  );
});

test("a value that a service traced in part is shown in full", () => {
  const record = script.trace("coordinator", { kind: "key-stored", key: "state", value: '{"isr":["a…', caller: "a" });
  expect(script.finish({ contents: [{ record, body: { isr: ["a", "b"] } }] }).describe(record, "en")).toMatchObject({
    sentence: say("en", "row-long-value-stored", { host: "coordinator", key: "state", caller: "a" }),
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
    { hosts: ["a"], fact: { kind: "lost", host: "a", change: toChange({ key: "x", value: "1" }), how: "truncation" } },
  );
  expect(sentencesOf(run, { level: "distinct" })).toMatchInlineSnapshot(`
    [
      "a truncates its log to length 0, and drops the rest",
      "a has finished truncating its log",
    ]
  `);
});

test("if two nodes lose power at once, the loss of a copy stands in a row of its own node", () => {
  const run = atOnce(
    [
      ["a", "host-lost-power", {}],
      ["b", "host-lost-power", {}],
    ],
    { hosts: ["a"], fact: { kind: "lost", host: "a", change: toChange({ key: "x", value: "1" }), how: "crash" } },
  );
  expect(run.select({ level: "all" }).rows).toMatchObject([{ steps: [1] }, { steps: [] }]);
  expect(run.describe(0, "en").notes).toEqual([say("en", "story-copies-lost-crash", { host: "a" })]);
});

test("a run opens with its story, or else with all events without repeats", () => {
  expect([script.finish({ story: storyOf() }), script.finish()].map((run) => run.defaultLevel)).toEqual([
    "story",
    "distinct",
  ]);
});

test("the story's rows are at most forty, however many causes and gaps its steps have", () => {
  const steps = Array.from({ length: 15 }, () => {
    const causes = [1, 2, 3].map(() => {
      script.poll({}, true);
      const sent = script.send("b", "a", "Vote");
      return { sent, record: script.deliver(sent) };
    });
    const record = script.trace("a", { kind: "became-leader", term: 1 });
    script.wait();
    for (let filler = 0; filler < 100; filler++) script.trace("c", { kind: "worked" });
    return { record, causes, hosts: ["a"], message: { id: "story-none", params: {} } };
  });
  const { rows } = script.finish({ story: { ...storyOf(), steps } as never }).select({ level: "story" });
  expect(rows.length).toBeGreaterThan(35);
  expect(rows.length).toBeLessThanOrEqual(40);
  expect(rows.flatMap((row) => (row.kind === "event" ? row.steps : []))).toHaveLength(15);
});
