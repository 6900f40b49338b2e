import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { OperationError } from "../clients/client-interface.ts";
import { RaftCaller } from "../raft/group/control-protocol.ts";
import { handOverShows } from "../raft/checks/step-effects.ts";
import { nodeNames } from "../replication/local-disks.ts";
import type { ClusterConfig, OperatorAction } from "../definition/topology.ts";
import { trace } from "./events.ts";
import { COORDINATOR, groupsOf } from "./layout.ts";
import { ShardMapStore } from "./coordinator/shard-map-store.ts";
import { drained, filled } from "./coordinator/replica-plan.ts";
import { FIRST_TOKEN, type Route } from "./route-table.ts";
import { ScopedHost } from "../serving/scoped-host.ts";
import { groupScope } from "./group-scope.ts";
import { shardedSettingsOf, type ModeSettings, type ShardedSettings } from "./settings.ts";
import { type MapRequest, type Procedure, requested, type ShardMap, tableOf } from "./coordinator/shard-map.ts";
import {
  nodeHasJoined,
  nodeIsEmpty,
  rangeHasMoved,
  rangeIsSplit,
  rangesAreMerged,
  replicaHasLeft,
} from "./checks/step-effects.ts";

/** The steps that an operator can take. */
export type ShardStep =
  | "split-shard"
  | "merge-shards"
  | "move-shard"
  | "move-replica"
  | "add-node"
  | "drain-node"
  | "transfer-leader";

/** How long an operator waits for a step to finish. */
const TIMEOUT: Duration = 10 * SECOND;
const RETRY: Duration = 100 * MILLISECOND;
/** How long an operator waits for a group whose leader is changing. The balancer may move a leader at any time. */
const LEADER_TIMEOUT: Duration = SECOND;
const CHANGING_LEADER: ReadonlySet<string | undefined> = new Set(["no-leader", "not-leader", "under-way"]);

/**
 * An operator of a sharded cluster. Steps that name a node act on a range owned by one of the groups that this node
 * leads.
 */
class Operator {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly settings: ShardedSettings;
  private readonly mapStore: ShardMapStore;

  constructor(host: Host, config: ClusterConfig, mode: ModeSettings) {
    this.host = host;
    this.config = config;
    this.settings = shardedSettingsOf(config, mode);
    this.mapStore = new ShardMapStore(host, config, this.settings);
  }

  /** Splits one of the ranges that have two keys or more. */
  async split(node: string): Promise<void> {
    const ranges = [...(await this.rangesOf(node))];
    while (ranges.length > 0) {
      const range = this.pick(ranges);
      ranges.splice(ranges.indexOf(range), 1);
      const { from, to, group } = range;
      const { reply } = await this.mapStore.ask(group, { middle: { from, to } });
      if (!reply.ok) throw new OperationError("failed", reply.code, reply.message, node);
      if (typeof reply.value === "string") return this.change({ change: "split", at: reply.value });
    }
    throw new OperationError("failed", "too-small", "no range has more than one key: there is nothing to split", node);
  }

  /** Merges one of the ranges that have another one before them. */
  async merge(node: string): Promise<void> {
    const ranges = (await this.rangesOf(node)).filter(({ from }) => from !== FIRST_TOKEN);
    if (ranges.length === 0) throw new OperationError("failed", "no-neighbour", "there is no range before it", node);
    await this.change({ change: "merge", at: this.pick(ranges).from });
  }

  /** Moves a range to another group. */
  async move(node: string): Promise<void> {
    const { from: at, group } = this.pick(await this.rangesOf(node));
    const others = this.shards().filter((each) => each !== group);
    if (others.length === 0) throw new OperationError("failed", "no-other-group", "there is no other group", node);
    await this.change({ change: "move", at, target: this.pick(others) });
  }

  /** Replaces a node's replica of one group by a replica on another node. */
  async relocate(from: string): Promise<void> {
    const groups = groupsOf(this.settings);
    const hosts = await Promise.all(groups.map((group) => this.findHosts(group)));
    const own = groups.filter((_, index) => hosts[index]?.includes(from) === true);
    if (own.length === 0)
      throw new OperationError("failed", "no-member", `${from} has no replica that anybody knows of`);
    const group = this.pick(own);
    const others = nodeNames(this.config).filter((node) => hosts[groups.indexOf(group)]?.includes(node) === false);
    if (others.length === 0)
      throw new OperationError("failed", "no-other-node", `every node has group ${group} already`);
    await this.change({ change: "relocate", group, from, to: this.pick(others) });
  }

