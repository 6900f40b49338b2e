import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { OperationError } from "../clients/client-interface.ts";
import { isIdempotentInStreaming } from "../serving/idempotent-requests.ts";
import { tolerates, COMMON_AND_FOREIGN } from "../definition/fault-model.ts";
import { askNode } from "../replication/control-messages.ts";
import { nodeNames } from "../replication/local-disks.ts";
import { DATABASE_DIRECTORY } from "../serving/read-write-node.ts";
import { withoutMemberSettings } from "../definition/members.ts";
import { UNREPLICATED } from "../definition/protocol.ts";
import type { ClusterConfig, NamesIn, NodeState, ReplicaReport, Topology } from "../definition/topology.ts";
import { StreamCaller } from "../wal-stream/control-protocol.ts";
import { streamLeftovers } from "../wal-stream/checks/leftovers.ts";
import { walStreamSemi } from "../wal-stream/wal-stream.ts";
import { alsoRefused } from "./also-refused.ts";
import { adoptionKeepsWrites } from "./checks/adoption-invariant.ts";
import { trace, type UpgradeFields } from "./events.ts";
import { ALONE, GROWTH_PORT, GrowingNode, REPLICATE, nameGrowthRequest } from "./growing-node.ts";

/** How long the first node may take to convert its data, and the others to copy it. */
const FINISHING: Duration = 10 * SECOND;
const CHECK_PERIOD: Duration = 20 * MILLISECOND;
const ANSWER: Duration = SECOND;
const FIRST = "node-1";

/** Tells the first node to replicate, and waits until all others have its data. */
async function startReplication(host: Host, config: ClusterConfig): Promise<void> {
  const nodes = nodeNames(config);
  const caller = new StreamCaller(host, config);
  trace(host, { kind: "operator-step", step: "freeze", subject: FIRST });
  const since = host.clock.monotonic();
  while (host.clock.monotonic() - since < FINISHING) {
    const answer = await askNode(host, FIRST, GROWTH_PORT, REPLICATE, ANSWER);
    if (answer !== undefined && answer[0] !== ALONE[0]) {
      const seen = await caller.statuses(nodes);
      const isLed = seen.some(({ role, serving }) => role === "primary" && serving);
      if (isLed && seen.filter(({ whole }) => whole).length === nodes.length) {
        trace(host, { kind: "operator-step", step: "upgraded", subject: "" });
        return;
      }
    }
    await host.clock.sleep(CHECK_PERIOD);
  }
  throw new OperationError("unknown", "not-replicated", "not every node has the data yet; run it again");
}

/** Reports the content of every node. As long as the first node serves alone, the others belong to no cluster. */
async function survey(host: Host, config: ClusterConfig): Promise<readonly ReplicaReport[]> {
  const answer = await askNode(host, FIRST, GROWTH_PORT, new Uint8Array(0), ANSWER);
  if (answer?.[0] !== ALONE[0]) return (await walStreamSemi.survey?.(host, config)) ?? [];
  return nodeNames(config).map((node) => ({ node, position: 0, digest: "", outside: node !== FIRST }));
}

/** The database of the single node is of no use once the node replicates. */
function leftovers(
  _config: ClusterConfig,
  nodes: ReadonlyMap<string, NodeState>,
  namesIn: NamesIn,
): readonly TraceEvent[] {
  const single = [...nodes].flatMap(([host, { fields }]) => {
    const isAdopted =
      (fields as UpgradeFields).copy !== undefined && namesIn(host, "/").includes(DATABASE_DIRECTORY.slice(1));
    return isAdopted ? [{ kind: "leftover-copy", host, path: DATABASE_DIRECTORY }] : [];
  });
  return [...single, ...streamLeftovers(nodes, namesIn)];
}

/**
 * The codes with which the operator's actions for WAL streaming fail before the upgrade: the single node does not
 * answer them, and the other nodes have no data.
 */
const REFUSALS_BEFORE: ReadonlyMap<string, readonly string[]> = new Map([
  ["promote", ["unreachable", "no-data"]],
  ["promote-anyway", ["unreachable", "no-data"]],
  ["failover", ["too-few-nodes"]],
  ["resync", ["no-answer", "no-primary"]],
]);

/** A single node that an operator turns into a cluster with WAL streaming, with its data. */
export const singleToWalStream: Topology = {
  ...walStreamSemi,
  settings: withoutMemberSettings(walStreamSemi.settings),
  id: "upgrade:single",
  summary: "a single node, until an operator adds replicas that follow it by WAL streaming",
  // Before the upgrade there are no replicas, so reads that target a replica are refused.
  promises: walStreamSemi.promises.filter(({ property }) => property !== "serves-when-calm"),
  // Before there are replicas, a lost disk takes all data with it.
  faultModel: tolerates(...COMMON_AND_FOREIGN, "suspend"),
  protocol: UNREPLICATED,
  invariants: [...walStreamSemi.invariants, adoptionKeepsWrites],
  nameMessage: (message) => nameGrowthRequest(message) ?? walStreamSemi.nameMessage?.(message),
  isIdempotent: (request, _reply, port) => port === GROWTH_PORT || isIdempotentInStreaming(request),
  actions: [
    ...walStreamSemi.actions.map((action) => alsoRefused(action, ...(REFUSALS_BEFORE.get(action.name) ?? []))),
    {
      name: "start-replication",
      description: "turns the single node into a cluster with replicas; can be repeated until it is done",
      refusals: [],
      run: startReplication,
      effect: (_, config) => {
        // Each node needs to have had the data only once, not all at the same time. The operator asks the nodes one
        // after the other, and a node that had the data may be copying it again by the end.
        const lacking = new Set(nodeNames(config));
        return (nodes) => {
          for (const name of lacking)
            if (typeof (nodes.get(name)?.fields as UpgradeFields | undefined)?.digest === "string")
              lacking.delete(name);
          return lacking.size === 0;
        };
      },
    },
  ],
  startNode: (host, config) => new GrowingNode(host, config, { sync: "semi" }),
  survey,
  leftovers,
};
