import { describe, expect, test } from "vitest";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { earlyAnswers } from "../../../scenarios/raft/early-answers.ts";
import { topologies } from "../../../topologies/families.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { firstRun } from "../../explain/story/told.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { ReplicaReport, Topology } from "../../../topologies/definition/topology.ts";
import { positionOf } from "../../../topologies/operations/position.ts";
import { clientDoing, planOf, read, registers, runOn, scripted, write } from "../support/scripted.ts";

const plan = planOf([clientDoing("client", [write("k", "v1"), read("k")])], {
  healing: { after: SECOND, core: 0 },
});

/** A design whose single node also reports for its replicas. `answers` returns the reports of the n-th survey. */
function surveyed(answers: (survey: number) => readonly ReplicaReport[]): Topology {
  let asked = 0;
  return scripted(registers, {
    promises: [
      { property: "linearizable" },
      { property: "progress", within: 2 * SECOND },
      { property: "converges", within: 3 * SECOND },
    ],
    survey: () => Promise.resolve(answers(++asked)),
  });
}

const holding = (place: number, digest: string, node = "primary"): ReplicaReport => ({
  node,
  position: positionOf(1, place),
  digest,
});

describe("nodes that promise to converge", () => {
  test("are asked until they have converged, and then everything is read once more", async () => {
    let surveys = 0;
    const topology = surveyed((survey) => {
      surveys = survey;
      return survey < 3 ? [] : [holding(2, "same")];
    });
    const { verdict, operations } = await runOn(topology, plan);
    expect({ verdict, surveys }).toEqual({ verdict: "holds", surveys: 3 });
    expect(operations.filter(({ op, outcome }) => op === "read" && outcome === "ok")).toHaveLength(2);
  });

  test("violate the promise if they do not answer in time", async () => {
    const { verdict, findings } = await runOn(
      surveyed(() => [holding(2, "elsewhere", "stranger")]),
      plan,
    );
    expect(verdict).toBe("violated");
    expect(findings).toMatchObject([{ kind: "no-convergence", message: { params: { within: 3 * SECOND } } }]);
  });

  test("violate the promise if they hold different data at the same position", async () => {
    const baselines = surveyed(() => [holding(2, "one"), holding(2, "other")]);
    const both = { ...baselines, cores: () => [["primary", "primary"]] };
    const { findings } = await runOn(both, plan);
    expect(findings).toMatchObject([{ kind: "divergence", message: { params: { epoch: 1, place: 2 } } }]);
  });
});

describe("a design that promises to clean up", () => {
  /** @param polls how often something is still there */
  const littered = (polls: number): Topology => {
    let seen = 0;
    return scripted(registers, {
      promises: [{ property: "cleans-up", within: SECOND }],
      leftovers: (_config, nodes) =>
        nodes.has("primary") && seen++ < polls ? [{ kind: "leftover-copy", host: "primary", path: "/old" }] : [],
    });
  };
  const resting = { ...plan, healing: { after: SECOND, core: 0, rest: true } };

  test("has time for it at the end", async () => {
    const [clean, cleaning] = [await runOn(littered(0), resting), await runOn(littered(3), resting)];
    expect([clean.verdict, cleaning.verdict]).toEqual(["holds", "holds"]);
    expect(cleaning.time - clean.time).toBeGreaterThan(SECOND / 2);
  });

  test("is then left alone: the clients' processes end with their last answer", async () => {
    const killedIn = async (plan: Plan): Promise<readonly string[]> => {
      const trace = new RetainedTrace();
      await runOn(littered(0), plan, { trace });
      return trace.records.filter(({ data }) => data.kind === "host-killed").map(({ host }) => host);
    };
    expect([await killedIn(resting), await killedIn(plan)]).toEqual([["client"], []]);
  });

  test("violates the promise if something stays, unless the plan leaves no time for it", async () => {
    const { findings } = await runOn(littered(Infinity), resting);
    expect(findings).toMatchObject([
      { kind: "not-cleaned-up", message: { id: "leftover-copy", params: { path: "/old", within: SECOND } } },
    ]);
    expect((await runOn(littered(Infinity), plan)).verdict).toBe("holds");
  });

  test("is not judged if the run ends too soon, although its clients have finished", async () => {
    const { verdict, findings } = await runOn(littered(Infinity), { ...resting, limit: SECOND / 2 });
    expect({ verdict, findings }).toEqual({ verdict: "unknown", findings: [] });
  });
});

// Found by seed 1 of early-answers on raft:read-index: the leader was outside the core, and reached only a part of it.
test("a core can converge through a leader outside the core", { tags: ["slow"] }, async () => {
  const plan = drawPlan(earlyAnswers, "raft:read-index", 1);
  const cut = plan.faults.map((fault) => ({ ...fault, lasts: 200 * SECOND }));
  const { report } = await firstRun((seed) => ({ ...plan, seed, faults: cut }), {
    kind: null,
    where: ({ events }) => events("became-leader").at(-1)?.host === "node-3",
  });
  expect(report.verdict).toBe("holds");
});

// Found by shrinking seed 5 of early-answers on raft:as-written: any node answers reads there, so changes that a node outside the
// core had not received yet were reported as lost.
test("changes that a running node has not received yet are not lost", async () => {
  const lagging = (survey: number): readonly ReplicaReport[] =>
    survey < 5 ? [holding(2, "same")] : [holding(2, "same"), holding(2, "same", "other")];
  let surveys = 0;
  const topology = surveyed((survey) => lagging((surveys = survey)));
  const place: Topology["place"] = (config) => {
    const placement = topology.place(config);
    return {
      ...placement,
      nodes: [...placement.nodes, ...placement.nodes.map((node) => ({ ...node, name: "other" }))],
    };
  };
  const { verdict } = await runOn({ ...topology, place, cores: () => [["primary"]] }, plan);
  expect({ verdict, surveys }).toEqual({ verdict: "holds", surveys: 5 });
});

describe("the operator on call", () => {
  test("starts when the cluster is ready, on a machine of their own, and is still there after the healing", async () => {
    const events: string[] = [];
    const topology = scripted(registers, {
      onCall: async (host, _config, { reaction }) => {
        events.push(host.name);
        await host.clock.sleep(reaction);
        events.push("acts");
      },
    });
    const clients = [clientDoing("client", [write("k", "v1")], { wait: 500 * MILLISECOND })];
    await runOn(topology, planOf(clients, { onCall: { reaction: 100 * MILLISECOND } }));
    expect(events).toEqual(["operator", "acts"]);
  });

  test("is missing if the plan has none or the design needs none", async () => {
    let called = 0;
    const onCall = (): Promise<void> => Promise.resolve(void called++);
    await runOn(scripted(registers, { onCall }), plan);
    expect((await runOn(scripted(registers), { ...plan, onCall: { reaction: 0 } })).verdict).toBe("holds");
    expect(called).toBe(0);
  });
});

test("every built-in design whose nodes hold copies promises that they converge, or nothing would compare them", () => {
  const withCopies = [...topologies.values()].filter((topology) => topology.survey !== undefined);
  const compared = withCopies.filter(({ promises }) => promises.some(({ property }) => property === "converges"));
  expect(compared.map(({ id }) => id)).toEqual(withCopies.map(({ id }) => id));
  expect(compared.length).toBeGreaterThan(0);
});
