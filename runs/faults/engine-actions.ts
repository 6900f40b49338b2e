import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { OperationError } from "../../topologies/clients/client-interface.ts";
import { refusalOf } from "../../topologies/operations/refusal.ts";
import type { Cluster } from "../cluster.ts";
import type { RunnableAction } from "./targets.ts";

/** What an operator can ask of a node's storage engine, in any design whose nodes name their `databases`. */
export const ENGINE_ACTIONS = ["flush", "compact"] as const;

const POLL: Duration = 10 * MILLISECOND;

export function engineActions(cluster: Cluster): [string, RunnableAction][] {
  return ENGINE_ACTIONS.map((action) => [
    action,
    { members: undefined, run: (operator, node) => carryOut(action, operator, node, cluster) },
  ]);
}

/** Calls the node's databases directly, as if from its console, so that no design needs a message for this. */
async function carryOut(
  action: (typeof ENGINE_ACTIONS)[number],
  operator: Host,
  node: string,
  cluster: Cluster,
): Promise<void> {
  const machine = cluster.machines.get(node);
  if (machine?.running !== true) throw new OperationError("failed", "unreachable", `${node} is down`);
  const program = cluster.programOn(machine);
  const databases = program?.databases?.() ?? [];
  if (databases.length === 0) throw new OperationError("failed", "read-only", `${node} writes to no database`);
  const work: { result?: "done" | OperationError } = {};
  machine.spawn(action, async () => {
    try {
      for (const database of databases) await (action === "flush" ? database.flush() : database.compactRange());
      work.result = "done";
    } catch (error) {
      const refusal = refusalOf(error, "");
      if (refusal === undefined) throw error;
      work.result = new OperationError("unknown", refusal.reason, refusal.message);
    }
  });
  while (work.result === undefined && cluster.programOn(machine) === program) await operator.clock.sleep(POLL);
  if (work.result !== "done")
    throw work.result ?? new OperationError("unknown", "connection-lost", `${node} went down`);
}
