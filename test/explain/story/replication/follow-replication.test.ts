// @module-tag slow
import { expect, test } from "vitest";
import type { Story } from "../../../../explain/story/story.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { ask, faultOn, forgetfulPrimary, ownSums, primaryBackup, quorums, tell, twoRounds } from "./servers.ts";
import { listFacts } from "../told.ts";
import { listParts, type Fact, type FactOf } from "../../../../explain/story/fact.ts";
import { word } from "../../../../explain/story/words/word.ts";

const CUT_OFF = { kind: "partition", shape: "from-nodes" } as const;
const POWER_LOSS = { kind: "power-loss", keeps: "nothing" } as const;
const write = (value: string, key = "k") => ({ op: "write", key, value, bytes: 12 }) as const;
const READ = { op: "read", key: "k" } as const;

/** Returns a fact below the steps; undefined if the story has none of that kind. */
function stated<Kind extends Fact["kind"]>({ why, facts = [] }: Story, kind: Kind): FactOf<Kind> | undefined {
  return [why, ...facts].flatMap(listParts).find((fact): fact is FactOf<Kind> => fact.kind === kind);
}

/** Returns what the nodes are known to have had at the answer that a story begins with. */
function holdersIn(story: Story, when: FactOf<"holders">["when"]): Record<string, string> {
  const holders = stated(story, "holders");
  expect(holders.when).toBe(when);
  const known = holders.groups.filter(({ state }) => state !== "unknown");
  return Object.fromEntries(known.map(({ hosts, state }) => [hosts.join(", "), state]));
}

function stepsOf<Kind extends Fact["kind"]>({ steps }: Story, kind: Kind) {
  return steps.flatMap(({ fact, rank }) => (fact.kind === kind ? { ...(fact as FactOf<Kind>), rank } : []));
}

test("a write that only a cut-off primary had is followed to the takeover, the healing and the discarded file", async () => {
  const steps = [ask(20, "n0", write("other", "j")), ask(60, "n0", write("v1")), ask(2000, "n1", READ)];
  const story = await tell(primaryBackup("waits-for-none"), steps, [faultOn(["n0"], 50, 500, CUT_OFF)]);
  expect(story.explained).toBe(true);
  expect(holdersIn(story, "acknowledged")).toEqual({ n0: "synced", "n1, n2": "none" });
  expect(stated(story, "led-without")).toMatchObject({ host: "n1", leader: { epoch: 2 } });
  expect(stepsOf(story, "removes-copy")).toMatchObject([{ event: { hosts: ["n0"] } }]);
  const events = listFacts(story).flatMap((fact) => ("data" in fact ? (fact.data ?? []) : []));
  expect(events.map(({ kind }) => kind)).toContain("fault-ended");
  expect(events.map(({ line }) => line)).toContain("discarding my data");
  expect(events.map(({ key }) => key)).not.toContain("j");
});

test("nothing is called absent if the messages are encoded", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("encodes"), steps, [faultOn(["n0"], 50, 500, CUT_OFF)]);
  expect(holdersIn(story, "acknowledged")).toEqual({ n0: "synced" });
  expect(stated(story, "led-without")).toBeUndefined();
  expect(story.explained).toBe(false);
});

test("backups that confirmed a write before their syncs are named, and no single file is blamed", async () => {
  const faults = [faultOn(["n1", "n2"], 80, 10, POWER_LOSS), faultOn(["n0"], 80, 900, { kind: "kill" })];
  const story = await tell(
    primaryBackup("backup-never-syncs"),
    [ask(60, "n0", write("v1")), ask(600, "n1", READ)],
    faults,
  );
  expect(stated(story, "copies-lost")).toMatchObject({ hosts: ["n1", "n2"], stage: "unsynced" });
  const early = stepsOf(story, "replied").filter((reply) => reply.early === "unsynced");
  expect(new Set(early.map(({ host }) => host))).toEqual(new Set(["n1", "n2"]));
  expect(stated(story, "led-without")).toMatchObject({ host: "n1" });
  const logged = stepsOf(story, "event").filter(({ data }) => data.kind === "program-logged");
  expect(Math.max(...early.map(({ rank }) => rank))).toBeLessThan(Math.min(...logged.map(({ rank }) => rank)));
});

