// @module-tag slow
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { HARMS, type Harm } from "../../../../runs/judge/data-outcome.ts";
import type { Plan } from "../../../../runs/plans/plan.ts";
import { topologies } from "../../../../topologies/families.ts";
import { keptCases } from "../../../../scenarios/suites/kept-cases.ts";
import { repairsFor } from "../../../../scenarios/remedies.ts";
import { runPlan } from "../../../../scenarios/definition/run-plan.ts";
import { firstTold, planOf, plansOf, told, type Plans, type Run } from "../told.ts";

/** A broken promise, or none. Its kind does not choose the remedy. */
const FINDINGS = ["nonlinearizable", undefined] as const;

const saved = (name: string): Plan => keptCases().get(`scenarios/cases/${name}.json`).plan;

/** Lets each client ask that its writes wait for no replica. */
const withoutWaiting = (plan: Plan): Plan => ({
  ...plan,
  clients: plan.clients.map((client) => ({
    ...client,
    steps: client.steps.map((step) => ({ ...step, sync: "async" })),
  })),
});

/** A run for each remedy: its advice, the harm, a saved plan or plans to search, and the mode that cures it. */
const EXAMPLES: readonly (readonly [string, Harm, Plan | Plans, string])[] = [
  ["keep-tables", "failed-reads", saved("vanishing-table"), "shared-disk:careful"],
  [
    "all-mitigations",
    "failed-reads",
    plansOf("paused-replica", "shared-disk:as-written+deferred-deletion"),
    "shared-disk:careful",
  ],
  ["wait-for-replica", "lost-writes", plansOf("hazard-crash", "wal-stream:async"), "wal-stream:semi"],
  ["hold-lease", "stale-reads", plansOf("primary-partition", "wal-stream:standby"), "wal-stream:semi:supervised"],
  ["wait-for-upload", "lost-writes", plansOf("primary-disk-lost", "object-store:backup"), "object-store:writer"],
  ["fail-over", "offline", plansOf("primary-crash", "object-store:backup"), "object-store:writer"],
  ["replicate", "lost-writes", plansOf("primary-disk-lost", "shared-disk:careful"), "raft:read-index"],
  ["fail-over", "offline", plansOf("primary-crash", "single"), "raft:read-index"],
  ["follow-leader", "offline", plansOf("primary-partition", "sharded:as-written"), "sharded:read-index"],
  ["number-entries", "diverged-replicas", saved("missed-entry"), "wal-stream:async"],
  ["promote-most-advanced", "lost-writes", plansOf("stale-promotion", "wal-stream:semi:as-written"), "wal-stream:semi"],
  ["wait-then-show", "stale-reads", plansOf("early-reads", "wal-stream:full:as-written"), "wal-stream:full"],
  ["confirm-and-wait", "stale-reads", plansOf("hard-failover", "raft:local-reads"), "raft:read-index"],
  ["commit-and-confirm", "lost-writes", plansOf("hazard-crash", "raft:as-written"), "raft:read-index"],
  ["routes-and-confirm", "stale-reads", saved("stale-shard-read"), "sharded:read-index"],
  [
    "without-switch",
    "stale-reads",
    plansOf("failover", "sharded:read-index+any-replica+fixed-primary"),
    "sharded:read-index",
  ],
  ["mechanism", "stale-reads", plansOf("hard-failover", "raft:read-index+RF-17"), "raft:read-index"],
  [
    "commit-first",
    "lost-writes",
    (seed) => withoutWaiting(planOf("hazard-crash", "wal-stream:semi", seed)),
    "raft:read-index",
  ],
  ["confirm-and-wait", "stale-reads", saved("late-replica"), "raft:read-index"],
];

describe("a remedy cures", () => {
  test.each(EXAMPLES)("%s: the same plan has no %s", async (advice, harm, source, topology) => {
    const search = { kind: harm, where: ({ report }: Run) => report.data.harms.some((each) => each.harm === harm) };
    const { story, plan } = await (typeof source === "function" ? firstTold(source, search) : told(source, harm));
    expect(story.remedy).toMatchObject({ message: { id: `story-remedy-${advice}` }, topology, cures: true });
    const { data } = await runPlan({ ...plan, topology }, { drain: new NodeDrain(), unmeasured: true });
    expect(["safe", "allowed"]).toContain(data.state);
    expect(data.harms.map((each) => each.harm)).not.toContain(harm);
  });

  test("and every remedy has an example here", () => {
    const modes = [...topologies.keys()].flatMap((mode) => [mode, `${mode}+switch`, `${mode}+RF-17`]);
    const troubles = [...HARMS, undefined].flatMap((harm) => FINDINGS.map((finding) => ({ harm, finding })));
    const kinds = [
      "led-without",
      "never-arrived",
      "table-vanished",
      "only-disk",
      "only-node",
      "successor-unused",
      "led-without-upload",
      "read-without",
    ];
    const causes = [undefined, { kind: "read-replaced", isShownEarly: true }, ...kinds.map((kind) => ({ kind }))];
    const offered = modes.flatMap((mode) =>
      troubles.flatMap((trouble) => causes.flatMap((cause) => repairsFor(mode, { ...trouble, cause }))),
    );
    const examples = new Set(
      [...EXAMPLES.map(([advice]) => advice), "careful"].map((advice) => `story-remedy-${advice}`),
    );
    expect(new Set(offered.map(({ message }) => message.id))).toEqual(examples);
  });
});

test("advice is given only for a cause that it cures", () => {
  const adviceFor = (kind: string): string[] =>
    repairsFor("raft:as-written", { finding: "nonlinearizable", harm: "stale-reads", cause: { kind } }).map(
      ({ message }) => message.id,
    );
  expect(adviceFor("read-without")).toEqual(["story-remedy-commit-and-confirm"]);
  expect(adviceFor("read-replaced")).toEqual(["story-remedy-careful"]);
});

test("a design in which the plan cannot run is not offered", async () => {
  const plan = saved("stale-manifest");
  const clients = plan.clients.map((client, at) => (at === 0 ? { ...client, name: "node-1" } : client));
  const { story } = await told({ ...plan, clients });
  expect(story.remedy?.topology).not.toBe("raft:read-index");
  expect(story.harm.harm).toBe("stale-reads");
});

test("a stale read from a replica needs no other design, only reads from the primary", async () => {
  const { story } = await firstTold(plansOf("hazard-compaction", "wal-stream:semi"), { kind: "stale-reads" });
  expect(story.remedy).toMatchObject({ message: { id: "story-remedy-read-primary" }, topology: "wal-stream:semi" });
  const { data } = await runPlan(story.remedy.plan, { drain: new NodeDrain(), unmeasured: true });
  expect(data.state).toBe("safe");
});

test("a regression in WAL streaming is not told to use Raft", () => {
  expect(repairsFor("wal-stream:semi", { finding: "lost-write", harm: "lost-writes" })).toEqual([]);
});
