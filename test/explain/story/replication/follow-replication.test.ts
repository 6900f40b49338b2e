// @module-tag slow
import { expect, test } from "vitest";
import type { Story } from "../../../../explain/story/story.ts";
import type { Message } from "../../../../host/text/message.ts";
import { nestedIn } from "../../../../messages/render.ts";
import { ask, faultOn, forgetfulPrimary, primaryBackup, quorums, tell, twoRounds } from "./servers.ts";
import { listParts } from "../told.ts";

const CUT_OFF = { kind: "partition", shape: "from-nodes" } as const;
const POWER_LOSS = { kind: "power-loss", keeps: "nothing" } as const;
const write = (value: string, key = "k") => ({ op: "write", key, value, bytes: 12 }) as const;
const READ = { op: "read", key: "k" } as const;

function split(message: Message, joiner: string): Message[] {
  if (message.id !== joiner) return [message];
  return ["first", "rest"].flatMap((part) => split(nestedIn(message.params, part), joiner));
}

/** Returns the parameters of a sentence below the steps; undefined if the story has no such sentence. */
function sentence({ why, facts = [] }: Story, id: string): Message["params"] | undefined {
  return [why, ...facts].flatMap(listParts).find((each) => each.id === `story-cluster-${id}`)?.params;
}

/** Returns what a sentence says that the nodes had. */
function holdersIn(story: Story, id: string): Record<string, string> {
  const clauses = split(nestedIn(sentence(story, id), "holders"), "story-cluster-clauses");
  return Object.fromEntries(
    clauses.map(
      ({ params }) => [String(params["hosts"]), String(params["state"]).replace("story-cluster-had-", "")] as const,
    ),
  );
}

const stepsOf = ({ steps }: Story, id: string) => steps.filter(({ message }) => message.id === `story-cluster-${id}`);

test("a write that only a cut-off primary had is followed to the takeover, the healing and the discarded file", async () => {
  const steps = [ask(20, "n0", write("other", "j")), ask(60, "n0", write("v1")), ask(2000, "n1", READ)];
  const story = await tell(primaryBackup("waits-for-none"), steps, [faultOn(["n0"], 50, 500, CUT_OFF)]);
  expect(story.explained).toBe(true);
  expect(holdersIn(story, "when-acknowledged")).toEqual({ n0: "synced", "n1, n2": "none" });
  expect(sentence(story, "took-over-without")).toMatchObject({ host: "n1", "leader.epoch": 2 });
  expect(stepsOf(story, "removes")).toMatchObject([{ hosts: ["n0"] }]);
  const events = story.steps.map(({ message }) => message.params);
  expect(events.map((params) => params["event"])).toContain("event-fault-ended");
  expect(events.map((params) => params["event.line"])).toContain("discarding my data");
  expect(events.map((params) => params["event.key"])).not.toContain("j");
});

test("nothing is called absent if the messages are encoded", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("encodes"), steps, [faultOn(["n0"], 50, 500, CUT_OFF)]);
  expect(holdersIn(story, "when-acknowledged")).toEqual({ n0: "synced" });
  expect(sentence(story, "took-over-without")).toBeUndefined();
  expect(story.explained).toBe(false);
});

test("backups that confirmed a write before their syncs are named, and no single file is blamed", async () => {
  const faults = [faultOn(["n1", "n2"], 80, 10, POWER_LOSS), faultOn(["n0"], 80, 900, { kind: "kill" })];
  const story = await tell(
    primaryBackup("backup-never-syncs"),
    [ask(60, "n0", write("v1")), ask(600, "n1", READ)],
    faults,
  );
  expect(sentence(story, "lost-later")).toMatchObject({ hosts: "n1, n2", stage: "story-cluster-stage-unsynced" });
  expect(
    stepsOf(story, "replies-unsynced")
      .map(({ hosts }) => hosts[0])
      .sort((one, other) => one.localeCompare(other)),
  ).toEqual(["n1", "n2"]);
  expect(sentence(story, "took-over-without")).toMatchObject({ host: "n1" });
  const ranks = (steps: Story["steps"]) => steps.map(({ rank }) => rank);
  const logged = story.steps.filter(({ message }) => message.params["event"] === "event-program-logged");
  expect(Math.max(...ranks(stepsOf(story, "replies-unsynced")))).toBeLessThan(Math.min(...ranks(logged)));
});

test("a replaced primary that answers a read is named with both epochs", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(400, "n1", write("v2")), ask(450, "n0", READ)];
  const story = await tell(primaryBackup("reads-alone"), steps, [faultOn(["n0"], 50, 600, CUT_OFF)]);
  expect(sentence(story, "as-replaced")).toMatchObject({
    host: "n0",
    successor: "n1",
    "leader.epoch": 1,
    "next.epoch": 2,
  });
  expect(sentence(story, "waited-for-nobody")).toMatchObject({ host: "n0" });
  expect(sentence(story, "took-over-without")).toBeUndefined();
});