test.each([
  { fault: { kind: "wipe" }, shownAs: "host-wiped" },
  { fault: { kind: "restore", age: 50 * MILLISECOND }, shownAs: "disk-restored" },
] as const)(
  "backups lose a synced write in the fault $fault.kind, and not in the power loss with which that begins",
  async ({ fault, shownAs }) => {
    const faults = [faultOn(["n1", "n2"], 80, 10, fault), faultOn(["n0"], 80, 900, { kind: "kill" })];
    const story = await tell(primaryBackup("none"), [ask(60, "n0", write("v1")), ask(600, "n1", READ)], faults);
    expect(stated(story, "copies-lost")).toMatchObject({ hosts: ["n1", "n2"], how: fault.kind });
    expect(stepsOf(story, "fault")[0].event).toMatchObject({ hosts: ["n1", "n2"], data: { kind: shownAs } });
  },
);

test("a power loss that has taken a write stays the cause if the disks are wiped later", async () => {
  const faults = [
    faultOn(["n1", "n2"], 80, 10, POWER_LOSS),
    faultOn(["n1", "n2"], 150, 10, { kind: "wipe" }),
    faultOn(["n0"], 80, 900, { kind: "kill" }),
  ];
  const steps = [ask(60, "n0", write("v1")), ask(700, "n1", READ)];
  const story = await tell(primaryBackup("backup-never-syncs"), steps, faults);
  expect(stated(story, "copies-lost")).toMatchObject({ hosts: ["n1", "n2"], how: "power", stage: "unsynced" });
});

test("a replaced primary that answers a read is named with both epochs", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(400, "n1", write("v2")), ask(450, "n0", READ)];
  const story = await tell(primaryBackup("reads-alone"), steps, [faultOn(["n0"], 50, 600, CUT_OFF)]);
  expect(stated(story, "deposed")).toMatchObject({
    host: "n0",
    successor: "n1",
    leader: { epoch: 1 },
    next: { epoch: 2 },
  });
  expect(stated(story, "heard")).toMatchObject({ host: "n0", senders: [] });
  expect(stated(story, "led-without")).toBeUndefined();
});

test("a former primary that acknowledges a write is not said to have it", async () => {
  const steps = [ask(600, "n0", write("v1")), ask(1800, "n1", READ)];
  const story = await tell(primaryBackup("acknowledges-as-backup"), steps, [faultOn(["n0"], 50, 300, CUT_OFF)]);
  expect(stated(story, "deposed")).toMatchObject({ host: "n0", act: "acknowledged", how: "after-stepping-down" });
  expect(stated(story, "holders").groups.flatMap(({ hosts }) => hosts)).not.toContain("n0");
});

test("a backup that is cut off is told from one that has come back without catching up", async () => {
  const steps = [ask(100, "n0", write("v1")), ask(600, "n2", READ)];
  const cutOff = await tell(primaryBackup("backups-read"), steps, [faultOn(["n2"], 80, 900, CUT_OFF)]);
  expect(stated(cutOff, "out-of-touch")).toMatchObject({ host: "n2", from: "n0", isPaused: false });

  const back = await tell(primaryBackup("backups-read"), steps, [faultOn(["n2"], 80, 100, { kind: "kill" })]);
  expect(stated(back, "not-caught-up")).toMatchObject({ host: "n2", from: "n0" });
  expect(stepsOf(back, "received")).toMatchObject([{ host: "n2", content: { body: { type: "beat" } } }]);
});

test("a primary that leads again is not said to lack its own write, and its HTTP is quoted without headers", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(600, "n0", READ)];
  const story = await tell(forgetfulPrimary(), steps, [faultOn(["n0"], 100, 50, { kind: "kill" })]);
  expect(stepsOf(story, "took-over").filter(({ lacks }) => lacks)).toEqual([]);
  expect(stepsOf(story, "received").map((fact) => word(fact).params)).toMatchObject([
    { "message.details.fields": "you-lead" },
  ]);
});

test("a story says that two nodes have led one epoch, although the adapter does not forbid it", async () => {
  const design = primaryBackup("waits-for-none", {
    leads: (line) => line.startsWith("primary") && { epoch: 1 },
    oneLeaderPerEpoch: false,
  });
  const story = await tell(
    design,
    [ask(60, "n0", write("v1")), ask(400, "n1", READ)],
    [faultOn(["n0"], 50, 500, CUT_OFF)],
  );
  expect(story.sharedEpoch).toEqual({ first: "n0", second: "n1", epoch: 1, isForbidden: false });
  expect(stepsOf(story, "took-over").map(({ host }) => host)).toEqual(["n0", "n1"]);
});

