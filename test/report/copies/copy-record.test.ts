// @module-tag slow
/** Compares stories with the bytes on the simulated disks and with the trace. It shares no code with the recorder. */
import { expect, test } from "vitest";
import { kafka } from "../../../examples/kafka/kafka.ts";
import { quorumStore } from "../../../examples/quorum/quorum.ts";
import { slateDb } from "../../../examples/slatedb/slatedb.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { printStory } from "../../../library/terminal/print-story.ts";
import { textTerminal } from "../../../library/terminal/terminal.ts";
import type { CopyRecord } from "../../../report/copies/copy-record.ts";
import { render } from "../../../report/messages/render.ts";
import { listFacts, stateCause } from "../../../report/story/copies/copy-facts.ts";
import { resumesEpoch, resumesOldEpoch, type FollowedCopies } from "../../../report/story/copies/follow-copies.ts";
import type { StoryRecord } from "../../../report/story/events.ts";
import { lifelinesAt } from "../../../report/story/copies/lifelines.ts";
import type { Story } from "../../../report/story/story.ts";
import type { ToldRun } from "../../../report/story/told-run.ts";
import { filesAt, type OpenedFiles } from "../../../runs/files-at.ts";
import { ownTopologies } from "../../../scenarios/own-topologies.ts";
import { completeTopology, type Design } from "../../../topologies/design.ts";
import { plansToTry } from "../../support/thorough.ts";
import { firstTold, plansOf, type Run } from "../story/told.ts";

function register(id: string, design: Design): string {
  ownTopologies.add(id, completeTopology({ ...design, id }));
  return id;
}

function contains(files: OpenedFiles, text: string, folder = ""): boolean {
  return (files.readdirSync(folder || "/") as string[])
    .map((name) => `${folder}/${name}`)
    .some((path) =>
      files.statSync(path).isDirectory() ? contains(files, text, path) : files.readFileSync(path).includes(text),
    );
}

/** Checks the lifelines and the sentences at the acknowledgement, and at the takeover or read that the cause names. */
async function expectTrueCopies(story: Story, { topology, plan, trace: { records } }: Run): Promise<void> {
  const { value, changes } = story.copies as CopyRecord;
  const count = story.facts[0];
  const [reply, turn] = [count.params["replyRecord"], story.why.params["turnRecord"]].map(
    (index) => records[Number(index)],
  );
  for (const event of [reply.event, turn.event]) {
    const { disks } = await filesAt(topology, plan, new NodeDrain(), { event });
    for (const { host, copy, isDown } of lifelinesAt(story, { event })) {
      const [live, durable] = [disks.get(host).live, disks.get(host).durable].map((files) =>
        contains(files, `${value}|`),
      );
      const own = records.filter((each) => each.host === host && each.event <= event).map(({ data }) => data.kind);
      // A node deletes the files of a lost copy later, and receives the files of a snapshot before it installs them.
      const mayHaveBytes =
        changes.some((each) => each.host === host && each.event <= event && each.lostBy !== undefined) ||
        records.some((each) => each.event <= event && each.data.kind === "checkpoint-created");
      const fits = {
        synced: durable,
        unsynced: !durable || isDown,
        none: !live || mayHaveBytes,
        replaced: own.includes("key-stored"),
        unknown: isDown || own.indexOf("host-started") < own.lastIndexOf("host-started"),
      };
      expect(fits[copy], `${host} is ${copy} in event ${event} of seed ${plan.seed}`).toBe(true);
      expect(isDown).toBe(
        own.findLast((kind) => /^host-(started|killed|lost-power|crashed)$/.test(kind)) !== "host-started",
      );
    }
  }
  const countOf = (state: RegExp): number => lifelinesAt(story, reply).filter(({ copy }) => state.test(copy)).length;
  expect(render(count)).toMatch(
    new RegExp(`^When ${reply.host} .*, ${countOf(/synced/)} of .* and ${countOf(/^synced/)} had`),
  );
  const [cause, holders] = render(story.why).split("Stored copies then: ");
  expect(cause).toContain(turn.host);
  expect(turn.data.kind).toMatch(cause.includes("took over") ? /^(epoch-began|became-leader)$/ : /^message-delivered$/);
  for (const { host, copy } of holders === undefined ? [] : lifelinesAt(story, turn))
    expect([holders.includes(`${host} (`), holders.includes(`${host} (synced`)]).toEqual([
      copy !== "none",
      copy === "synced",
    ]);
}

