import { describe, expect, test } from "vitest";
import type { Message } from "../../../host/text/message.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import { keptCases } from "../../../scenarios/kept-cases.ts";
import { movingAccounts } from "../../../scenarios/sharded/moving-accounts.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import type { StepWatch, Topology } from "../../../topologies/topology.ts";
import { firstTold, plainPlansOf, planOf, plansOf, told, withOwnTimeout, type Run } from "./told.ts";
import { untruths } from "./untruths.ts";

const kindsOf = ({ story, trace }: Awaited<ReturnType<typeof told>>): string[] =>
  story.steps.map(({ record }) => trace.records[record].data.kind);

/** Returns the nodes that stored the acknowledged write which a read missed, before and after that read began. */
function holdersOf({ read, write, events }: Run): { before: string[]; after: string[] } {
  const isMissed = write?.op === "write" && write.completed < read.invoked;
  const stores = events("key-stored").filter(({ data }) => isMissed && data["value"] === write.value);
  return {
    before: stores.filter(({ time }) => time < read.invoked).map(({ host }) => host),
    after: stores.filter(({ time }) => time >= read.invoked).map(({ host }) => host),
  };
}

/** Returns the events of a kind between the start of a write and the end of the read that missed it. */
const eventsBetween = ({ read, write, events }: Run, kind: string): TraceRecord[] =>
  events(kind).filter(({ time }) => time > write?.invoked && time < read.completed);

const tellUnappliedWrite = () =>
  firstTold(plainPlansOf("failover", "raft:as-written"), {
    where: (run) => holdersOf(run).before.length === 0 && holdersOf(run).after.includes(run.write?.node),
  });

