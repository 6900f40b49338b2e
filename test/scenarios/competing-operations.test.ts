// @module-tag slow
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { shrinkFailure } from "../../hunt/make-case.ts";
import { runOnThisThread, runQuickly } from "../../hunt/plan-runner.ts";
import noWriteBack from "../../examples/quorum/no-write-back.ts";
import quorum from "../../examples/quorum/repaired.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { queueWorkload } from "../../library/workloads/index.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { wasiDesign } from "../../programs/server/maelstrom/index.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../runs/run.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { hasNoLeader } from "../../scenarios/competing-operations/scenario.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitToProfile } from "../../scenarios/fitted.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { Design } from "../../topologies/definition/design.ts";
import { Condition, defineDesign, failed, MILLISECOND, nodeNames, SECOND } from "../../topologies/index.ts";
import { serveMessages, tolerates, uncertain, waitUntil } from "../../topologies/index.ts";
import { bundled } from "../cli/support/faultline.ts";
import { assemble, storeSource } from "../programs/wasi/programs.ts";
import { findSeed } from "../support/find-seed.ts";

beforeAll(bundled);

async function fit(given: Design) {
  const design = checkedTopology("store", given);
  const profile = await profileDesign(design, { drain: new NodeDrain() });
  const scenario = fitToProfile(scenarios.get("competing-operations"), design, profile);
  const draw = (seed: number) => parsePlan(drawPlan(scenario, design.id, seed));
  const run = async (seed: number) => {
    const [plan, trace] = [draw(seed), new RetainedTrace()];
    return { design, plan, trace, report: await runPlanOn(design, plan, { drain: new NodeDrain(), trace }) };
  };
  const runSeeds = async (count: number) => {
    const runs: Awaited<ReturnType<typeof run>>[] = [];
    for (let seed = 1; seed <= count; seed++) runs.push(await run(seed));
    return runs;
  };
  return { design, profile, draw, run, runSeeds };
}

interface Request {
  readonly id: string;
  readonly phase: number;
}

/** Stores nothing, but takes each operation through two phases, and traces where its requests arrive. */
const twoPhases = defineDesign({
  operations: ["read", "write"],
  promises: ["values-written"],
  leaderless: true,
  async serve(host, config) {
    const nodes = nodeNames(config);
    const [votes, voted] = [new Map<string, Set<string>>(), new Condition()];
    const answer = (request: Request, from: string): void => {
      host.trace({ kind: "arrived", ...request });
      send(from, "Vote", request);
    };
    const send = serveMessages(host, {
      First: answer,
      Second: answer,
      Vote({ id, phase }: Request, from: string): void {
        votes.get(`${id}/${phase}`)?.add(from);
        voted.notify();
      },
    });
    let serial = 0;
    return async (operation) => {
      const { op, key } = operation as { op: string; key: string };
      const id = `${host.name}/${host.incarnation}/${serial++}`;
      host.trace({ kind: "began", id, op, key });
      for (const [phase, name] of (["First", "Second"] as const).entries()) {
        const own = new Set<string>();
        votes.set(`${id}/${phase}`, own);
        for (const node of nodes) send(node, name, { id, phase });
        if (await waitUntil(host, voted, () => 2 * own.size > nodes.length, 300 * MILLISECOND)) continue;
        host.trace({ kind: "gave-up", id });
        return uncertain("timeout", "no majority has answered");
      }
      host.trace({ kind: "ended", id });
      return { ok: true, value: null };
    };
  },
});

