import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import { nodeNames } from "../../replication/local-disks.ts";
import { timeoutFor } from "../../definition/cluster-settings.ts";
import type { ClusterConfig } from "../../definition/topology.ts";
import type { Origin } from "../command.ts";
import { ClientSession } from "../client/client-session.ts";
import { type GroupAnswer, GroupCaller } from "../client/group-caller.ts";
import { GroupMembers } from "../group-members.ts";
import { COORDINATOR, likelyHosts, MAP_KEY } from "../layout.ts";
import type { NodeReports, ReportRequest } from "../node-report.ts";
import { initialRoutes } from "../placement.ts";
import type { ShardedSettings } from "../settings.ts";
import type { LeaderMove } from "./leader-plan.ts";
import { initialMap, type ShardMap } from "./shard-map.ts";
import type { ShardRequest } from "../shard-protocol.ts";

/** The epochs sent with each command: the coordinator's group always owns all of its keys. */
const EPOCHS = [1];
/** How long to wait for a group in one step. */
const TIMEOUT: Duration = 2 * SECOND;
const REPORT_TIMEOUT: Duration = 500 * MILLISECOND;
const REPORT_ROUND_TRIPS = 5;

/** A map with the text that was read, which is needed to replace it. */
export interface ReadMap {
  readonly map: ShardMap;
  readonly text: string | null;
}

/**
 * Reads and replaces the shard map, a single register in a Raft group of its own. Replacing is a compare-and-set
 * against the text that was read, so that an outdated coordinator fails at its next change.
 */
export class ShardMapStore {
  readonly config: ClusterConfig;
  /** How long to wait for the report of a node. A transfer of leadership fits into this time too. */
  readonly reportTimeout: Duration;
  private readonly host: Host;
  private readonly caller: GroupCaller;
  private readonly initial: ShardMap;
  private session: ClientSession | undefined;
  /** The map that was read last: it is read much more often than it changes. */
  private last: ReadMap | undefined;

  constructor(host: Host, config: ClusterConfig, settings: ShardedSettings) {
    this.host = host;
    this.config = config;
    this.reportTimeout = timeoutFor(config, REPORT_TIMEOUT, REPORT_ROUND_TRIPS);
    this.caller = new GroupCaller(
      host,
      (group) => likelyHosts(config, settings, group),
      (group) => this.membersOf(group),
    );
    this.initial = initialMap(initialRoutes(settings));
  }

  /** @returns undefined if the coordinator's group does not answer */
  async read(): Promise<ReadMap | undefined> {
    const { reply } = await this.ask(COORDINATOR, { read: { op: "read", key: MAP_KEY }, epochs: EPOCHS });
    if (!reply.ok) return undefined;
    const text = reply.value as string | null;
    if (this.last?.text !== text) {
      this.last = { map: text === null ? this.initial : (JSON.parse(text) as ShardMap), text };
    }
    return this.last;
  }

  /** @returns whether the map was replaced; undefined if that is unknown */
  async replace({ text }: ReadMap, next: ShardMap): Promise<boolean | undefined> {
    const origin = await this.begin();
    if (origin === undefined) return false;
    const operation = { op: "cas", key: MAP_KEY, from: text, to: JSON.stringify(next) } as const;
    const { reply } = await this.ask(COORDINATOR, { do: "change", operation, origin, epochs: EPOCHS, foreign: [] });
    this.session?.end(origin);
    if (!reply.ok && reply.code === "session-expired") this.session = undefined;
    return reply.ok || (reply.code === "mismatch" ? false : undefined);
  }

  /** Sends a request to any group. */
  ask(group: number, ask: ShardRequest["ask"]): Promise<GroupAnswer> {
    return this.caller.ask(group, ask, this.host.clock.monotonic() + TIMEOUT);
  }

  /** Asks a node to open a replica of a group. */
  async joinGroup(group: number, node: string): Promise<void> {
    await this.caller.send(node, { group, relay: false, ask: { join: true } }, TIMEOUT);
  }

  /** Asks every node about its replicas, once. */
  async collectReports(report: ReportRequest["report"]): Promise<NodeReports> {
    const request = { group: COORDINATOR, relay: false, ask: { report } };
    const reports = nodeNames(this.config).map(async (node) => {
      const reply = await this.caller.send(node, request, this.reportTimeout);
      return reply.ok && reply.replicas !== undefined ? [[node, reply.replicas] as const] : [];
    });
    return new Map((await Promise.all(reports)).flat());
  }

  /** Asks a leader to hand over, once. The next reports show whether it has. */
  async moveLeader({ group, term, from, to }: LeaderMove): Promise<void> {
    await this.caller.send(from, { group, relay: false, ask: { successor: to, term } }, this.reportTimeout);
  }

  membersOf(group: number): GroupMembers {
    return new GroupMembers(this.host, this.config, group);
  }

  private async begin(): Promise<Origin | undefined> {
    if (this.session === undefined) {
      const { reply } = await this.ask(COORDINATOR, { do: "open", after: 0 });
      if (!reply.ok) return undefined;
      this.session = new ClientSession(reply.value as number);
    }
    return this.session.begin();
  }
}