describe("a value that is wrong", () => {
  test("was acknowledged before it was committed, so no lagging node is to blame", { tags: ["slow"] }, async () => {
    const { story, text, write } = await tellUnappliedWrite();
    expect(text).toMatch(new RegExp(`When ${write.node} acknowledged .*, and [01] had synced it`));
    expect(story.remedy).toMatchObject({ topology: "raft:read-index", holds: true });
  });

  test(
    "came from a replica that had not applied the write yet; the write that it returned is shown too",
    { tags: ["slow"] },
    async () => {
      const { story, text, read } = await firstTold(plainPlansOf("failover", "wal-stream:full:as-written"), {
        where: (run) => holdersOf(run).after.includes(run.read?.node) && run.read.value !== null,
      });
      expect(story.why.id).toBe("story-why-read-unapplied");
      expect(text).toContain(`read ${read.key} → ${read.value as string} from`);
      expect(text).toContain(`write ${read.key} = ${read.value as string} ✔`);
    },
  );

  test(
    "came from a node that had the change in another group, so it is not said to lack it",
    { tags: ["slow"] },
    async () => {
      const plan = withOwnTimeout(plainPlansOf("shard-chaos", "sharded:as-written")(1));
      const { story, read } = await told(plan, "lost-writes");
      expect(story).toMatchObject({ explained: false, why: { id: "story-seen-stale", params: { host: read.node } } });
    },
  );

  test("was lost when the writer's disk was wiped, and not again when it got a copy", { tags: ["slow"] }, async () => {
    const { text, write } = await firstTold(plansOf("hard-failover", "wal-stream:async"), {
      kind: "lost-writes",
      where: (run) => eventsBetween(run, "host-wiped").some(({ host }) => host === run.write.node),
    });
    expect(text.match(new RegExp(`${write.node}: disk wiped`, "g"))).toHaveLength(1);
    expect(text).not.toContain("replaces its data with a copy");
  });

  test(
    "came from a replica of a shard that a partition had cut off, and every machine has a column",
    { tags: ["slow"] },
    async () => {
      const plan = withOwnTimeout(plainPlansOf("failover", "sharded:as-written")(1));
      const { story, text, read, write } = await told(plan);
      expect(story.why.id).toBe("story-why-lagged");
      expect(text).toMatch(/AppendEntries .* is lost/);
      expect(story.machines).toEqual(expect.arrayContaining([read.node, write.node]));
    },
  );

  test(
    "came from a replica that had opened a copy of the data, but still answered from its own",
    { tags: ["slow"] },
    async () => {
      const { story } = await firstTold(plansOf("hazard-manifest", "wal-stream:async"), {
        kind: "stale-reads",
        where: (run) => eventsBetween(run, "full-sync-installed").some(({ host }) => host === run.read.node),
      });
      expect(story.why.id).toBe("story-why-read-without");
    },
  );

  test("was left behind when a replica without it was promoted", { tags: ["slow"] }, async () => {
    const found = await firstTold(plansOf("stale-promotion", "wal-stream:semi:as-written"), { kind: "lost-write" });
    expect(found.story.why).toMatchObject({ id: "story-why-led-without", params: { host: "node-2" } });
    expect(found.story.remedy).toMatchObject({ message: { id: "story-remedy-promote-most-advanced" }, holds: true });
    expect(kindsOf(found)).toEqual(expect.arrayContaining(["client-answered", "epoch-began"]));
  });

  test("was never applied, because the next leader did not have the entry", { tags: ["slow"] }, async () => {
    const { story } = await firstTold(plansOf("early-answers", "raft:as-written"), { kind: "lost-write" });
    expect(story.why.id).toBe("story-why-led-without");
  });

  test("came from a leader that had been replaced", { tags: ["slow"] }, async () => {
    const { story } = await firstTold(plansOf("returning-leader", "raft:read-index+RF-11"), {
      kind: "nonlinearizable",
    });
    expect(story.facts.map(({ id }) => id)).toContain("story-copies-former-answers");
  });

  test("is not blamed on the lag of the node that stored the change first", { tags: ["slow"] }, async () => {
    const { story } = await firstTold(plansOf("cut-transfers", "sharded:read-index+SR-33"), {
      kind: "wrong-total",
      from: 9,
    });
    expect(story.why.id).not.toBe("story-why-lagged");
    expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
  });

  test("stayed with the former owner of a range", { tags: ["slow"] }, async () => {
    const plan = withOwnTimeout(drawPlan(movingAccounts, "sharded:read-index+SR-1", 1));
    // With balanced leaders, this seed takes another course, and its loss has another explanation.
    const settings = { ...plan.cluster.settings, balanceLeaders: false };
    const found = await told({ ...plan, cluster: { ...plan.cluster, settings } }, "wrong-total");
    expect(found.story.why.id).toBe("story-why-copy-early");
    expect(kindsOf(found)).toContain("shard-hand-over");
  });
});

test("a design that stores its data in a form of its own is not said to have stored nothing", async () => {
  const connect: Topology["connect"] = ({ clock }) => ({
    execute: () => clock.sleep(1_000).then(() => ({ value: null, node: "node-1", position: undefined })),
  });
  const { story, text } = await told(planOf("hot-key", raftReadIndex.id, 1), "nonlinearizable", {
    ...raftReadIndex,
    connect,
  });
  expect(story.explained).toBe(false);
  expect(text).toMatch(/write k00 = [^]*read k00 → nothing/);
});

describe("replicas that differ", () => {
  test("are told by the key, both values, and the change that one of them never got", { tags: ["slow"] }, async () => {
    const { story, text } = await firstTold(plainPlansOf("failover", "wal-stream:async:as-written"), {
      kind: "divergence",
      where: ({ report }) => report.operations.some(({ error }) => error === "send-failed"),
    });
    expect(text).toMatch(/at the end, node-1 has (k\d+) = \S+ and node-2 has \S+/);
    expect(story.why).toMatchObject({ id: "story-why-never-sent", params: { writer: "node-1", host: "node-2" } });
    expect(text).toContain("send-failed");
  });

  test("are told by the restart that separated the data from its position", { tags: ["slow"] }, async () => {
    const { story } = await firstTold(plansOf("power-losses", "raft:read-index+RF-25"), {
      where: ({ finding }) => finding.message.id === "invariant-contents-differ",
    });
    expect(story.why.id).toBe("story-why-position-behind-data");
  });
});