/** Returns the schedule of each operation in a run of {@link twoPhases}. */
function listSchedules({ records }: RetainedTrace) {
  const own = records.filter(({ data }) => typeof data["id"] === "string");
  const starts = records.filter(({ data }) => data.kind === "node-ready");
  return own
    .filter(({ data }) => data.kind === "began")
    .map(({ host, time, data: { id, op, key } }) => {
      const find = (kind: string) => own.filter(({ data }) => data.kind === kind && data["id"] === id);
      const [first, second] = [0, 1].map((phase) => find("arrived").filter(({ data }) => data["phase"] === phase));
      const restarted = starts.find((start) => start.host === host && start.time > time)?.time ?? Infinity;
      const [ended = Infinity, gaveUp = Infinity] = [find("ended")[0]?.time, find("gave-up")[0]?.time];
      return { host, op, key, began: time, first, second, ended, gaveUp, restarted };
    });
}

type Schedule = ReturnType<typeof listSchedules>[number];

const hostsOf = (arrivals: Schedule["first"]): string[] => [...new Set(arrivals.map(({ host }) => host))];
const isUnderWay = ({ began, ended, gaveUp, restarted }: Schedule, time: number): boolean =>
  began <= time && time < Math.min(ended, gaveUp, restarted);
const areRivals = (a: Schedule, b: Schedule): boolean => a.key === b.key && a.host !== b.host && isUnderWay(a, b.began);
const missesOneOf = (some: Schedule["first"], others: Schedule["first"]): boolean =>
  hostsOf(others).some((host) => !hostsOf(some).includes(host));

const STATES: Record<string, (schedule: Schedule, all: Schedule[]) => boolean> = {
  "two changes of a key overlap at different nodes": (schedule, all) =>
    schedule.op === "write" && all.some((other) => other.op === "write" && areRivals(schedule, other)),
  "each phase of an operation reaches a node that the other misses": ({ first, second, ended }) =>
    ended < Infinity && missesOneOf(first, second) && missesOneOf(second, first),
  "a request arrives after its operation has given up": ({ first, second, gaveUp }) =>
    [...first, ...second].some(({ time }) => time > gaveUp),
  "a request arrives after its coordinator has restarted within the operation": ({ first, second, ended, restarted }) =>
    ended === Infinity && [...first, ...second].some(({ time }) => time > restarted),
  "an acceptor that has heard two rivals restarts before their second phases": (schedule, all) =>
    all.some(
      (other) =>
        areRivals(schedule, other) &&
        schedule.first.some(({ host, incarnation }) =>
          [schedule, other].every(
            ({ first, second }) =>
              first.some((each) => each.host === host && each.incarnation === incarnation) &&
              second.some((each) => each.host === host && each.incarnation > incarnation),
          ),
        ),
    ),
  "a later operation meets a change that only its coordinator has": (schedule, all) =>
    schedule.op === "write" &&
    hostsOf(schedule.second).join() === schedule.host &&
    all.some(
      ({ key, host, began }) => key === schedule.key && host === schedule.host && began > schedule.second[0].time,
    ),
  "reads at two nodes follow each other while a change is under way": (schedule, all) => {
    const reads = all.filter(
      ({ op, key, began }) => op === "read" && key === schedule.key && isUnderWay(schedule, began),
    );
    return schedule.op === "write" && reads.some((a) => reads.some((b) => a.host !== b.host && a.ended < b.began));
  },
};

describe("the runs of a design with two phases", () => {
  let runs: Awaited<ReturnType<Awaited<ReturnType<typeof fit>>["runSeeds"]>>;
  let schedules: Schedule[][];
  beforeAll(async () => {
    runs = await (await fit(twoPhases)).runSeeds(16);
    schedules = runs.map(({ trace }) => listSchedules(trace));
  }, 120_000);

  test.each(Object.entries(STATES))("reach this state in a quarter of the seeds: %s", (_, isReached) => {
    const arrivals = schedules.filter((all) => all.some((schedule) => isReached(schedule, all)));
    expect(arrivals.length).toBeGreaterThanOrEqual(runs.length / 4);
  });

  test("have three or five coordinators", () => {
    expect(new Set(schedules.map((all) => new Set(all.map(({ host }) => host)).size))).toEqual(new Set([3, 5]));
  });

  test("have crashes, stalls and wrong clocks", () => {
    const fired = runs.flatMap(({ report }) => report.faults.filter(({ fate }) => fate === "fired"));
    expect(fired.map(({ planned }) => planned.fault.kind)).toEqual(
      expect.arrayContaining(["kill", "power-loss", "pause", "clock-skew", "clock-step"]),
    );
  });
});

