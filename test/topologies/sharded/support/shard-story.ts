import { SECOND } from "../../../../host/time.ts";
import type { ClientOperation } from "../../../../topologies/operations/operation.ts";
import type { ClusterSettings, Topology } from "../../../../topologies/definition/topology.ts";
import type { ShardedNodeState } from "../../../../topologies/sharded/inspection.ts";
import { GroupCaller } from "../../../../topologies/sharded/client/group-caller.ts";
import { COORDINATOR, groupsOf } from "../../../../topologies/sharded/layout.ts";
import { ShardMapStore } from "../../../../topologies/sharded/coordinator/shard-map-store.ts";
import { shardedSettingsOf } from "../../../../topologies/sharded/settings.ts";
import { type MapRequest, requested } from "../../../../topologies/sharded/coordinator/shard-map.ts";
import type { ShardReply, ShardRequest } from "../../../../topologies/sharded/shard-protocol.ts";
import { Story } from "../../wal-stream/support/story.ts";

/** Three groups. Group 1 owns the keys before "h", group 2 those before "p", and group 3 all others. */
export const THREE_RANGES: ClusterSettings = { placement: "ranges", boundaries: "h p", shards: 3 };

/** A story of a sharded cluster. Requests to groups can be sent one by one, to stop where a vanished client would leave them. */
export class ShardStory extends Story {
  private caller: GroupCaller | undefined;
  private mapStore_: ShardMapStore | undefined;

  constructor(topology: Topology, settings: ClusterSettings = THREE_RANGES, seed = "1", replicas = 2) {
    super(topology, { settings, seed, replicas, sentences: {} });
  }

  /** Sends one request to a group. */
  async ask(group: number, ask: ShardRequest["ask"]): Promise<ShardReply> {
    this.caller ??= new GroupCaller(
      this.host,
      () => [...this.cluster.machines.keys()],
      (group) => this.mapStore.membersOf(group),
    );
    return (await this.caller.ask(group, ask, this.host.clock.monotonic() + 5 * SECOND)).reply;
  }

  get mapStore(): ShardMapStore {
    const { host, cluster } = this;
    return (this.mapStore_ ??= new ShardMapStore(
      host,
      cluster.config,
      shardedSettingsOf(cluster.config, { reads: "read-index" }),
    ));
  }

  /**
   * Makes a change at a chosen place, while operators choose theirs at random. Waits for the end of the change.
   *
   * @returns "done", or why it makes no sense
   */
  async change(request: MapRequest): Promise<string> {
    const { mapStore, cluster } = this;
    const groups = groupsOf(shardedSettingsOf(cluster.config, { reads: "read-index" }));
    for (let begun = false; ; await this.sleep(5)) {
      const read = await mapStore.read();
      if (read === undefined || read.map.procedures.length > 0) continue;
      if (begun) return "done";
      const next = requested(
        read.map,
        request,
        groups.filter((group) => group !== COORDINATOR),
      );
      if ("code" in next) return next.code;
      begun = await mapStore.replace(read, next);
    }
  }

  /** The node that leads a group; "" if there is none. */
  leaderOf(group: number): string {
    const states = [...this.cluster.inspect()];
    return states.find(([, state]) => (state as ShardedNodeState).groups.get(group)?.role === "leader")?.[0] ?? "";
  }

  /** The group that owns a token, according to the newest route that any node knows. */
  ownerOf(token: string): number | undefined {
    const states = [...this.cluster.inspect().values()];
    const tables = states.flatMap((state) =>
      [...(state as ShardedNodeState).ownerships.values()].map(({ table }) => table),
    );
    const [first, ...others] = tables;
    return others.reduce((joined, { routes }) => joined?.joined(routes), first)?.at(token).group;
  }

  /** Carries out an operation like any client. @returns the answer as text */
  async do(operation: ClientOperation): Promise<string> {
    return (await this.execute(operation.op, operation)).replace(/ at .*/, "");
  }
}
