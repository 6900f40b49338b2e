import { Codec, CodecError } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { OperationError } from "../clients/client-interface.ts";
import { askNode } from "../replication/control-messages.ts";
import { nodeNames } from "../replication/local-disks.ts";
import { ScopedHost } from "../serving/scoped-host.ts";
import { COORDINATOR, groupsOf } from "../sharded/layout.ts";
import { ShardMapStore } from "../sharded/coordinator/shard-map-store.ts";
import { initialRoutes, placementOf } from "../sharded/placement.ts";
import { rowsPerPart, type StoredRow } from "../sharded/procedure-command.ts";
import { encodeRoutes, type Route } from "../sharded/route-table.ts";
import { shardedSettingsOf, type ShardedSettings } from "../sharded/settings.ts";
import type { ShardRequest } from "../sharded/shard-protocol.ts";
import { nameOfStored } from "../operations/stored-values.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { ClosingStage } from "./closing-group.ts";
import { trace } from "./events.ts";
import { SHARDED_MODE, SHARDS, STAGE_PORT, type StageReply, type StageRequest } from "./sharding-node.ts";

/** How long each step may take. After that, the operator can run the action again. */
const TIMEOUT: Duration = 10 * SECOND;
const ANSWER: Duration = SECOND;
const RETRY: Duration = 20 * MILLISECOND;
/** The procedure by which the groups get their first data. Those of the shard map have higher numbers. */
const PROCEDURE = 1;

/**
 * An operator's upgrade of a Raft group to a sharded cluster, with its data. Every step can be repeated by any
 * operator:
 *
 * 1. Close: the group refuses changes. Reads continue.
 * 2. Copy: each shard gets the rows of its keys, by the same steps as a range that moves.
 * 3. Record in the shard map that the groups have their data.
 * 4. Move: the group refuses everything, and clients turn to the shards.
 */
export class Sharding {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly settings: ShardedSettings;
  private readonly mapStore: ShardMapStore;
  private readonly codec = new Codec();

  constructor(host: Host, config: ClusterConfig) {
    this.host = host;
    this.nodes = nodeNames(config);
    this.settings = shardedSettingsOf(config, SHARDED_MODE);
    this.mapStore = new ShardMapStore(new ScopedHost(host, SHARDS), config, this.settings);
  }

  /** @throws OperationError if a step could not be done in time */
  async run(): Promise<void> {
    const { host } = this;
    trace(host, { kind: "operator-step", step: "freeze", subject: "" });
    await this.advance("closed");
    if (!(await this.isRecorded())) {
      trace(host, { kind: "operator-step", step: "convert", subject: "" });
      const rows = this.byGroup(await this.rows());
      await Promise.all(this.firstRoutes().map((route) => this.fill(route, rows.get(route.group) ?? [])));
      await this.record();
    }
    await this.advance("moved");
    trace(host, { kind: "operator-step", step: "upgraded", subject: "" });
  }

  /** Returns the stages that the nodes report. */
  async stages(): Promise<ClosingStage[]> {
    const replies = await Promise.all(this.nodes.map((node) => this.ask(node, { ask: "stage" })));
    return replies.flatMap((reply) => (reply === undefined ? [] : [reply.stage]));
  }

  private advance(stage: ClosingStage): Promise<unknown> {
    return this.untilOneDoes(`the group is not ${stage} yet`, async (node) => {
      const reply = await this.ask(node, { ask: "advance", stage });
      return reply?.done === true ? reply : undefined;
    });
  }

  /** Reads all data of the group from one node. It no longer changes. */
  private rows(): Promise<readonly StoredRow[]> {
    return this.untilOneDoes("no node gives its data", async (node) => {
      const all: StoredRow[] = [];
      for (let after: Uint8Array | null = null; ;) {
        const reply: StageReply | undefined = await this.ask(node, { ask: "rows", after });
        if (reply?.rows === undefined) return undefined;
        for (const row of reply.rows) all.push(row);
        if (reply.more !== true) return all;
        after = reply.rows.at(-1)?.[0] ?? null;
      }
    });
  }

