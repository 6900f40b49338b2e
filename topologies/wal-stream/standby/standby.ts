/**
 * A synchronous standby on two machines. With one replica, `semi` stops when either node is lost, because no primary
 * gets an acknowledgement. Here the operator on call lets the remaining node run alone until the other has caught up
 * again.
 */
import { withLeases } from "../../definition/fault-model.ts";
import { withoutMemberSettings } from "../../definition/members.ts";
import { protocolOf } from "../../definition/protocol.ts";
import { nodeNames, toleratesLostDisks } from "../../replication/local-disks.ts";
import type { ClusterConfig, NodeState, OperatorAction, Topology } from "../../definition/topology.ts";
import { rolesOf } from "../checks/invariants.ts";
import type { WalStreamFields } from "../events.ts";
import { Failover } from "../failover.ts";
import { onCall } from "../on-call.ts";
import { defaultWalStreamParts } from "../parts.ts";
import { walStream, walStreamSemi } from "../wal-stream.ts";
import { LoneFailover } from "./lone-failover.ts";
import { StandbyNode } from "./node.ts";

/** A failover by anybody but the operator on call. It needs both nodes, since either may have run alone. */
class PlannedFailover extends Failover {
  protected override needed(): number {
    return 2;
  }
}

/** The mode has two nodes, however many a plan asks for. */
function pairOf(config: ClusterConfig): ClusterConfig {
  return { ...config, replicas: 1 };
}

const NODES = nodeNames({ replicas: 1, engine: {} });

/** The operator actions of this mode. The other actions of WAL streaming could skip the only node with some changes. */
const STEPS: readonly string[] = ["promote", "resync"];

function onPair(action: OperatorAction): OperatorAction {
  const { effect } = action;
  return {
    ...action,
    ...(effect === undefined ? {} : { effect: (subject, config) => effect(subject, pairOf(config)) }),
    run: (host, config, subject) => action.run(host, pairOf(config), subject),
  };
}

/**
 * Returns the sets of hosts in which only a minority may lose their disks. One of the two disks may be lost, so the
 * operator on call pads the first set to three members. A node that may hold the only copy of a change forms a further
 * set by itself, which allows no loss: that would be a second failure before the first is repaired.
 */
function electorates(nodes: ReadonlyMap<string, NodeState>): string[][] {
  // Read the epoch from `roles`, which is live. The reported state of a node that has no role may be outdated.
  const latest = Math.max(...[...nodes.values()].map((state) => rolesOf(state)?.history.last ?? 0));
  const [primary, state] =
    [...nodes].find(([, { role, fields }]) => role === "primary" && (fields as WalStreamFields).epoch === latest) ?? [];
  const { standby }: WalStreamFields = state?.fields ?? {};
  const needed = primary === undefined ? NODES : standby === "synchronous" ? [] : [primary];
  return [[...NODES, "person on call"], ...needed.map((node) => [node])];
}

const design = walStream({
  id: "wal-stream:standby",
  summary: "a synchronous standby on two machines; an operator lets one run alone",
  settings: { sync: "semi" },
  promises: walStreamSemi.promises,
  faultModel: withLeases(toleratesLostDisks("minority"), false),
  parts: { ...defaultWalStreamParts, Failover: PlannedFailover },
});

export const walStreamStandby: Topology = {
  ...design,
  settings: withoutMemberSettings(design.settings),
  protocol: (config) => ({ ...protocolOf(design, pairOf(config)), runsAlone: true }),
  actions: design.actions.filter(({ name }) => STEPS.includes(name)).map(onPair),
  place: (config) => design.place(pairOf(config)),
  cores: () => [NODES],
  electorates,
  startNode: (host, config) => new StandbyNode(host, pairOf(config)),
  connect: (host, config, timeout) => design.connect(host, pairOf(config), timeout),
  onCall: (host, config, how) => onCall(host, new LoneFailover(host, pairOf(config)), how),
  survey: async (host, config) => (await design.survey?.(host, pairOf(config))) ?? [],
};
