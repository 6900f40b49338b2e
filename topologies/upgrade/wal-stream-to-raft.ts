import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { OperationError, type SyncMode } from "../clients/client-interface.ts";
import { isIdempotentInUpgrade } from "../serving/idempotent-requests.ts";
import { limitedRight } from "../checks/limited-right.ts";
import { withoutMemberSettings } from "../definition/members.ts";
import { withLeases } from "../definition/fault-model.ts";
import { protocolOf } from "../definition/protocol.ts";
import { LAST_EPOCH, positionOf } from "../operations/position.ts";
import { RaftCaller } from "../raft/group/control-protocol.ts";
import { raftInvariants } from "../raft/checks/invariants.ts";
import { raftLeftovers } from "../raft/checks/leftovers.ts";
import { nameRaftMessage } from "../raft/message-names.ts";
import { raftReadIndex } from "../raft/raft.ts";
import { toleratesLostDisks, nodeNames, type SurveyAnswer, surveyed } from "../replication/local-disks.ts";
import { holding } from "../definition/roles.ts";
import type {
  ClusterConfig,
  NamesIn,
  NodeState,
  OnCall,
  OperatorAction,
  ReplicaReport,
  Topology,
} from "../definition/topology.ts";
import { StreamCaller } from "../wal-stream/control-protocol.ts";
import { streamLeftovers } from "../wal-stream/checks/leftovers.ts";
import type { Failover } from "../wal-stream/failover.ts";
import { DATA as STREAM } from "../wal-stream/local-copy.ts";
import { nameStreamMessage } from "../wal-stream/message-names.ts";
import { isStarting } from "../wal-stream/on-call.ts";
import { walStreamAsync, walStreamSemi } from "../wal-stream/wal-stream.ts";
import { alsoRefused } from "./also-refused.ts";
import { bootstrapInvariants } from "./checks/bootstrap-invariants.ts";
import type { UpgradeStatus } from "./control-protocol.ts";
import { trace, type UpgradeFields } from "./events.ts";
import { UpgradableNode } from "./node.ts";
import { defaultUpgradeParts, type UpgradeParts } from "./parts.ts";
import { Upgrade } from "./upgrade.ts";

/** Long enough to read all data of a node. */
const SURVEY_TIMEOUT = 5 * SECOND;

/** One disk may be lost permanently. WAL streaming tolerates that, and so does Raft with at least three nodes. */
const FAULT_MODEL = withLeases(toleratesLostDisks(1), false);

/** How often the operator's monitoring checks the cluster. */
const WATCH: Duration = 100 * MILLISECOND;

/** Once a node runs Raft, no primary of WAL streaming accepts changes. */
const oneProtocolTakesChanges = limitedRight({
  name: "one-protocol-takes-changes",
  exclusive: "at-a-time",
  held({ ready, role, fields }) {
    if ((fields as UpgradeFields).protocol === "raft") return [{ holder: "raft" }];
    return ready && role === "primary" && (fields as UpgradeFields).frozen === false
      ? [{ holder: "wal-stream" }]
      : undefined;
  },
  describeOverlap(one, other) {
    const [primary, raft] = one.holding.holder === "raft" ? [other, one] : [one, other];
    return { kind: "invariant-two-protocols", host: primary.host, other: raft.host };
  },
});

/** How the steps of WAL streaming fail once all nodes run Raft, because nobody answers them any more. */
const REFUSALS_BY_RAFT: ReadonlyMap<string, readonly string[]> = new Map([
  ["promote", ["unreachable"]],
  ["promote-anyway", ["unreachable"]],
  ["failover", ["too-few-nodes"]],
  ["resync", ["no-answer"]],
]);

/** The definition of a mode. */
interface Mode {
  readonly id: string;
  readonly summary: string;
  readonly sync: SyncMode;
  /** The WAL streaming mode in which the cluster starts. Its promises hold throughout. */
  readonly begins: Topology;
  readonly parts?: UpgradeParts;
}