  /** Divides rows among the groups that own their keys. */
  private byGroup(rows: readonly StoredRow[]): ReadonlyMap<number, readonly StoredRow[]> {
    const { settings } = this;
    const { tokenOf } = placementOf(settings.placement, settings.shards);
    const table = initialRoutes(settings);
    const divided = new Map<number, StoredRow[]>();
    for (const row of rows) {
      const { group } = table.at(tokenOf(nameOfStored(row[0])?.key ?? ""));
      const own = divided.get(group);
      if (own === undefined) divided.set(group, [row]);
      else own.push(row);
    }
    return divided;
  }

  /** Gives a group the rows of its keys. */
  private async fill({ from, to, epoch, group }: Route, own: readonly StoredRow[]): Promise<void> {
    const attempt = this.host.random("copies").below(2 ** 32);
    const procedure = PROCEDURE;
    const [route] = encodeRoutes([{ from, to, epoch: epoch + 1, group }]);
    if (route === undefined) return;
    const expected = await this.commandGroup(group, { do: "expect", procedure, route, attempt });
    if (expected === "over") return;
    if (expected !== true) {
      const max = rowsPerPart(this.settings.partBytes);
      for (let part = 0; part * max < own.length; part++) {
        const some = own.slice(part * max, (part + 1) * max);
        await this.commandGroup(group, { do: "fill", procedure, attempt, part, rows: some });
      }
      // Clients begin new sessions with the shards, and no transaction is open.
      const luggage = { clients: [0, []], decisions: [], locks: [] };
      const part = Math.ceil(own.length / max);
      await this.commandGroup(group, { do: "fill", procedure, attempt, part, rows: [], luggage });
    }
    await this.commandGroup(group, { do: "hand-over", procedure, route });
  }

  private async isRecorded(): Promise<boolean> {
    const read = await this.untilOneDoes("the coordinator does not answer", () => this.mapStore.read());
    return read.map.lastProcedure >= PROCEDURE;
  }

  private async record(): Promise<void> {
    const routes = encodeRoutes(
      initialRoutes(this.settings).joined(this.firstRoutes().map((route) => ({ ...route, epoch: route.epoch + 1 })))
        .routes,
    );
    await this.untilOneDoes("the shard map is not replaced yet", async () => {
      const read = await this.mapStore.read();
      if (read === undefined) return undefined;
      if (read.map.lastProcedure >= PROCEDURE) return true;
      const next = { ...read.map, generation: read.map.generation + 1, lastProcedure: PROCEDURE, routes };
      return (await this.mapStore.replace(read, next)) ? true : undefined;
    });
  }

  /** The first range of each group that owns one. Its epoch rises when the group has its data. */
  private firstRoutes(): Route[] {
    const table = initialRoutes(this.settings);
    return groupsOf(this.settings)
      .filter((group) => group !== COORDINATOR)
      .flatMap((group) => table.of(group).slice(0, 1));
  }

  /** @returns the value of the answer, or "over" if another operator has finished the procedure */
  private async commandGroup(group: number, ask: ShardRequest["ask"]): Promise<unknown> {
    return this.untilOneDoes(`group ${group} does not answer`, async () => {
      const { reply } = await this.mapStore.ask(group, ask);
      if (reply.ok) return { value: reply.value };
      if (!reply.agreed) return undefined;
      if (reply.code === "procedure-over") return { value: "over" };
      throw new OperationError("failed", reply.code, "another operator copies the data too; try again");
    }).then(({ value }) => value);
  }

  /** Repeats an attempt, with one node after the other, until it gives a result. */
  private async untilOneDoes<T>(problem: string, attempt: (node: string) => Promise<T | undefined>): Promise<T> {
    const { host, nodes } = this;
    const until = host.clock.monotonic() + TIMEOUT;
    for (let at = 0; host.clock.monotonic() < until; at++) {
      const result = await attempt(nodes[at % nodes.length] as string);
      if (result !== undefined) return result;
      await host.clock.sleep(RETRY);
    }
    throw new OperationError("unknown", "not-sharded", `${problem}; run it again`);
  }

  private async ask(node: string, request: StageRequest): Promise<StageReply | undefined> {
    const bytes = await askNode(this.host, node, STAGE_PORT, this.codec.encode(request), ANSWER);
    if (bytes === undefined) return undefined;
    try {
      return this.codec.decode(bytes) as StageReply;
    } catch (error) {
      if (error instanceof CodecError) return undefined;
      throw error;
    }
  }
}
