// @module-tag slow
import { expect, test } from "vitest";
import chain from "../../cli/project/templates/designs/chain.ts";
import raft from "../../cli/project/templates/designs/raft.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import { shrinkFailure, tellFailure } from "../../hunt/make-case.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import { completeTopology, type Design } from "../../topologies/definition/design.ts";
import { defineDesign, MILLISECOND, Mutex, onLocalDisks, openLog, serveMessages } from "../../topologies/index.ts";
import { runOn } from "../runs/support/scripted.ts";
import { findSeed } from "../support/find-seed.ts";
import { findFact } from "../explain/story/find-fact.ts";
import { listFacts } from "../explain/story/told.ts";

async function fit(given: Design) {
  const design = completeTopology(given);
  const scenario = await fitScenario(scenarios.get("dense-faults"), design, () =>
    profileDesign(design, { drain: new NodeDrain() }),
  );
  const run = async (seed: number) => {
    const plan = parsePlan(drawPlan(scenario, design.id, seed));
    return { design, plan, report: await runOn(design, plan) };
  };
  return { run, runSeeds: (count: number) => runAll(run, count) };
}

async function runAll<Result>(run: (seed: number) => Promise<Result>, count: number): Promise<Result[]> {
  const results: Result[] = [];
  for (let seed = 1; seed <= count; seed++) results.push(await run(seed));
  return results;
}

test("Raft keeps its promises through many elections, and its last data is read from several leaders", async () => {
  const runs = await (await fit(raft)).runSeeds(12);
  expect(new Set(runs.map(({ report }) => report.verdict))).toEqual(new Set(["holds"]));
  const fired = runs.flatMap(({ report }) => report.faults.filter(({ fate }) => fate === "fired"));
  expect(fired.map(({ planned }) => planned.fault.kind)).toContain("unreliable-messages");
  expect(fired.filter(({ planned }) => planned.trigger?.nth > 3).length).toBeGreaterThan(10);
  const readFromSeveral = runs.filter(({ report }) => {
    const reads = report.operations.filter(
      ({ op, key, outcome }) => op === "read" && key === "last1" && outcome === "ok",
    );
    return new Set(reads.map(({ node }) => node)).size > 1;
  });
  expect(readFromSeveral.length).toBeGreaterThan(runs.length / 2);
});

test("a primary that fails only in part is asked for what its successor has just acknowledged", async () => {
  const { report } = await findSeed((await fit(raft)).run, (run) =>
    run.report.operations.some(({ op, key, outcome }) => op === "write" && key === "r1" && outcome === "ok"),
  );
  const injected = report.faults.filter(({ injection, planned }) => injection?.primary && planned.until !== undefined);
  expect(injected.length).toBeGreaterThan(1);
  const [write, read] = report.operations.filter(({ key }) => key === "r1");
  expect([write.op, read.op]).toEqual(["write", "read"]);
  expect(report.verdict).toBe("holds");
});

test("a design without failover gets faults of its calls, and no steps that wait for a primary", async () => {
  const runs = await (await fit(chain)).runSeeds(6);
  expect(new Set(runs.map(({ report }) => report.verdict))).toEqual(new Set(["holds"]));
  expect(runs.flatMap(({ plan }) => plan.clients.flatMap(({ steps }) => steps.filter(({ aim }) => aim)))).toEqual([]);
  expect(runs.some(({ report }) => report.faults.some(({ injection }) => injection?.messages?.length > 0))).toBe(true);
});

/** @param isOrdered whether concurrent writes reach the memory in the order of the log */
function loggingStore(isOrdered: boolean): Design {
  return defineDesign({
    operations: ["read", "write"],
    place: () => onLocalDisks(["node-1"]),
    async serve(host) {
      const log = await openLog(host);
      const data = new Map(log.entries.map(({ key, value }) => [key, value]));
      const lock = new Mutex();
      return async (operation) => {
        const { op, key, value } = operation as { op: string; key: string; value: string };
        if (op === "read") return { ok: true, value: data.get(key) ?? null };
        await lock.run(() => log.append([{ key, value }]));
        // Only the last writes are reordered, so that nothing but the end of the run can show it.
        if (!isOrdered && key.startsWith("last")) await host.clock.sleep(host.random("work").below(99 * MILLISECOND));
        data.set(key, value);
        return { ok: true };
      };
    },
  });
}