describe("a broken invariant", () => {
  test("is told by the field that changed and the message that changed it", { tags: ["slow"] }, async () => {
    const { text } = await firstTold(plansOf("raft-chaos", "raft:read-index+RF-2"), {
      // A candidate votes for itself without any message.
      where: ({ finding }) => finding.message.params["vote"] !== finding.message.params["host"],
    });
    expect(text).toMatch(/after RequestVote term \d+ from \S+: .*vote/);
    expect(text).toMatch(/The last step that changed vote was one of node-\d, after AppendEntries .*vote node-\d → –/);
  });

  test("that names nothing is told by the states of all nodes, and a user's events appear as they are", async () => {
    const check: StepWatch["check"] = (nodes) =>
      [...nodes.values()].some(({ fields }) => Number(fields["commit"]) >= 3) ? { kind: "three" } : undefined;
    const startNode: Topology["startNode"] = (host, config) => {
      host.trace({ kind: "my-event", answer: 42 });
      return raftReadIndex.startNode(host, config);
    };
    const topology = { ...raftReadIndex, startNode, invariants: [{ name: "few", watch: () => ({ check }) }] };
    const { story, text } = await told(planOf("register", topology.id, 1), undefined, topology);
    expect(text).toMatch(/three\. node-1: role=\w+ .*commit=/);
    expect(text).toContain("my-event answer=42");
    expect(story.why.id).toBe("story-why-state");
  });

  test("whose cause the run does not show says so", { tags: ["slow"] }, async () => {
    const leftovers = () => [{ kind: "leftover-copy", host: "node-2", path: "/old" }];
    const drawn = planOf("cut-handover", raftReadIndex.id, 1);
    const plan = { ...drawn, healing: { ...drawn.healing, rest: true } };
    const { story } = await told(plan, "not-cleaned-up", { ...raftReadIndex, leftovers });
    expect(story).toMatchObject({ explained: false, why: { params: { reported: "leftover-copy" } } });
  });
});

test(
  "a cluster that does not recover is told by who refuses whom, and by the roles at the end",
  { tags: ["slow"] },
  async () => {
    const { story, text } = await firstTold(plansOf("removed-leader", "raft:read-index+RF-28"), {
      kind: "no-recovery",
      from: 18,
    });
    expect(story.why.id).toBe("story-why-no-leader");
    expect(text).toMatch(
      /sends PreVote term \d+ to node-\d, the last of \d+ such requests, and is answered: pre-vote refused/,
    );
    expect(text).toMatch(/node-\d is follower \(term \d+, log to \d+, voters /);
  },
);

test("a vanished table is that of the client's own read, and was deleted before it", { tags: ["slow"] }, async () => {
  const { story, trace, report } = await firstTold(plansOf("compaction-race", "shared-disk:as-written"), {
    kind: "table-vanished",
  });
  const records: TraceRecord[] = story.steps.map(({ record }) => trace.records[record]);
  const failed = records[story.steps.findIndex(({ wrong }) => wrong)];
  expect(failed.data).toMatchObject({ kind: "get-failed", key: report.findings[0].message.params["key"] });
  expect(trace.causalPast(failed.event)).toContain(records.find(({ data }) => data.kind === "file-unlinked").event);
});

test("the check of stories notices a wrong value and a missing column", { tags: ["slow"] }, async () => {
  const { story, ...run } = await told(keptCases().get("scenarios/cases/missed-entry.json").plan);
  const changed = (message: Message, params: Message["params"]) => ({
    ...message,
    params: { ...message.params, ...params },
  });
  const steps = story.steps.map((step) => ({ ...step, message: changed(step.message, { value: "other-1" }) }));
  expect(await untruths({ ...story, steps }, run)).toContainEqual(expect.stringMatching(/stores \S+ = other-1/));
  expect(await untruths({ ...story, machines: story.machines.slice(1) }, run)).toContainEqual(
    expect.stringContaining("has no column"),
  );
});