test("a primary that leads again is not said to lack its own write, and its HTTP is quoted without headers", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(600, "n0", READ)];
  const story = await tell(forgetfulPrimary(), steps, [faultOn(["n0"], 100, 50, { kind: "kill" })]);
  expect(stepsOf(story, "with-holding")).toEqual([]);
  expect(stepsOf(story, "hears")).toMatchObject([{ message: { params: { "message.fields": "you-lead" } } }]);
});

test("a story says that two nodes have led one epoch, although the adapter does not forbid it", async () => {
  const design = primaryBackup("waits-for-none", { leads: (line) => line.startsWith("primary") && { epoch: 1 } });
  const story = await tell(
    design,
    [ask(60, "n0", write("v1")), ask(400, "n1", READ)],
    [faultOn(["n0"], 50, 500, CUT_OFF)],
  );
  expect(story.sharedEpoch).toEqual({ first: "n0", second: "n1", epoch: 1, isForbidden: false });
  expect(sentence(story, "both-led")).toMatchObject({ first: "n0", second: "n1" });
});

test("a backup that has skipped a write is told from one that lags", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(80, "n0", write("v2", "j")), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("skips"), steps, [faultOn(["n0"], 100, 900, { kind: "kill" })]);
  expect(sentence(story, "skipped")).toMatchObject({ host: "n1", from: "n0", "change.key": "j" });
});

test("a backup that got a write, but went on without writing it, takes over without it", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(80, "n0", write("v2", "j")), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("passes-over"), steps, [faultOn(["n0"], 100, 900, { kind: "kill" })]);
  expect(sentence(story, "took-over-without")).toMatchObject({ host: "n1" });
  expect(sentence(story, "went-on")).toMatchObject({ host: "n1", from: "n0" });
});

test("a lost increment is followed to the backups that confirmed it too early", async () => {
  const faults = [faultOn(["n1", "n2"], 80, 10, POWER_LOSS), faultOn(["n0"], 80, 900, { kind: "kill" })];
  const steps = [ask(60, "n0", { op: "increment", key: "c", delta: 1 }), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("backup-never-syncs"), steps, faults);
  expect(sentence(story, "lost-later")).toMatchObject({ hosts: "n1, n2", stage: "story-cluster-stage-unsynced" });
});

test("of several increments, the one that was sent again is followed", async () => {
  const add = (at: number) => ask(at, "n0", { op: "increment", key: "c", delta: 1 });
  const faults = [faultOn(["n1", "n2"], 50, 60, { kind: "pause" }), faultOn(["n0"], 300, 3000, { kind: "kill" })];
  const story = await tell(primaryBackup("repeats"), [add(20), add(60), add(200), ask(900, "n1", READ)], faults);
  expect(sentence(story, "sent-twice")).toMatchObject({ "first.from": "n0", host: "n1" });
  expect(sentence(story, "wrote-twice")).toMatchObject({ path: "/data/log" });
  expect(story.machines.filter((machine) => /^c\d$/.test(machine))).toEqual(["c1"]);
});

test("without a leader, a read that asked nobody is told from one that asked the wrong node", async () => {
  const alone = await tell(
    quorums("reads-alone"),
    [ask(60, "n0", write("v1")), ask(100, "n2", READ)],
    [faultOn(["n2"], 50, 100, CUT_OFF)],
  );
  expect(holdersIn(alone, "when-acknowledged")).toEqual({ "n0, n1": "synced", n2: "none" });
  expect(sentence(alone, "waited-for-nobody")).toMatchObject({ host: "n2" });

  // The write reaches only n0, whose first read shows it without storing it on a quorum.
  const steps = [ask(60, "n0", write("v1")), ask(110, "n0", READ), ask(150, "n2", READ)];
  const faults = [faultOn(["n0"], 50, 20, CUT_OFF), faultOn(["n0"], 140, 100, CUT_OFF)];
  const unrepaired = await tell(quorums("reads-two"), steps, faults);
  expect(holdersIn(unrepaired, "when-shown-early")).toEqual({ n0: "synced", "n1, n2": "none" });
  expect(sentence(unrepaired, "waited-for")).toMatchObject({ host: "n2", senders: "n1" });
});

test("an older value that arrives late is shown as the reason for a stale copy", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(100, "n1", write("v2")), ask(600, "n2", READ)];
  const faults = [faultOn(["n2"], 50, 20, { kind: "partition", shape: "incoming" }), faultOn(["n0"], 90, 100, CUT_OFF)];
  const story = await tell(quorums("ignores-stamps"), steps, faults);
  expect(sentence(story, "older-came-back")).toMatchObject({ host: "n2", from: "n0", "older.value": "v1" });
});

