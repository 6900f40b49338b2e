import { describe, expect, test } from "vitest";
import type { TraceRecord } from "../../../sim/trace.ts";
import { CONCLUSIONS } from "../../../report/document/conclusions.ts";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import { movingAccounts } from "../../../scenarios/sharded/moving-accounts.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import type { StepWatch } from "../../../topologies/definition/step-invariant.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { readSavedPlan } from "../../support/saved-plan.ts";
import { saying } from "../../support/saying.ts";
import { firstTold, listFacts, planOf, plansOf, textOf, told, withOwnTimeout, type Run } from "./told.ts";
import { untrueOutcome } from "./untrue-outcome.ts";
import { untruths } from "./untruths.ts";
import type { FactOf } from "../../../explain/story/fact.ts";

const kindsOf = ({ story, trace }: Awaited<ReturnType<typeof told>>): string[] =>
  story.steps.map(({ record }) => trace.records[record].data.kind);

/** Returns the events of a kind between the start of a write and the end of the read that missed it. */
const eventsBetween = ({ read, write, events }: Run, kind: string): TraceRecord[] =>
  events(kind).filter(({ time }) => time > write?.invoked && time < read.completed);

describe("a value that is wrong", () => {
  test(
    "came from a node that had the change in another group, so it is not said to lack it",
    { tags: ["long"] },
    async () => {
      const plan = readSavedPlan("change-in-other-group");
      const { story, read } = await told(plan, "lost-writes");
      expect(story).toMatchObject({ explained: false, why: { kind: "seen-stale", host: read.node } });
    },
  );

  test("was lost when the writer's disk was wiped, and not again when it got a copy", { tags: ["long"] }, async () => {
    const { story, write } = await firstTold(plansOf("hard-failover", "wal-stream:async"), {
      kind: "lost-writes",
      where: (run) => eventsBetween(run, "host-wiped").some(({ host }) => host === run.write.node),
    });
    const facts = listFacts(story);
    const wipes = facts.filter((fact) => fact.kind === "event" && fact.data.kind === "host-wiped");
    expect((wipes as FactOf<"event">[]).filter(({ hosts }) => hosts.includes(write.node))).toHaveLength(1);
    expect(facts).not.toContainEqual(expect.objectContaining({ kind: "stored", how: "copied", isUndone: true }));
  });

  test(
    "came from a replica of a shard that a partition had cut off, and every machine has a column",
    { tags: ["long"] },
    async () => {
      const plan = readSavedPlan("cut-off-shard-replica");
      const { story, text, read, write } = await told(plan);
      expect(story.cause.kind).toBe("read-without");
      expect(text).toMatch(saying("trace-message-dropped", { message: /AppendEntries .*/ }));
      expect(story.machines).toEqual(expect.arrayContaining([read.node, write.node]));
    },
  );

  test(
    "came from a replica that had opened a copy of the data, but still answered from its own",
    { tags: ["long"] },
    async () => {
      const { story } = await firstTold(plansOf("hazard-manifest", "wal-stream:async"), {
        kind: "stale-reads",
        where: (run) => eventsBetween(run, "full-sync-installed").some(({ host }) => host === run.read.node),
      });
      expect(story.cause.kind).toBe("read-without");
    },
  );

  test("was never applied, because the next leader did not have the entry", { tags: ["long"] }, async () => {
    const { story } = await firstTold(plansOf("early-answers", "raft:as-written"), { kind: "lost-write" });
    expect(story.cause.kind).toBe("led-without");
  });

  test("is not blamed on the lag of the node that stored the change first", { tags: ["long"] }, async () => {
    const { story } = await firstTold(plansOf("cut-transfers", "sharded:read-index+SR-33"), {
      kind: "wrong-total",
      from: 9,
    });
    expect(story.cause?.kind).not.toBe("read-without");
    expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
  });

  test("has half of the transfer that was given up, and an equal one is not blamed", { tags: ["long"] }, async () => {
    const { story } = await told(planOf("cut-transfers", "sharded:read-index+SR-34", 1));
    expect(story.why.kind).toBe("why-half-stored");
    const commands = listFacts(story).flatMap((fact) => (fact.kind === "event" && fact.data.entry ? fact.data : []));
    const changeOf = (kind: string) => commands.find((data) => data.kind === kind)?.change;
    expect(changeOf("shard-give-up")).toBeDefined();
    expect(changeOf("shard-change")).toBe(changeOf("shard-give-up"));
  });

  test("stayed with the former owner of a range", { tags: ["long"] }, async () => {
    const plan = withOwnTimeout(drawPlan(movingAccounts, "sharded:read-index+SR-1", 1));
    // With balanced leaders, this seed takes another schedule, and its loss has another explanation.
    const settings = { ...plan.cluster.settings, balanceLeaders: false };
    const found = await told({ ...plan, cluster: { ...plan.cluster, settings } }, "wrong-total");
    expect(found.story.why).toMatchObject({ kind: "wrong-group", how: "copy-missing" });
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
  test("are told by the key, both values, and the change that one of them never got", { tags: ["long"] }, async () => {
    const { story, text } = await told(readSavedPlan("failed-send"), "divergence");
    expect(listFacts(story)).toContainEqual(
      expect.objectContaining({ kind: "differ", host: "node-1", other: "node-2" }),
    );
    expect(story.cause.kind).toBe("never-arrived");
    expect(story.why).toMatchObject({ cause: { kind: "sent-nothing", writer: "node-1", host: "node-2" } });
    expect(text).toContain("send-failed");
  });
});

describe("a broken invariant", () => {
  test(
    "that names nothing is told by the states of all nodes, and a user's events appear as they are",
    { tags: ["long"] },
    async () => {
      const check: StepWatch["check"] = (nodes) =>
        [...nodes.values()].some(({ fields }) => Number(fields["commit"]) >= 3) ? { kind: "three" } : undefined;
      const startNode: Topology["startNode"] = (host, config) => {
        host.trace({ kind: "my-event", answer: 42 });
        return raftReadIndex.startNode(host, config);
      };
      const topology = { ...raftReadIndex, startNode, invariants: [{ name: "few", watch: () => ({ check }) }] };
      const { story, text } = await told(planOf("register", topology.id, 1), undefined, topology);
      const { fact } = story.steps.find(({ wrong }) => wrong);
      expect(fact).toMatchObject({
        kind: "with-states",
        states: ["node-1", "node-2", "node-3"].map((host) => ({ host })),
      });
      expect(text).toMatch(/three\. node-1 is \w+ \(.*commit = /);
      expect(text).toContain("my-event answer=42");
      expect(story.explained).toBe(false);
    },
  );

  test("whose cause the run does not show says so", { tags: ["long"] }, async () => {
    const leftovers = () => [{ kind: "leftover-copy", host: "node-2", path: "/old" }];
    const drawn = planOf("cut-handover", raftReadIndex.id, 1);
    const plan = { ...drawn, healing: { ...drawn.healing, rest: true } };
    const { story } = await told(plan, "not-cleaned-up", { ...raftReadIndex, leftovers });
    expect(story).toMatchObject({ explained: false, why: { kind: "reported", message: { id: "leftover-copy" } } });
  });
});

test("a vanished table is that of the client's own read, and was deleted before it", { tags: ["long"] }, async () => {
  const { story, trace, report } = await firstTold(plansOf("compaction-race", "shared-disk:as-written"), {
    kind: "table-vanished",
  });
  const records: TraceRecord[] = story.steps.map(({ record }) => trace.records[record]);
  const failed = records[story.steps.findIndex(({ wrong }) => wrong)];
  expect(failed.data).toMatchObject({ kind: "get-failed", key: report.findings[0].message.params["key"] });
  expect(trace.causalPast(failed.event)).toContain(records.find(({ data }) => data.kind === "file-unlinked").event);
});

test("the check of stories notices a wrong value and a missing column", { tags: ["long"] }, async () => {
  const { story, ...run } = await told(keptCases().get("scenarios/cases/missed-entry.json").plan);
  const steps = story.steps.map((step) => ({ ...step, fact: { ...step.fact, value: "other-1" } }));
  expect(await untruths({ ...story, steps }, run)).toContainEqual(expect.stringContaining('"other-1"'));
  expect(await untruths({ ...story, machines: story.machines.slice(1) }, run)).toContainEqual(
    expect.stringContaining("has no column"),
  );
});

test("the check of stories notices a change that another node has shown early", { tags: ["long"] }, async () => {
  const { run } = CONCLUSIONS.find(({ id }) => id === "full-sync") as (typeof CONCLUSIONS)[number];
  const { story, ...traced } = await told(planOf(run.scenario, run.topology, run.seed));
  expect(story).toMatchObject({ cause: { isShownEarly: true }, why: { kind: "missed" } });
  const missed = story.why as FactOf<"missed">;
  const why = { ...missed, promise: { ...missed.promise, host: "node-9" } };
  expect(untrueOutcome({ ...story, why }, traced)).toEqual(["nothing was shown early"]);
});

describe("a story", { tags: ["long"] }, () => {
  test("does not say that a node answered, if nobody read", async () => {
    const { story, text } = await told(keptCases().get("scenarios/cases/missed-entry.json").plan);
    expect(text).not.toMatch(/answered|the read/i);
    expect(textOf(story, "zh-CN")).not.toMatch(/读请求|读开始/);
  });

  test("says that a read skipped a table which went missing meanwhile", async () => {
    const { story, read } = await firstTold(plansOf("compaction-race", plantedDesignBugs.get("SS-3").topology.id), {
      where: ({ events }) => events("table-missing").length > 0,
    });
    expect(story.why).toMatchObject({ kind: "old-files", how: "table-skipped", host: read.node });
  });

  test("names the mechanism that a mode with hashed routes lacks, and not only its base", async () => {
    const { story, text } = await firstTold(plansOf("calm-move-shard", "sharded:read-index+hash-over-ranges"));
    expect(text).toMatch(saying("mechanism-route-epochs"));
    expect(textOf(story, "zh-CN")).toContain("路由带版本");
  });
});