test("a backup that has skipped a write is told from one that lags", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(80, "n0", write("v2", "j")), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("skips"), steps, [faultOn(["n0"], 100, 900, { kind: "kill" })]);
  expect(stated(story, "skipped")).toMatchObject({ host: "n1", from: "n0", later: { key: "j" } });
});

test("a backup that got a write, but went on without writing it, takes over without it", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(80, "n0", write("v2", "j")), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("passes-over"), steps, [faultOn(["n0"], 100, 900, { kind: "kill" })]);
  expect(stated(story, "led-without")).toMatchObject({ host: "n1" });
  expect(stated(story, "skipped")).toEqual({ kind: "skipped", host: "n1", from: "n0" });
});

test("a lost increment is followed to the backups that confirmed it too early", async () => {
  const faults = [faultOn(["n1", "n2"], 80, 10, POWER_LOSS), faultOn(["n0"], 80, 900, { kind: "kill" })];
  const steps = [ask(60, "n0", { op: "increment", key: "c", delta: 1 }), ask(600, "n1", READ)];
  const story = await tell(primaryBackup("backup-never-syncs"), steps, faults);
  expect(stated(story, "copies-lost")).toMatchObject({ hosts: ["n1", "n2"], stage: "unsynced" });
});

test("of several increments, the one that was sent again is followed", async () => {
  const add = (at: number) => ask(at, "n0", { op: "increment", key: "c", delta: 1 });
  const faults = [faultOn(["n1", "n2"], 50, 60, { kind: "pause" }), faultOn(["n0"], 300, 3000, { kind: "kill" })];
  const story = await tell(primaryBackup("repeats"), [add(20), add(60), add(200), ask(900, "n1", READ)], faults);
  expect(stated(story, "got-twice")).toMatchObject({ from: "n0", other: "n0", host: "n1" });
  expect(stated(story, "wrote-twice")).toMatchObject({ path: "/data/log" });
  expect(story.machines.filter((machine) => /^c\d$/.test(machine))).toEqual(["c1"]);
});

test("without a leader, a read that asked nobody is told from one that asked the wrong node", async () => {
  const alone = await tell(
    quorums("reads-alone"),
    [ask(60, "n0", write("v1")), ask(100, "n2", READ)],
    [faultOn(["n2"], 50, 100, CUT_OFF)],
  );
  expect(holdersIn(alone, "acknowledged")).toEqual({ "n0, n1": "synced", n2: "none" });
  expect(stated(alone, "heard")).toMatchObject({ host: "n2", senders: [] });

  // The write reaches only n0, whose first read shows it without storing it on a quorum.
  const steps = [ask(60, "n0", write("v1")), ask(110, "n0", READ), ask(150, "n2", READ)];
  const faults = [faultOn(["n0"], 50, 20, CUT_OFF), faultOn(["n0"], 140, 100, CUT_OFF)];
  const unrepaired = await tell(quorums("reads-two"), steps, faults);
  expect(holdersIn(unrepaired, "shown-early")).toEqual({ n0: "synced", "n1, n2": "none" });
  expect(stated(unrepaired, "heard")).toMatchObject({ host: "n2", senders: ["n1"] });
});

test("an older value that arrives late is shown as the reason for a stale copy", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(100, "n1", write("v2")), ask(600, "n2", READ)];
  const faults = [faultOn(["n2"], 50, 20, { kind: "partition", shape: "incoming" }), faultOn(["n0"], 90, 100, CUT_OFF)];
  const story = await tell(quorums("ignores-stamps"), steps, faults);
  expect(stated(story, "older-came")).toMatchObject({
    host: "n2",
    from: "n0",
    older: { value: "v1" },
    isWritten: true,
  });
});

test("if synced copies vanish, an experiment names the missing sync", async () => {
  const faults = [faultOn(["n0", "n1", "n2"], 100, 10, POWER_LOSS)];
  const story = await tell(quorums("never-syncs-folder"), [ask(60, "n0", write("v1")), ask(300, "n0", READ)], faults);
  expect(stated(story, "copies-lost")).toMatchObject({ stage: "synced" });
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
  expect(holdersIn(story, "shown-early")).toEqual({ n0: "synced", n1: "seen", n2: "none" });
  expect(stepsOf(story, "replied")).toEqual([]);
});