test("if synced copies vanish, an experiment names the missing sync", async () => {
  const faults = [faultOn(["n0", "n1", "n2"], 100, 10, POWER_LOSS)];
  const story = await tell(quorums("never-syncs-folder"), [ask(60, "n0", write("v1")), ask(300, "n0", READ)], faults);
  expect(sentence(story, "lost-later")).toMatchObject({ stage: "story-cluster-stage-synced" });
  expect(story.cause.kind).toBe("experiment");
});

test("a node that has seen a value only in the reply to a read does not count as having received it", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(110, "n1", READ), ask(150, "n2", READ)];
  const faults = [
    faultOn(["n0"], 50, 20, CUT_OFF),
    faultOn(["n2"], 100, 30, CUT_OFF),
    faultOn(["n0"], 140, 100, CUT_OFF),
  ];
  const story = await tell(quorums("reads-two"), steps, faults);
  expect(holdersIn(story, "when-shown-early")).toEqual({ n0: "synced", n1: "seen", n2: "none" });
  expect(stepsOf(story, "gets")).toEqual([]);
});

test("a backup that has turned a client away takes over without that client's write", async () => {
  const steps = [ask(60, "n1", write("v1")), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("waits-for-none"), steps, [faultOn(["n0"], 50, 600, CUT_OFF)]);
  expect(holdersIn(story, "when-acknowledged")).toMatchObject({ n0: "synced" });
  expect(Object.values(holdersIn(story, "when-acknowledged"))).toContain("seen");
  expect(sentence(story, "took-over-without")).toMatchObject({ host: "n1" });
});

test("a message that precedes every change of a key is not taken for its deletion", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(60, "n0", { op: "delete", key: "k" }), ask(100, "n2", READ)];
  const story = await tell(quorums("locks"), steps, []);
  expect(stepsOf(story, "gets").filter(({ message }) => message.params["change"] === "story-deletion")).toEqual([]);
  expect(sentence(story, "answered-despite")).toBeUndefined();
  expect(JSON.stringify([story.why, story.facts])).toContain("story-cluster-others-unknown");
});

test("a refused cas whose value a read returns is followed, and a node that never wrote it has not replied too early", async () => {
  const swap = ask(60, "n0", { op: "cas", key: "k", from: null, to: "v1", bytes: 12 });
  const story = await tell(quorums("refuses"), [swap, ask(100, "n0", READ)], []);
  expect(Object.values(holdersIn(story, "when-refused"))).toContain("synced");
  expect(stepsOf(story, "replies").map(({ hosts }) => hosts[0])).toContain("n2");
  expect(stepsOf(story, "replies-unwritten")).toEqual([]);
});

test("a read is decided by the replies of its last round, and not by the message that began that round", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(100, "n2", READ)];
  const faults = [faultOn(["n2"], 50, 20, CUT_OFF), faultOn(["n0"], 90, 100, CUT_OFF)];
  const story = await tell(quorums("reads-after-ping"), steps, faults);
  const heard = stepsOf(story, "hears").map(({ message }) => String(message.params["message.fields"]));
  expect(heard).toEqual([expect.stringContaining("value:v1")]);
});

test("a message that was sent again is not blamed for a double increment if the backup took only one of them", async () => {
  const steps = [ask(60, "n0", { op: "increment", key: "c", delta: 1 }), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("applies-twice"), steps, [faultOn(["n0"], 300, 3000, { kind: "kill" })]);
  expect(sentence(story, "sent-twice")).toBeUndefined();
  // The story still shows the increment, and says nothing about the files of one node.
  expect(story.machines).toContain("c0");
  expect(story.facts).toEqual([]);
  expect(story.explained).toBe(false);
});

test("a deletion that takes two rounds is followed to its purge, and to the return of the older value", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(80, "n0", { op: "delete", key: "k" }), ask(900, "n0", READ)];
  const story = await tell(twoRounds(), steps, [faultOn(["n2"], 60, 300, { kind: "kill" })]);
  expect(holdersIn(story, "when-acknowledged")).toMatchObject({ "n0, n1": "synced" });
  expect(sentence(story, "wrote-unasked")?.["message.fields"]).toContain("isPurged");
  expect(sentence(story, "older-came-back")).toMatchObject({ from: "n2", "older.value": "v1" });
});

test("an increment that a node has computed anew is shown with the refusal of its first attempt", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(80, "n0", { op: "increment", key: "c", delta: 1 })];
  const story = await tell(twoRounds(), steps, []);
  expect(sentence(story, "wrote-anew")).toMatchObject({ host: "n0" });
  const heard = stepsOf(story, "hears").map(({ message }) => message.params["message.fields"]);
  expect(heard).toContainEqual(expect.stringContaining("ok:false"));
});
