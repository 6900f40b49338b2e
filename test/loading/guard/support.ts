import { readFileSync } from "node:fs";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { thrownAt } from "../../../loading/thrown-at.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { onLocalDisks, openLog, type Design, type DurableLog, type Host } from "../../../topologies/index.ts";

export const PLAN: Plan = drawPlan(scenarios.get("primary-crash") as Scenario, "design", 1);

export const ONE_NODE: Design = { operations: ["read", "write"], place: () => onLocalDisks(["node-1"]) };

/** A correct store that takes a further step before each write. */
export function storeWith(step: (host: Host, log: DurableLog, key: string) => unknown): Design {
  return {
    ...ONE_NODE,
    async serve(host) {
      const log = await openLog(host);
      return async (operation) => {
        if (operation.op !== "write") return { ok: true, value: "key" in operation ? log.read(operation.key) : null };
        await step(host, log, operation.key);
        await log.append([{ key: operation.key, value: operation.value }]);
        return { ok: true };
      };
    },
  };
}

export function runDesign(design: Design, options: Partial<RunPlanOptions> = {}, plan = PLAN): Promise<RunReport> {
  return runPlanOn(checkedTopology("design", design), plan, { drain: new NodeDrain(), unmeasured: true, ...options });
}

/** Returns the line of source at the first FILE:LINE in a text. */
export function sourceAt(text: string | undefined): string | undefined {
  const [, path, line] = /([^\s(]+\.\w+):(\d+)/.exec(text ?? "") ?? [];
  return path === undefined ? undefined : readFileSync(path, "utf8").split("\n")[Number(line) - 1];
}

/** Returns the error of a design's first crash, and the line of source that Faultline names for it. */
export async function firstCrash(design: Design): Promise<{ error: string; source: string | undefined }> {
  let error: unknown;
  const oneClient = { ...PLAN, clients: PLAN.clients.slice(0, 1) };
  await runDesign(design, { onEnd: ([crash]) => void (error ??= crash?.error) }, oneClient);
  return { error: String(error), source: sourceAt(thrownAt(error)) };
}