  /** Gives a node its share of all replicas. */
  async add(node: string): Promise<void> {
    await this.rearrange(node, filled);
  }

  /** Moves all replicas of a node to other nodes, so that it can be switched off. */
  async drain(node: string): Promise<void> {
    await this.rearrange(node, drained);
  }

  /** Moves replicas one after the other, so that no two groups are short of a copy at once. */
  private async rearrange(node: string, plan: typeof drained): Promise<void> {
    const hosts = new Map<number, readonly string[]>();
    for (const group of groupsOf(this.settings)) hosts.set(group, await this.membersOf(group));
    const answering = await new RaftCaller(this.host, this.config).statusByNode(nodeNames(this.config));
    const planned = plan(hosts, [...new Set([...answering.keys(), node])], node);
    if ("code" in planned) throw new OperationError("failed", planned.code, planned.message, node);
    for (const relocation of planned) await this.change({ change: "relocate", ...relocation });
  }

  /** The hosts of a group's members. Waits for a leader if there is none. */
  private async membersOf(group: number): Promise<readonly string[]> {
    const hosts = await this.findHosts(group, TIMEOUT);
    if (hosts === undefined) throw new OperationError("failed", "no-leader", `group ${group} has no leader`);
    return hosts;
  }

  /** @returns undefined if the group has no leader in time */
  private findHosts(group: number, timeout = LEADER_TIMEOUT): Promise<readonly string[] | undefined> {
    return this.retry(
      () => this.mapStore.membersOf(group).hosts(),
      (hosts) => hosts === undefined,
      timeout,
    );
  }

  /** Repeats an attempt while it fails and there is time. @returns the last result */
  private async retry<T>(attempt: () => Promise<T>, fails: (result: T) => boolean, timeout: Duration): Promise<T> {
    const { clock } = this.host;
    const until = clock.monotonic() + timeout;
    for (;;) {
      const result = await attempt();
      if (!fails(result) || clock.monotonic() > until) return result;
      await clock.sleep(RETRY);
    }
  }

  /** Asks the leader of a group to hand over to a node. */
  async transfer(to: string): Promise<void> {
    const group = this.pick(groupsOf(this.settings));
    const problem = await this.retry(
      () => this.mapStore.membersOf(group).handOver(to),
      (code) => CHANGING_LEADER.has(code),
      LEADER_TIMEOUT,
    );
    if (problem === undefined) return;
    throw new OperationError(
      "failed",
      problem,
      `the leader of group ${group} did not start the hand-over to ${to}`,
      to,
    );
  }

  /** Requests a change of the map, and waits until it is done. */
  private async change(request: MapRequest): Promise<void> {
    const { host, mapStore } = this;
    const since = host.clock.monotonic();
    let begun: number | undefined;
    /** Whether the request may have been recorded although its answer was lost. */
    let maybeApplied = false;
    for (;;) {
      const read = await mapStore.read();
      if (read !== undefined && begun === undefined) {
        const next = requested(read.map, request, this.shards());
        if (!("code" in next)) {
          const replaced = await mapStore.replace(read, next);
          maybeApplied ||= replaced === undefined;
          if (replaced === true) {
            begun = next.lastProcedure;
            trace(host, { kind: "shard-change-requested", procedure: begun, what: next.procedures.at(-1)?.kind });
          }
          // If a concurrent change of the map made the replacement fail, retry at once.
          else if ((await mapStore.read())?.map.generation !== read.map.generation) continue;
        } else if (next.code !== "group-busy" && !(maybeApplied && isStillMoving(read.map, request))) {
          if (maybeApplied && (await this.isThere(read.map, request))) return;
          throw new OperationError(maybeApplied ? "unknown" : "failed", next.code, next.message);
        }
      } else if (
        read !== undefined &&
        begun !== undefined &&
        !read.map.procedures.some((each) => each.id === begun || completes(each, request))
      ) {
        const { calledOff = [] } = read.map;
        // The routes do not show whether a move succeeded, because somebody else may have moved the range again since.
        const isDone = request.change === "move" ? !calledOff.includes(begun) : await this.isThere(read.map, request);
        if (isDone) return;
        throw new OperationError("failed", "called-off", "the groups could not do it in time; try again");
      }
      if (host.clock.monotonic() - since > TIMEOUT) {
        const isOpen = begun !== undefined || maybeApplied;
        const code = isOpen ? "under-way" : "no-coordinator";
        throw new OperationError(isOpen ? "unknown" : "failed", code, "it is not done in time");
      }
      await host.clock.sleep(RETRY);
    }
  }

