import type { Host } from "../../host/host.ts";
import { RaftCaller } from "../raft/group/control-protocol.ts";
import { nodeNames } from "../replication/local-disks.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { ScopedHost } from "../serving/scoped-host.ts";
import { groupScope } from "./group-scope.ts";

/** Reads and changes the members of a group through its nodes. */
export class GroupMembers {
  private readonly caller: RaftCaller;
  private readonly nodes: readonly string[];

  constructor(host: Host, config: ClusterConfig, group: number) {
    this.caller = new RaftCaller(new ScopedHost(host, groupScope(group)), config);
    this.nodes = nodeNames(config);
  }

  /** The hosts of all members, according to the leader; undefined if there is no known leader. */
  async hosts(): Promise<readonly string[] | undefined> {
    return (await this.leader())?.[1].members;
  }

  /** The host of the leader; undefined if there is no known leader. */
  async leadingHost(): Promise<string | undefined> {
    return (await this.leader())?.[0];
  }

  /**
   * Adds a node to the group. Repeat the call until it succeeds.
   *
   * @param fence the group refuses the request unless this is its latest fence
   * @returns whether the node has its vote
   */
  async add(node: string, fence: number): Promise<boolean> {
    const [leader, status] = await Promise.all([this.leader(), this.caller.status(node)]);
    if (leader === undefined || status === undefined || status.member === "") return false;
    return (await this.caller.command(leader[0], { ask: "add", member: status.member, fence }))?.done === true;
  }

  /**
   * Removes a node from the group. Repeat the call until it has a result.
   *
   * @param fence see {@link add}
   * @param least how many nodes the group must keep
   * @returns "needed" if the node stays because the group would have fewer
   */
  async remove(node: string, fence: number, least: number): Promise<"gone" | "needed" | undefined> {
    const leader = await this.leader();
    if (leader === undefined) return undefined;
    const { code } = (await this.caller.command(leader[0], { ask: "remove", host: node, least, fence })) ?? {};
    return code === "no-member" ? "gone" : code === "would-shrink" ? "needed" : undefined;
  }

  /** Asks the leader to hand over to a node. @returns the reason if it refuses; undefined if it has begun */
  async handOver(to: string): Promise<string | undefined> {
    const leader = await this.leader();
    if (leader === undefined) return "no-leader";
    const answer = await this.caller.command(leader[0], { ask: "transfer", to });
    return answer?.done === true ? undefined : (answer?.code ?? "no-answer");
  }

  private leader(): ReturnType<RaftCaller["leader"]> {
    return this.caller.leader(this.nodes);
  }
}
