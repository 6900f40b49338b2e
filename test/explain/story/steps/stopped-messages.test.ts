import { expect, test } from "vitest";
import { listSenders } from "../../../../explain/story/copies/record-write.ts";
import type { Exchange } from "../../../../explain/facts/exchanges.ts";
import { isHeard, type StoryRecord } from "../../../../explain/facts/events.ts";
import { stoppedClue } from "../../../../explain/story/steps/stopped-messages.ts";
import type { ToldRun } from "../../../../explain/story/told-run.ts";
import { firstRun, listFacts, plainPlansOf, plansOf, toldWithContents } from "../told.ts";

const carrying = (value: string | null) => ({ keys: ["x"], writes: [{ key: "x", value }] });

/** Returns the fact of the step that is chosen from lost messages with these contents. */
function stepFor(contents: readonly unknown[], value: string | null | undefined, isCompiled = false) {
  const lost = { kind: "message-dropped", from: "a", to: "b", packet: "data", cause: "loss" };
  const records: unknown = contents.map((_, index) => ({ index, host: "b", data: { ...lost, name: `m${index}` } }));
  const run: unknown = { isCompiled, contentOf: ({ index }: StoryRecord) => contents[index] };
  return stoppedClue(run as ToldRun, records as StoryRecord[], { key: "x", value })[0].fact;
}

test.each([
  ["carries", "m2", "1", [carrying("0"), undefined, carrying("1")]],
  ["carries", "m0", null, [carrying(null)]],
  ["names-key", "m1", undefined, [{}, carrying("+5")]],
  ["lacks", "m0", "1", [carrying("0")]],
  ["unknown", "m1", "1", [{}, { gaps: ["undecoded"] }]],
] as const)("the step for a lost message has the bearing %s, and shows %s", (bearing, name, value, contents) => {
  expect(stepFor(contents, value)).toMatchObject({ bearing, event: { data: { name } }, change: { key: "x" } });
});

test("no message of a compiled program is said to lack a write", () => {
  expect(stepFor([{}], "1", true)).toMatchObject({ bearing: "unknown" });
});

test(
  "the story of a write that raft:as-written lost in a partition has no doubt about its messages",
  { tags: ["slow"] },
  async () => {
    const run = await firstRun(plainPlansOf("primary-partition", "raft:as-written"), { kind: "lost-writes" });
    const { story } = await toldWithContents(run);
    const lost = listFacts(story).filter((fact) => fact.kind === "stopped");
    expect(lost.map(({ event }) => event.data)).toContainEqual(
      expect.objectContaining({ kind: "message-dropped", cause: "rule" }),
    );
    expect(lost.map(({ bearing }) => bearing)).not.toContain("unknown");
  },
);

test("a message that a restarted machine answers with a reset is not heard", { tags: ["slow"] }, async () => {
  const findRefused = (records: readonly StoryRecord[]) =>
    records.filter(({ data, event, index }) => {
      const next = records[index + 1];
      return data.packet === "data" && data.to === next?.host && next.event === event && next.data.packet === "rst";
    });
  const { trace } = await firstRun(plansOf("primary-crash", "raft:read-index"), {
    kind: null,
    where: (run) => findRefused(run.trace.records as StoryRecord[]).length > 0,
  });
  expect(findRefused(trace.records as StoryRecord[]).filter(isHeard)).toEqual([]);
});

test.each([
  ["data", ["b"]],
  ["datagram", ["b"]],
  ["rst", []],
  ["syn", []],
])("a node that gets a packet of the kind %s has heard from %j", (packet, senders) => {
  const records = [{ host: "a", data: { kind: "message-delivered", from: "b", packet } }];
  const run: unknown = { trace: { records }, machines: { nodes: ["a", "b"], disks: [] } };
  const read: unknown = { node: "a", arrival: { index: 0 }, reply: { index: 1 } };
  expect(listSenders(run as ToldRun, read as Exchange)[0]).toMatchObject({ senders });
});