test.each([
  ["wal-stream:async", "primary-disk-lost", "lost-writes"],
  ["wal-stream:semi:as-written", "primary-partition", "lost-writes"],
  ["wal-stream:semi", "hazard-compaction", "stale-reads"],
  ["wal-stream:semi:supervised", "hazard-manifest", "stale-reads"],
  ["raft:as-written", "primary-crash", "lost-writes"],
  ["raft:local-reads", "primary-partition", "stale-reads"],
  ["sharded:as-written", "primary-crash", "stale-reads"],
  [register("./kafka.ts", kafka("high-watermark")), "hazard-crash", "lost-writes"],
  [register("./wall-clock.ts", quorumStore({ usesWallClock: true })), "hot-key", "nonlinearizable"],
  [register("./no-write-back.ts", quorumStore({ writesBack: false })), "hot-key", "nonlinearizable"],
])("the copies in the stories of %s under %s are those on the disks", async (design, scenario, kind) => {
  let checked = 0;
  for (let from = 1; checked < plansToTry(1, 5) && from < 100;) {
    const { story, ...run } = await firstTold(plansOf(scenario, design), { kind, from });
    from = run.plan.seed + 1;
    const out = textTerminal();
    printStory(out, story);
    expect(out.text.trim().split("\n").length, out.text).toBeLessThanOrEqual(34);
    // A deletion leaves no bytes to search for.
    if (typeof story.copies?.value !== "string") continue;
    await expectTrueCopies(story, run);
    checked++;
  }
  expect(checked).toBeGreaterThan(0);
});

test("a record that gives every node a synced copy is noticed", async () => {
  const { story, ...run } = await firstTold(plansOf("primary-crash", "wal-stream:async"), { kind: "lost-writes" });
  const changes = story.copies.changes.map((change) => ({ ...change, copy: "synced" as const }));
  await expect(expectTrueCopies({ ...story, copies: { ...story.copies, changes } }, run)).rejects.toThrow("is synced");
});

test("no node is said to lack a value that a service stores", async () => {
  const design = register("./slatedb.ts", slateDb("collected"));
  const { story, text } = await firstTold(plansOf("hazard-partition", design), { kind: "lost-write" });
  expect(story.copies).toBeUndefined();
  expect(text).toContain("The copies are not counted: the value is in a service");
  expect(text).not.toContain("without");
});

test("a restarted leader resumes an old epoch only if a later one has begun", () => {
  const takeovers = [1, 1, 2, 1, 2].map(
    (epoch, index) => ({ host: `node-${epoch}`, index, data: { epoch } }) as StoryRecord,
  );
  expect(takeovers.map((each) => resumesEpoch(each, takeovers))).toEqual([false, true, false, true, true]);
  expect(takeovers.map((each) => resumesOldEpoch(each, takeovers))).toEqual([false, false, false, true, false]);
});

test.each([
  [2, "a acknowledged x = 1 after it had lost its copy"],
  [4, "b took over without x = 1"],
])("if the only copy is lost in event %i and acknowledged in event 3, %s", (event, cause) => {
  const changes = [
    { host: "a", event: 1, copy: "unsynced" },
    { host: "a", event, copy: "none" },
  ];
  const followed: unknown = {
    record: { key: "x", value: "1", nodes: ["a", "b"], changes },
    write: { index: 0 },
    promise: { node: "a", reply: { event: 3, index: 3 } },
    takeover: { host: "b", event: 5, index: 5 },
    answer: { node: "b", arrival: { event: 6 } },
  };
  expect(render(stateCause(followed as FollowedCopies))).toContain(cause);
});

test.each([
  ["a", 4, "a acknowledged it while b, c had no synced copy."],
  ["a b", 1, "c took over without having heard from any node that had a copy."],
  ["a b", 4, "b had a copy, and its"],
])("if %s get a copy in event 2, and b writes to the next leader in event %i: %s", (holders, event, fact) => {
  const packet = { packet: "data", number: 1, from: "b", to: "c" };
  const records = [
    { host: "b", event, time: event, data: { ...packet, kind: "message-sent" } },
    { host: "c", event: 5, time: 5, data: { ...packet, kind: "message-delivered" } },
  ];
  const changes = holders.split(" ").map((host) => ({ host, event: 2, copy: "synced" }));
  const followed: unknown = {
    record: { key: "x", value: "1", nodes: ["a", "b", "c"], changes },
    promise: { node: "a", reply: { event: 3, index: 0 } },
    takeover: { host: "c", event: 6, time: 6, index: 2, data: {} },
    answer: { node: "c" },
    takeovers: [],
    stores: [],
  };
  const run: unknown = { trace: { records } };
  expect(render(listFacts(run as ToldRun, followed as FollowedCopies).at(-1))).toContain(fact);
});