/** Creates a topology that starts with WAL streaming until an operator switches it to Raft. */
export function walStreamToRaft({ id, summary, sync, begins, parts = defaultUpgradeParts }: Mode): Topology {
  const modes = { stream: { sync }, raft: { reads: "read-index" } } as const;
  const operatorTool = (host: Host, config: ClusterConfig): Upgrade => new Upgrade(host, config, sync);
  const upgrade: OperatorAction = {
    name: "upgrade-to-raft",
    description: "moves the cluster from WAL streaming to Raft with its data; can be repeated until it is done",
    refusals: [],
    run: (host, config) => operatorTool(host, config).run(),
    effect: (_, config) => (nodes) =>
      nodeNames(config).every((name) => (nodes.get(name)?.fields as UpgradeFields | undefined)?.protocol === "raft"),
  };
  return {
    id,
    summary,
    promises: begins.promises,
    ordersAllWrites: true,
    faultModel: FAULT_MODEL,
    settings: withoutMemberSettings({ ...raftReadIndex.settings, ...begins.settings }),
    protocol: (config) => protocolOf(begins, config),
    opensEngine: true,
    roles: [
      { role: "primary", holders: leading, whenVacant: "nobody" },
      { role: "leader", holders: (nodes) => holding(nodes, "leader"), whenVacant: "primary" },
      { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "nobody" },
      { role: "disk", holders: () => [], whenVacant: "primary" },
    ],
    // Each invariant uses fields that the nodes of one protocol report, or those of both.
    tracesChanges: true,
    nameMessage: (message) => nameStreamMessage(message) ?? nameRaftMessage(message),
    isIdempotent: isIdempotentInUpgrade,
    invariants: [...begins.invariants, ...raftInvariants, oneProtocolTakesChanges, ...bootstrapInvariants],
    actions: [
      ...begins.actions.map((action) => alsoRefused(action, ...(REFUSALS_BY_RAFT.get(action.name) ?? []))),
      upgrade,
      ...raftReadIndex.actions
        .filter(({ name }) => name === "transfer-leader")
        // Before the upgrade, Raft's actions are refused, because there is no Raft leader yet.
        .map((action) => alsoRefused(action, "no-leader")),
    ],
    place: (config) => begins.place(config),
    cores: (config, nodes, damaged) => begins.cores(config, nodes, damaged),
    startNode: (host, config) => new UpgradableNode(host, config, modes, parts),
    connect: (host, config, timeout) => begins.connect(host, config, timeout),
    onCall: (host, config, how) =>
      onCall(host, operatorTool(host, config), new parts.walStream.Failover(host, config, sync), how),
    survey,
    leftovers: (_config, nodes, namesIn) => [...streamLeftovers(nodes, namesIn), ...leftovers(nodes, namesIn)],
  };
}

/** Returns the hosts that accept changes, under the role name of either protocol. */
function leading(nodes: ReadonlyMap<string, NodeState>): string[] {
  return [...holding(nodes, "primary"), ...holding(nodes, "leader")].sort();
}

/** Once a node runs Raft, it needs the data of WAL streaming no more. */
function leftovers(nodes: ReadonlyMap<string, NodeState>, namesIn: NamesIn): readonly TraceEvent[] {
  const converted = new Map([...nodes].filter(([, { fields }]) => (fields as UpgradeFields).protocol === "raft"));
  const streamed = [...converted.keys()].flatMap((host) =>
    namesIn(host, STREAM.path).map((name) => ({ kind: "leftover-copy", host, path: `${STREAM.path}/${name}` })),
  );
  return [...streamed, ...raftLeftovers(converted, namesIn)];
}

/** Reports the content of every node, whichever protocol it runs. */
function survey(host: Host, config: ClusterConfig): Promise<readonly ReplicaReport[]> {
  const [raft, stream] = [new RaftCaller(host, config), new StreamCaller(host, config)];
  return surveyed(nodeNames(config), async (node): Promise<SurveyAnswer | undefined> => {
    const answer = await raft.survey(node, SURVEY_TIMEOUT);
    if (answer === undefined) return stream.survey(node, SURVEY_TIMEOUT);
    return answer.busy ? answer : { ...answer, position: positionOf(LAST_EPOCH, answer.position) };
  });
}

export const asyncToRaft = walStreamToRaft({
  id: "upgrade:async",
  summary: "WAL streaming that waits for no replica, until an operator moves it to Raft",
  sync: "async",
  begins: walStreamAsync,
});

export const semiToRaft = walStreamToRaft({
  id: "upgrade:semi",
  summary: "WAL streaming that waits for one replica, until an operator moves it to Raft",
  sync: "semi",
  begins: walStreamSemi,
});

/**
 * Monitors a cluster. If an upgrade is unfinished for as long as the operator takes to react, continues it. If no
 * primary has served for that long, starts a failover. Raft needs no operator.
 */
async function onCall(host: Host, upgrade: Upgrade, failover: Failover, { reaction }: OnCall): Promise<void> {
  let alarm: MonotonicTime | undefined;
  let promoted: MonotonicTime | undefined;
  for (;;) {
    await host.clock.sleep(WATCH);
    const seen = await upgrade.poll();
    const now = host.clock.monotonic();
    const task = taskOf(seen);
    if (task === undefined) {
      alarm = undefined;
      continue;
    }
    alarm ??= now;
    if (now - alarm < reaction) continue;
    if (task === "failover" && isStarting(promoted, now, await failover.poll())) continue;
    try {
      if (task === "upgrade") await upgrade.run();
      else {
        const subject = await failover.run();
        promoted = host.clock.monotonic();
        trace(host, { kind: "operator-step", step: "failed-over", subject });
      }
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      trace(host, { kind: "operator-step", step: "waits", subject: "", code: error.code, reason: error.message });
    }
    // Wait before the next attempt: a step takes a moment to become visible, and one that was refused may be possible
    // later.
    alarm = host.clock.monotonic();
  }
}

/** Returns the task that the reports call for, if any. */
function taskOf(seen: readonly UpgradeStatus[]): "upgrade" | "failover" | undefined {
  const isBegun = seen.some(({ frozen, protocol }) => frozen || protocol === "raft");
  if (isBegun) return seen.some(({ protocol }) => protocol !== "raft") ? "upgrade" : undefined;
  return seen.some(({ leads }) => leads) ? undefined : "failover";
}