test("a design gets only the faults that it tolerates", async () => {
  const runs = await (await fit({ ...twoPhases, faultModel: tolerates("kill", "partition") })).runSeeds(6);
  const kinds = runs.flatMap(({ report }) => report.faults.map(({ planned }) => planned.fault.kind));
  expect(new Set(kinds)).toEqual(new Set(["kill", "partition"]));
});

/** Refuses every operation at once. Its runs cost little, except for the healing, which waits for a success. */
const refusing = (declared: Partial<Design>): Design => ({
  leaderless: true,
  serve: async () => async () => failed("refused", "this node does nothing"),
  ...declared,
});

test("every kind of operation that a design declares takes part", async () => {
  const { design, draw } = await fit(refusing({ promises: ["values-written"] }));
  const asked = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) {
    const { healing: _healing, ...plan } = draw(seed);
    for (const { op } of (await runQuickly(design, plan)).operations) asked.add(op);
  }
  expect([...asked].sort().join(" ")).toBe(
    "add cas delete deposit increment read read-accounts read-counter read-set scan transfer txn write",
  );
});

test("the changes of a design's own workload go to the nodes that the plan names", async () => {
  const { plan, report } = await (await fit(refusing({ workload: queueWorkload({ redelivery: SECOND }) }))).run(1);
  const named = plan.clients[0].steps.map(({ target }) => `node-${Number(target.via) + 1}`);
  const asked = report.operations.filter(({ by, process }) => by === "client" && process === 0);
  expect(asked.map(({ node }) => node)).toEqual(named);
  expect(new Set(named).size).toBeGreaterThan(1);
});

test("a compiled program without named messages gets fewer operations, at all its nodes", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-competing-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const program = assemble(join(folder, "store.wasm"), storeSource({}));
  const options = { nodes: 3, operations: ["read", "write"], promises: ["values-written"] } as const;
  const { report } = await (await fit(wasiDesign(program, options))).run(1);
  const asked = report.operations.filter(({ by, outcome }) => by === "client" && outcome === "ok");
  expect(new Set(asked.map(({ node }) => node)).size).toBe(3);
  expect(asked.length).toBeLessThan(40);
  expect(report.findings).toEqual([]);
});

test("the quorum store has no leader, and keeps its promises", async () => {
  const { design, profile, runSeeds } = await fit(quorum);
  expect(hasNoLeader(design, profile)).toBe(true);
  expect(hasNoLeader(design, { ...profile, movesPrimary: true })).toBe(true);
  expect(hasNoLeader(design, { ...profile, movesPrimary: true, rare: [{ event: "epoch-began" }] })).toBe(false);
  expect(hasNoLeader({}, profile)).toBe(false);
  expect(new Set((await runSeeds(6)).map(({ report }) => report.verdict))).toEqual(new Set(["holds"]));
});

test("a read without a write-back is found, and shrinks to a few operations at different nodes", async () => {
  const { design, plan, report } = await findSeed(
    (await fit(noWriteBack)).run,
    (run) => run.report.findings.length > 0,
  );
  const failing = { design, designWord: "design", plan, report, finding: report.findings[0] };
  const shrunk = await shrinkFailure(failing, { run: runOnThisThread(design), budget: 120 });
  if (!("plan" in shrunk)) return expect.fail("the run did not repeat");
  const steps = shrunk.plan.clients.flatMap((client) => client.steps);
  expect(steps.length).toBeLessThanOrEqual(6);
  // The verifier may make the second read.
  const reads = shrunk.report.operations.filter(({ readOnly }) => readOnly);
  expect(new Set(reads.map(({ node }) => node)).size).toBeGreaterThan(1);
});