  /** The ranges owned by the groups that a node leads. @throws OperationError if there are none */
  private async rangesOf(node: string): Promise<readonly Route[]> {
    const groups = this.shards();
    const statuses = await Promise.all(groups.map((group) => this.callerOf(group).status(node)));
    const read = await this.mapStore.read();
    if (read === undefined) throw new OperationError("failed", "no-coordinator", "the coordinator does not answer");
    const led = groups.filter((_, index) => statuses[index]?.leads === true);
    const routes = tableOf(read.map).routes.filter(({ group }) => led.includes(group));
    if (routes.length === 0)
      throw new OperationError("failed", "leads-nothing", `${node} leads no group that owns data`);
    return routes;
  }

  /** Whether the requested change has taken effect. */
  private async isThere(map: ShardMap, request: MapRequest): Promise<boolean> {
    if (request.change === "relocate") {
      const hosts = await this.findHosts(request.group);
      // Another operator may have moved another replica to the same node.
      return hosts?.includes(request.to) === true && !hosts.includes(request.from);
    }
    const route = tableOf(map).at(request.at);
    switch (request.change) {
      case "split":
        return route.from === request.at;
      case "merge":
        return route.from !== request.at;
      case "move":
        return route.group === request.target;
    }
  }

  private shards(): number[] {
    return groupsOf(this.settings).filter((group) => group !== COORDINATOR);
  }

  private callerOf(group: number): RaftCaller {
    return new RaftCaller(new ScopedHost(this.host, groupScope(group)), this.config);
  }

  private pick<T>(items: readonly T[]): T {
    return this.host.random("choices").pick(items);
  }
}

/** Whether a procedure is the second part of a requested merge: ranges of two groups first move to the same group. */
function completes(procedure: Procedure, request: MapRequest): boolean {
  return request.change === "merge" && procedure.kind === "merge" && procedure.at === request.at;
}

/** Whether a move to the requested group is under way. The routes show a move before that group serves the range. */
function isStillMoving({ procedures }: ShardMap, request: MapRequest): boolean {
  return request.change === "move" && procedures.some((each) => each.kind === "move" && each.target === request.target);
}

/** The actions that an operator can take on a sharded cluster. */
export function shardedActions(mode: ModeSettings): readonly OperatorAction[] {
  const step = (
    name: ShardStep,
    description: string,
    refusals: readonly string[],
    carryOut: (operator: Operator, subject: string) => Promise<void>,
    shown: Pick<OperatorAction, "effect" | "members" | "completedBy"> = {},
  ): OperatorAction => ({
    name,
    description,
    refusals,
    run: (host, config, subject) => carryOut(new Operator(host, config, mode), subject),
    ...shown,
  });
  return [
    step(
      "split-shard",
      "makes two ranges of one that a node leads",
      ["too-small", "leads-nothing"],
      (operator, node) => operator.split(node),
      { effect: rangeIsSplit },
    ),
    step(
      "merge-shards",
      "joins a range that a node leads with the one before it",
      ["no-neighbour", "leads-nothing"],
      (operator, node) => operator.merge(node),
      { effect: rangesAreMerged },
    ),
    step(
      "move-shard",
      "gives a range that a node leads to another group",
      ["no-other-group", "leads-nothing"],
      (operator, node) => operator.move(node),
      { effect: rangeHasMoved },
    ),
    step(
      "move-replica",
      "puts another node in the place of one that has a replica of a group",
      ["no-member", "no-other-node"],
      (operator, node) => operator.relocate(node),
      { members: "is-replaced", effect: replicaHasLeft },
    ),
    step(
      "add-node",
      "gives a node its share of all replicas",
      ["has-its-share"],
      (operator, node) => operator.add(node),
      {
        members: "replaces",
        effect: nodeHasJoined,
      },
    ),
    step(
      "drain-node",
      "moves all replicas of a node to other nodes",
      ["no-member", "too-few-nodes"],
      (operator, node) => operator.drain(node),
      {
        members: "is-replaced",
        effect: nodeIsEmpty,
      },
    ),
    step(
      "transfer-leader",
      "lets the leader of a group hand over to a node",
      ["leads-already", "no-voter"],
      (operator, node) => operator.transfer(node),
      { completedBy: handOverShows },
    ),
  ];
}
