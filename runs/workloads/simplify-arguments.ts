import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import { findOperation, type Workload } from "../../topologies/definition/workload.ts";
import { withoutPadding, type ClientPlan, type Plan } from "../plans/plan.ts";

/** Yields plans whose operations of a workload have no padding, and then those in which one has simpler arguments. */
export function* withSimplerArguments(plan: Plan, workload: Workload | undefined): Generator<Plan> {
  if (workload === undefined) return;
  const clients = JSON.stringify(plan.clients);
  const unpadded = withoutPadding(clients);
  if (unpadded !== clients) yield { ...plan, clients: JSON.parse(unpadded) as ClientPlan[] };
  for (const [place, client] of plan.clients.entries()) {
    for (const [index, step] of client.steps.entries()) {
      const { operation } = step;
      if (operation.op !== "custom") continue;
      const withArguments = (simpler: Arguments): Plan => {
        const steps = client.steps.with(index, { ...step, operation: { ...operation, arguments: simpler } });
        return { ...plan, clients: plan.clients.with(place, { ...client, steps }) };
      };
      yield* findOperation(workload, operation.name)?.shrink(operation.arguments).map(withArguments) ?? [];
    }
  }
}
