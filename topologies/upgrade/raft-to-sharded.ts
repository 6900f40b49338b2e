import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { OperationError, type Answer, type ClusterClient, type ReadTarget } from "../clients/client-interface.ts";
import { isIdempotentInUpgrade } from "../serving/idempotent-requests.ts";
import { withoutMemberSettings } from "../definition/members.ts";
import { COMMON_AND_FOREIGN, tolerates } from "../definition/fault-model.ts";
import { protocolOf } from "../definition/protocol.ts";
import type { ClientOperation } from "../operations/operation.ts";
import { RaftClient } from "../raft/raft-client.ts";
import { raftReadIndex } from "../raft/raft.ts";
import { ScopedHost } from "../serving/scoped-host.ts";
import type { ShardedNodeState } from "../sharded/inspection.ts";
import { shardedLeftovers } from "../sharded/checks/leftovers.ts";
import { nameShardedMessage } from "../sharded/message-names.ts";
import { shardedSettingsOf } from "../sharded/settings.ts";
import { shardedReadIndex } from "../sharded/sharded.ts";
import type {
  ClusterConfig,
  NodeState,
  OnCall,
  OperatorAction,
  ReplicaReport,
  Topology,
} from "../definition/topology.ts";
import { alsoRefused } from "./also-refused.ts";
import { shardingInvariants } from "./checks/sharding-invariants.ts";
import { MOVED } from "./closing-group.ts";
import { trace, type UpgradeFields } from "./events.ts";
import { Sharding } from "./sharding.ts";
import { GROUP_NUMBER, RAFT_MODE, SHARDED_MODE, SHARDS, ShardingNode } from "./sharding-node.ts";

/** How often the operator's monitoring looks at the cluster. */
const WATCH: Duration = 100 * MILLISECOND;

/** A client of the Raft group. Asking another node does not help once the shards have the data. */
class FormerClient extends RaftClient {
  protected override isFinal(code: string): boolean {
    return code === MOVED || super.isFinal(code);
  }
}

/** Asks the Raft group until it says that the shards have the data, and then the shards. */
class ShardingClient implements ClusterClient {
  private readonly former: ClusterClient;
  private readonly shards: ClusterClient;
  private moved = false;

  constructor(host: Host, config: ClusterConfig, timeout: Duration | undefined) {
    this.former = new FormerClient(host, config, RAFT_MODE, timeout);
    this.shards = shardedReadIndex.connect(new ScopedHost(host, SHARDS), config, timeout);
  }

  async execute(operation: ClientOperation, target: ReadTarget): Promise<Answer> {
    if (!this.moved) {
      try {
        return await this.former.execute(operation, target);
      } catch (error) {
        if (!(error instanceof OperationError) || error.code !== MOVED) throw error;
        this.moved = true;
      }
    }
    return this.shards.execute(operation, target);
  }
}

/** Continues an upgrade that was left unfinished for as long as the operator takes to react. */
async function onCall(host: Host, config: ClusterConfig, { reaction }: OnCall): Promise<void> {
  const sharding = new Sharding(host, config);
  for (let alarm: number | undefined; ;) {
    await host.clock.sleep(WATCH);
    const stages = await sharding.stages();
    const now = host.clock.monotonic();
    if (stages.includes("moved") || !stages.includes("closed")) alarm = undefined;
    else if (now - (alarm ??= now) >= reaction) {
      try {
        await sharding.run();
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        trace(host, { kind: "operator-step", step: "waits", subject: "", code: error.code, reason: error.message });
      }
      alarm = undefined;
    }
  }
}

/** Returns the states of the nodes without the former Raft group. */
function shardsIn(nodes: ReadonlyMap<string, NodeState>): ReadonlyMap<string, NodeState> {
  return new Map(
    [...nodes].map(([host, state]) => {
      const groups = new Map((state as ShardedNodeState).groups);
      groups.delete(GROUP_NUMBER);
      return [host, { ...state, groups }];
    }),
  );
}

/** An action on the shards, which is refused until they have the data. */
function later(action: OperatorAction): OperatorAction {
  const { effect } = action;
  return {
    ...alsoRefused(action, "not-sharded"),
    ...(effect === undefined
      ? {}
      : {
          effect: (subject, config) => {
            const shows = effect(subject, config);
            return (nodes) => shows(shardsIn(nodes));
          },
        }),
    async run(host, config, subject) {
      if (!(await new Sharding(host, config).stages()).includes("moved")) {
        throw new OperationError("failed", "not-sharded", "the shards have no data yet; run upgrade-to-shards first");
      }
      await action.run(new ScopedHost(host, SHARDS), config, subject);
    },
  };
}

/** Reports the content of every node, in the group or in the shards. */
async function survey(host: Host, config: ClusterConfig): Promise<readonly ReplicaReport[]> {
  const isMoved = (await new Sharding(host, config).stages()).includes("moved");
  const reports = isMoved
    ? await shardedReadIndex.survey?.(new ScopedHost(host, SHARDS), config)
    : await raftReadIndex.survey?.(host, config);
  return reports ?? [];
}

/** A Raft group that an operator turns into a sharded cluster, with its data. */
export const raftToSharded: Topology = {
  id: "upgrade:raft",
  summary: "a single Raft group, until an operator divides its data among many",
  promises: shardedReadIndex.promises,
  // A node that loses its disk gets a new identity in each of its two programs, at different times.
  faultModel: tolerates(...COMMON_AND_FOREIGN, "suspend"),
  settings: withoutMemberSettings(shardedReadIndex.settings),
  protocol: (config) => protocolOf(raftReadIndex, config),
  opensEngine: true,
  roles: shardedReadIndex.roles,
  tracesChanges: true,
  nameMessage: nameShardedMessage,
  isIdempotent: isIdempotentInUpgrade,
  invariants: [...shardedReadIndex.invariants, ...shardingInvariants],
  actions: [
    {
      name: "upgrade-to-shards",
      description: "divides the data of the Raft group among shards; can be repeated until it is done",
      refusals: [],
      run: (host, config) => new Sharding(host, config).run(),
      effect: () => (nodes) => [...nodes.values()].some(({ fields }) => (fields as UpgradeFields).stage === "moved"),
    },
    ...shardedReadIndex.actions.map(later),
  ],
  place: (config) => shardedReadIndex.place(config),
  cores: (config, nodes, damaged) => shardedReadIndex.cores(config, nodes, damaged),
  startNode: (host, config) => new ShardingNode(host, config),
  connect: (host, config, timeout) => new ShardingClient(host, config, timeout),
  onCall,
  survey,
  leftovers: (config, nodes, namesIn) =>
    shardedLeftovers(config, shardedSettingsOf(config, SHARDED_MODE), shardsIn(nodes), namesIn, `/${SHARDS.directory}`),
};
