import type { Host } from "../../host/host.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { ClusterClient } from "../clients/client-interface.ts";
import { NodeCaller } from "../clients/cluster-client.ts";
import { tolerates, COMMON_AND_FOREIGN } from "../definition/fault-model.ts";
import { ReadWriteNode } from "../serving/read-write-node.ts";
import { positionsNeverRegress } from "../checks/position-invariant.ts";
import { holding } from "../definition/roles.ts";
import { SERVICE } from "../definition/promises.ts";
import { UNREPLICATED } from "../definition/protocol.ts";
import type { ClusterConfig, Topology } from "../definition/topology.ts";

const NODE = "primary";

function connect(host: Host, _config: ClusterConfig, timeout?: Duration): ClusterClient {
  const caller = new NodeCaller(host, timeout);
  return { execute: (operation) => caller.execute(NODE, operation) };
}

/** A single node on its local disk, with which all other designs are compared. */
export const single: Topology = {
  id: "single",
  summary: "one node on its local disk: the baseline",
  promises: [
    { property: "reads-answered" },
    { property: "values-written" },
    { property: "linearizable" },
    { property: "durable" },
    { property: "progress", within: 10 * SECOND },
    ...SERVICE,
    { property: "messages-understood" },
  ],
  faultModel: tolerates(...COMMON_AND_FOREIGN, "suspend"),
  protocol: UNREPLICATED,
  opensEngine: true,
  roles: [
    {
      role: "primary",
      holders: (nodes) => holding(nodes, "primary"),
      whenVacant: "nobody",
    },
    { role: "disk", holders: () => [], whenVacant: "primary" },
  ],
  tracesChanges: true,
  invariants: [positionsNeverRegress],
  actions: [],
  // Requests from clients and replies to them. The node has a single state.
  complexity: { messages: 2, states: 1, settings: 0, steps: 0 },
  place: () => ({ nodes: [{ name: NODE, mounts: ["local"] }], sharedDisk: undefined }),
  cores: () => [[NODE]],
  startNode: (host, config) => new ReadWriteNode(host, config, "local"),
  connect,
};