test("concurrent last writes show a store that logs and applies in different orders", async () => {
  const countViolated = async (design: Design): Promise<number> =>
    (await (await fit(design)).runSeeds(8)).filter(({ report }) => report.verdict === "violated").length;
  expect(await countViolated(loggingStore(false))).toBeGreaterThan(2);
  expect(await countViolated(loggingStore(true))).toBe(0);
});

/** The first node sends each write to the second, which crashes if it gets one twice. */
const trustsTheNetwork = defineDesign({
  operations: ["read", "write"],
  promises: ["values-written"],
  async serve(host) {
    const seen = new Set<string>();
    const send = serveMessages(host, {
      Copy(value: string) {
        if (seen.has(value)) throw new Error("this write is known");
        seen.add(value);
      },
    });
    return async (operation) => {
      if (operation.op === "write") send("node-2", "Copy", `${operation.key} ${operation.value}`);
      return { ok: true };
    };
  },
});

test("rates shrink to the one message that matters, and the story names it", async () => {
  const { design, plan, report } = await findSeed((await fit(trustsTheNetwork)).run, (run) =>
    run.report.faults.some(({ injection }) => injection?.messages?.filter(({ only }) => only.repeatedAfter).length > 5),
  );
  const failing = { design, designWord: "design", plan, report, finding: report.findings[0] };
  const shrunk = await shrinkFailure(failing, { run: runOnThisThread(design), budget: 200 });
  if (!("plan" in shrunk)) return expect.fail("the run did not repeat");
  expect(shrunk.plan.faults).toMatchObject([
    { fault: { kind: "unreliable-messages", message: "Copy", only: { from: "node-1", to: "node-2", nth: 1 } } },
  ]);
  const events = listFacts(await tellFailure(shrunk)).flatMap((fact) => (fact.kind === "event" ? fact.data.kind : []));
  expect(events).toContain("message-repeated");
  expect(findFact(listFacts(await tellFailure(failing)), "fault").others).toBeGreaterThan(0);
});

const isCrash = ({ planned }: FaultReport) => ["kill", "power-loss"].includes(planned.fault.kind);
const isFreeze = ({ planned }: FaultReport) => ["pause", "disk-stall"].includes(planned.fault.kind);
const isCrashOfAll = (fault: FaultReport) => isCrash(fault) && fault.injection.hosts.length > 2;

test.each([
  ["a node freezes while it starts", isCrash, isFreeze],
  ["all nodes crash while one catches up", isFreeze, isCrashOfAll],
])("%s, and Raft keeps its promises", { tags: ["long"] }, async (_, isFirst, isSecond) => {
  const followsAtOnce = ({ injection: first }: FaultReport, { injection: second }: FaultReport) =>
    second.hosts.includes(first.hosts[0]) && second.from >= first.to && second.from < first.to + 20 * MILLISECOND;
  const { report } = await findSeed((await fit(raft)).run, (run) => {
    const injected = run.report.faults.filter(({ fate }) => fate === "fired");
    return injected
      .filter(isFirst)
      .some((first) => injected.filter(isSecond).some((next) => followsAtOnce(first, next)));
  });
  expect(report.verdict).toBe("holds");
});

test("followers answer reads while faults hit", async () => {
  const isAtFollower = ({ by, readOnly, outcome, role }: RecordedOperation) =>
    by === "client" && readOnly && outcome === "ok" && role === "replica";
  const { report } = await findSeed((await fit(topologies.get("raft:read-index"))).run, (run) =>
    run.report.operations.some(isAtFollower),
  );
  expect(report.verdict).toBe("holds");
});

test("after a failover, the first node answers reads as a follower too", async () => {
  const isAtFirstNode = ({ by, outcome, role, node }: RecordedOperation) =>
    by === "client" && outcome === "ok" && role === "replica" && node === "node-1";
  const { report } = await findSeed((await fit(topologies.get("raft:read-index"))).run, (run) =>
    run.report.operations.some(isAtFirstNode),
  );
  expect(report.verdict).toBe("holds");
});

test("a writer on an object store loses all disks at the end of some runs, and its last reads come from the store", async () => {
  const { report } = await findSeed((await fit(topologies.get("object-store:writer"))).run, (run) =>
    run.report.faults.some(({ planned, injection }) => planned.fault.kind === "wipe" && injection?.hosts.length === 2),
  );
  expect(report.verdict).toBe("holds");
  expect(report.data.state).toBe("safe");
});
