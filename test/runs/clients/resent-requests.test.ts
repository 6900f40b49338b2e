import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { canRun } from "../../../runs/plans/scenario-fit.ts";
import { planted } from "../../../scenarios/bugs/shard-plant.ts";
import { scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import { RESENT_SCENARIOS } from "../../../scenarios/failures/resent.ts";
import { ShardMachine } from "../../../topologies/sharded/shard/shard-machine.ts";
import { single } from "../../../topologies/single/single.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

const run = (design: Topology, plan: Plan) => runPlanOn(design, plan, { drain: new NodeDrain(), untilBroken: true });

/** The planted bug: a group stores the rows of a copy without asking whether that move is over. */
class StoresLateParts extends ShardMachine {
  protected override proceed(...[command, changes, overlay]: Parameters<ShardMachine["proceed"]>) {
    if (command.do === "fill" && command.procedure <= this.ownership.over)
      this.change(this.received(command.rows), changes, overlay);
    return super.proceed(command, changes, overlay);
  }
}

test(
  "a late part of a move that overwrites newer values shows only with resent requests",
  { tags: ["long"] },
  async () => {
    const flawed = planted("late-parts", { parts: { ShardMachine: StoresLateParts } });
    for (let seed = 1; seed <= 10; seed++) {
      const plan = drawPlan(scenarios.get("resent-failing-coordinator"), "sharded:read-index", seed);
      if ((await run(flawed, plan)).verdict !== "violated") continue;
      expect((await run(flawed, { ...plan, resentRequests: undefined })).verdict).toBe("holds");
      expect((await run(topologyNamed(plan.topology), plan)).verdict).toBe("holds");
      return;
    }
    expect.unreachable("no seed found the bug");
  },
);

test("a design that names no idempotent requests cannot pass a scenario that resends them", async () => {
  const scenario = scenarios.get("resent-failover");
  expect(canRun(scenario, single)).toBe(false);
  await expect(run(single, drawPlan(scenario, single.id, 1))).rejects.toThrow("isIdempotent");
});

test.each(RESENT_SCENARIOS)("%s has designs, all of which name idempotent requests", (name) => {
  const designs = Array.from(scenarios.get(name).expectations.keys(), (id) => topologyNamed(id));
  expect(new Set(designs.map((design) => typeof design.isIdempotent))).toEqual(new Set(["function"]));
});
