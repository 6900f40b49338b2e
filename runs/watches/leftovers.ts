/** Finds what a cluster has left behind after its clients have finished, for the promise `cleans-up`. */

import { SECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { VerifierSurroundings } from "../clients/verification.ts";
import type { Cluster } from "../cluster.ts";
import type { Plan } from "../plans/plan.ts";
import { IdleWatch } from "./idle-watch.ts";

/** A request that is unanswered for this long counts as a leftover. By default, clients wait half as long. */
const LONGEST_ANSWER: Duration = 10 * SECOND;

/**
 * Returns how the cluster must clean up at the end of a plan.
 *
 * @param isUnharmed whether no fault has an effect on a node
 */
export function cleanupOf(
  simulation: Simulation<SimulatedNetwork>,
  { cluster: config, healing }: Plan,
  cluster: Cluster,
  isUnharmed: (node: string) => boolean,
  clientsFinished: () => boolean,
): VerifierSurroundings["cleanup"] {
  const { topology, machines } = cluster;
  const promise = topology.promises.find(({ property }) => property === "cleans-up");
  if (healing?.rest !== true || promise?.property !== "cleans-up") return undefined;
  const { kernel, network } = simulation;
  const unansweredBy = (host: string): TraceEvent[] => {
    const count = network.unanswered(host, kernel.now - LONGEST_ANSWER);
    return count === 0 ? [] : [{ kind: "leftover-request", host, count }];
  };
  const rate = topology.idlePackets?.(config);
  const idle = rate === undefined ? undefined : new IdleWatch(network, cluster, rate);
  /** Whether clients were still at work when the cluster's time to clean up began. */
  let wasUsed: boolean | undefined;
  const leftovers = (): readonly TraceEvent[] | undefined => {
    wasUsed ??= !clientsFinished();
    const valid = [...cluster.inspect()].filter(([node]) => machines.get(node)?.paused === false && isUnharmed(node));
    const left = topology.leftovers?.(config, new Map(valid), (node, directory) => cluster.namesIn(node, directory));
    const found = [...(left ?? []), ...valid.flatMap(([host]) => unansweredBy(host))];
    // Do not demand an idle cluster if clients were still working, or if nodes may keep calling one that is out.
    const mayWork = wasUsed || valid.length < machines.size;
    return found.length > 0 || idle === undefined || mayWork ? found : idle.sample(kernel.now);
  };
  return { within: promise.within, leftovers };
}