test("a backup that has turned a client away takes over without that client's write", async () => {
  const steps = [ask(60, "n1", write("v1")), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("waits-for-none"), steps, [faultOn(["n0"], 50, 600, CUT_OFF)]);
  expect(holdersIn(story, "acknowledged")).toMatchObject({ n0: "synced" });
  expect(Object.values(holdersIn(story, "acknowledged"))).toContain("seen");
  expect(stated(story, "led-without")).toMatchObject({ host: "n1" });
});

test("a message that precedes every change of a key is not taken for its deletion", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(60, "n0", { op: "delete", key: "k" }), ask(100, "n2", READ)];
  const story = await tell(quorums("locks"), steps, []);
  expect(stepsOf(story, "received").flatMap(({ content }) => content.carries)).not.toContainEqual(
    stated(story, "holders").change,
  );
  expect(stated(story, "shown-without")).toBeUndefined();
  expect(stated(story, "holders").groups.map(({ state }) => state)).toContain("unknown");
});

test("a refused cas whose value a read returns is followed, and a node that never wrote it has not replied too early", async () => {
  const swap = ask(60, "n0", { op: "cas", key: "k", from: null, to: "v1", bytes: 12 });
  const story = await tell(quorums("refuses"), [swap, ask(100, "n0", READ)], []);
  expect(Object.values(holdersIn(story, "refused"))).toContain("synced");
  expect(stepsOf(story, "replied").map(({ host }) => host)).toContain("n2");
  expect(stepsOf(story, "replied").filter(({ early }) => early === "unwritten")).toEqual([]);
});

test("a read is decided by the replies of its last round, and not by the message that began that round", async () => {
  const steps = [ask(60, "n0", write("v1")), ask(100, "n2", READ)];
  const faults = [faultOn(["n2"], 50, 20, CUT_OFF), faultOn(["n0"], 90, 100, CUT_OFF)];
  const story = await tell(quorums("reads-after-ping"), steps, faults);
  const answered = stepsOf(story, "received").filter(({ host }) => host === "n2");
  expect(answered.map(({ content }) => content.carries)).toMatchObject([[{ value: "v1" }]]);
});

test("a message that was sent again is not blamed for a double increment if the backup took only one of them", async () => {
  const steps = [ask(60, "n0", { op: "increment", key: "c", delta: 1 }), ask(900, "n1", READ)];
  const story = await tell(primaryBackup("applies-twice"), steps, [faultOn(["n0"], 300, 3000, { kind: "kill" })]);
  expect(stated(story, "got-twice")).toBeUndefined();
  // The story still shows the increment, and says nothing about the files of one node.
  expect(story.machines).toContain("c0");
  expect(story.facts).toEqual([]);
  expect(story.explained).toBe(false);
});

test("a deletion that takes two rounds is followed to its purge, and to the return of the older value", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(80, "n0", { op: "delete", key: "k" }), ask(900, "n0", READ)];
  const story = await tell(twoRounds(), steps, [faultOn(["n2"], 60, 300, { kind: "kill" })]);
  expect(holdersIn(story, "acknowledged")).toMatchObject({ "n0, n1": "synced" });
  expect(stated(story, "older-came").purge.fields).toContain("isPurged");
  expect(stated(story, "older-came")).toMatchObject({ from: "n2", older: { value: "v1" }, isWritten: true });
});

test("an increment that a node has computed anew is shown with the refusal of its first attempt", async () => {
  const steps = [ask(20, "n0", write("v1")), ask(80, "n0", { op: "increment", key: "c", delta: 1 })];
  const story = await tell(twoRounds(), steps, []);
  expect(stated(story, "wrote-twice")).toMatchObject({ host: "n0", isAnew: true });
  expect(stepsOf(story, "received").map(({ content }) => content.body)).toContainEqual(
    expect.objectContaining({ ok: false }),
  );
});

test("of two increments that were built on the same sum, the later one is named", async () => {
  const add = (at: number, node: string) => ask(at, node, { op: "increment", key: "c", delta: 1 });
  const story = await tell(
    ownSums(),
    [add(10, "n0"), add(30, "n2"), add(60, "n0"), add(100, "n2")],
    [faultOn(["n2"], 50, 400, CUT_OFF)],
  );
  expect(story.why).toMatchObject({ kind: "older-sum", host: "n2", other: "n0", sum: 3, otherSum: 3, isRead: false });
});
