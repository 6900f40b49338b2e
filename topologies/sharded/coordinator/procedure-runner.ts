/**
 * The coordinator. The shard map (`shard-map.ts`) holds the routes and the open procedures:
 * splits, merges, and moves of ranges or replicas. It is a single value in a Raft group of its own
 * (`shard-map-store.ts`).
 *
 * An operator or the balancer (`balancer.ts`) only adds a procedure to the map. This file carries it out.
 */
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import { trace } from "../events.ts";
import { type Advice, Balancer, type BalancerAdvice } from "./balancer.ts";
import type { GroupAnswer } from "../client/group-caller.ts";
import { COORDINATOR, foundersOf, groupsOf } from "../layout.ts";
import type { ShardMapStore, ReadMap } from "./shard-map-store.ts";
import type { StoredRow } from "../procedure-command.ts";
import type { RangeMetadata } from "../range-metadata.ts";
import { encodeRoutes, type Route } from "../route-table.ts";
import {
  decided,
  ended,
  movedRoute,
  type Procedure,
  requested,
  type ShardMap,
  tableOf,
  relocating,
} from "./shard-map.ts";
import type { ShardedSettings } from "../settings.ts";
import type { ShardRequest } from "../shard-protocol.ts";

/** How often the runner checks whether the map may have changed. This needs no message. */
const POLL_INTERVAL: Duration = 20 * MILLISECOND;
/** How often to repeat a step that could not be done yet. */
const CHECK_INTERVAL: Duration = 100 * MILLISECOND;
/** How long to repeat a copy that fails. After that, the move is called off. */
const COPY_TIMEOUT: Duration = 10 * SECOND;
/** How long a range may be frozen while its last changes are copied: clients cannot use its keys meanwhile. */
const FREEZE_TIMEOUT: Duration = 2 * SECOND;
/** How long a new member may take to copy a group's data and get its vote. After that, it is removed again. */
const JOIN_TIMEOUT: Duration = 10 * SECOND;

export type Move = Extract<Procedure, { readonly kind: "move" }>;

/** Updates the map after a step is done. */
export type Progress = (map: ShardMap) => ShardMap;

/**
 * Carries out the procedures in the shard map, on the node that leads the coordinator's group. The runner has no state
 * that must survive: a new leader finds every open procedure in the map and repeats its current step. Two runners
 * may be active for a moment, until the replaced leader notices. That is safe, because groups take each step only once,
 * and whether a move is committed is decided in the map.
 */
export class ProcedureRunner {
  protected readonly host: Host;
  protected readonly mapStore: ShardMapStore;
  private readonly leads: () => boolean;
  private readonly latest: () => number;
  private readonly settings: ShardedSettings;
  private readonly balancer: Balancer;
  private balancedAt: MonotonicTime = 0;
  private advised_: BalancerAdvice | undefined;
  /** When this runner first saw each procedure. */
  private readonly since = new Map<number, MonotonicTime>();
  /** When ranges were frozen, by procedure. */
  private readonly frozenAt = new Map<number, MonotonicTime>();
  /** Every procedure that this runner has taken up. */
  private readonly seen = new Set<number>();
  /** Procedures that are being advanced now. */
  private readonly running = new Set<number>();

  /**
   * @param leads whether this node leads the coordinator's group
   * @param latest the last log entry of that group that this node has applied: without a new one, the map is the same
   */
  constructor(
    host: Host,
    mapStore: ShardMapStore,
    leads: () => boolean,
    latest: () => number,
    settings: ShardedSettings,
  ) {
    this.host = host;
    this.mapStore = mapStore;
    this.leads = leads;
    this.latest = latest;
    this.settings = settings;
    this.balancer = new Balancer(settings.hotAbove);
  }

  /** The last change that the balancer has recommended. */
  get advised(): BalancerAdvice | undefined {
    return this.advised_;
  }

  /** Runs until the node is told to stop. */
  async run(): Promise<void> {
    const { host, mapStore, settings } = this;
    let seen: number | undefined;
    let polledAt = 0;
    let isIdle = false;
    for (; !host.stop.requested; await host.clock.sleep(POLL_INTERVAL)) {
      const now = host.clock.monotonic();
      const latest = this.latest();
      if (!this.leads() || (latest === seen && (isIdle || now - polledAt < CHECK_INTERVAL))) continue;
      const read = await mapStore.read();
      seen = read === undefined ? undefined : latest;
      polledAt = now;
      for (const { id, kind } of read?.map.procedures ?? []) this.startProcedure(id, kind);
      if (read?.map.procedures.length === 0) await this.balance(read);
      isIdle = read?.map.procedures.length === 0 && settings.balanceEvery === 0;
    }
  }

  /**
   * Advances a procedure as far as possible, in a task of its own: a frozen range must not wait for a slow replica to
   * join.
   */
  private startProcedure(id: number, kind: Procedure["kind"]): void {
    const { host, mapStore, running } = this;
    if (running.has(id)) return;
    running.add(id);
    this.noteBegun(id, kind);
    host.spawn(`procedure ${id}`, async () => {
      let advanced = true;
      while (advanced && this.leads()) {
        const procedure = (await mapStore.read())?.map.procedures.find((each) => each.id === id);
        advanced = procedure !== undefined && (await this.advance(procedure));
      }
      running.delete(id);
    });
  }

  private noteBegun(id: number, kind: Procedure["kind"]): void {
    if (!this.seen.has(id)) trace(this.host, { kind: "shard-change-began", procedure: id, what: kind });
    this.seen.add(id);
  }

  /** Samples the load if it is time to, and begins the change that the balancer recommends. */
  private async balance(read: ReadMap): Promise<void> {
    const { host, mapStore, settings } = this;
    const now = host.clock.monotonic();
    if (settings.balanceEvery === 0 || now - this.balancedAt < settings.balanceEvery) return;
    this.balancedAt = now;
    const groups = groupsOf(settings).filter((group) => group !== COORDINATOR);
    // Followers answer reads too, so the load of a group is that of all its replicas.
    const replicas = [...(await mapStore.collectReports("load")).values()].flat();
    // Only leaders count changes, so loads can only be compared if the leader of every group has reported.
    if (!groups.every((group) => replicas.some((replica) => replica.group === group && replica.leads))) return;
    const loads = replicas.flatMap((replica) => replica.loads);
    const table = tableOf(read.map);
    const advice = this.advise(table, groups, loads);
    if (advice === undefined) return;
    this.advised_ = { advice, table, loads, hotAbove: settings.hotAbove };
    if (advice.change === "none") {
      trace(host, { kind: "hot-key", token: advice.hotKey });
      return;
    }
    const next = requested(read.map, advice, groups);
    if (!("code" in next)) await mapStore.replace(read, next);
  }

  /** Asks the balancer; see {@link Balancer.advise}. */
  protected advise(...[table, groups, loads]: Parameters<Balancer["advise"]>): Advice | undefined {
    return this.balancer.advise(table, groups, loads);
  }

  /** @returns whether the procedure advanced */
  private async advance(procedure: Procedure): Promise<boolean> {
    const progress = await this.step(procedure);
    if (progress === undefined) return false;
    for (let read = await this.mapStore.read(); read !== undefined && isAsBefore(read, procedure);) {
      const next = progress(read.map);
      if (await this.mapStore.replace(read, next)) {
        const { id, kind } = procedure;
        const stage = next.procedures.find((each) => each.id === id);
        const phase = stage !== undefined && "phase" in stage ? stage.phase : "done";
        trace(this.host, { kind: "shard-map-changed", generation: next.generation, procedure: id, what: kind, phase });
        // A merge of ranges of two groups begins as a move, whose end adds the merge itself.
        for (const each of next.procedures) if (each.id > read.map.lastProcedure) this.noteBegun(each.id, each.kind);
        return true;
      }
      if (!this.leads()) return false;
      read = await this.mapStore.read();
    }
    return false;
  }

  /** Carries out the procedure's next step. @returns undefined if it could not be done yet */
  private async step(procedure: Procedure): Promise<Progress | undefined> {
    switch (procedure.kind) {
      case "split": {
        const { id, route, at } = procedure;
        const [from, to, epoch, group] = route;
        const done = await this.command(group, { do: "divide", procedure: id, route, at });
        const parts: Route[] = [
          { from, to: at, epoch: epoch + 1, group },
          { from: at, to: to ?? undefined, epoch: epoch + 1, group },
        ];
        return done === "done" ? (map) => ended(map, procedure, parts) : this.given(procedure, done);
      }
      case "merge": {
        const { id, at, group } = procedure;
        const done = await this.command(group, { do: "unite", procedure: id, at });
        return done === "done" ? (map) => ended(map, procedure, united(map, at)) : this.given(procedure, done);
      }
      case "move":
        return this.move(procedure);
      case "relocate":
        return this.relocate(procedure);
    }
  }

  /**
   * Adds the new member before it removes the old one, so that the group tolerates as many failures as before at any
   * time.
   *
   * A request to change members may arrive after its phase has ended, when nobody would undo it any more. The runner
   * therefore commits a higher fencing token to the group's log before it adds the new member, and again before it
   * withdraws that member. The group refuses requests with an older token.
   */
  private async relocate(procedure: Extract<Procedure, { kind: "relocate" }>): Promise<Progress | undefined> {
    const { id, group, from, to, phase } = procedure;
    const members = this.mapStore.membersOf(group);
    const size = foundersOf(this.mapStore.config, this.settings, group).length;
    const fence = 2 * id + (phase === "withdrawing" ? 1 : 0);
    if (phase !== "joining" && (await this.command(group, { do: "fence", procedure: id, fence })) !== "done") {
      return undefined;
    }
    const end: Progress = (map) => ended(map, procedure, []);
    const removeOld = async (): Promise<Progress | undefined> =>
      (await members.remove(from, fence, size)) === undefined ? undefined : end;
    switch (phase) {
      case "planned": {
        const hosts = await members.hosts();
        if (hosts === undefined) return undefined;
        // The members may have changed since the request. Adding or removing only one of the two would change the
        // group's size.
        return hosts.includes(from) && !hosts.includes(to) ? (map) => relocating(map, procedure, "joining") : end;
      }
      case "joining":
        // The old member leaves only once the new one has its vote. From then on, the new one must stay, even if it is
        // down for long.
        if ((await members.hosts())?.includes(from) === false) return removeOld();
        await this.mapStore.joinGroup(group, to);
        if (await members.add(to, fence)) return removeOld();
        return this.hasSeenFor(id, JOIN_TIMEOUT) ? (map) => relocating(map, procedure, "withdrawing") : undefined;
      case "withdrawing": {
        const result = await members.remove(to, fence, size);
        // A request from before the fence has begun to remove the old member, so the move must be finished after all.
        if (result === "needed") return (await members.remove(from, fence, size)) === "gone" ? end : undefined;
        return result === "gone" ? end : undefined;
      }
    }
  }

  protected async move(move: Move): Promise<Progress | undefined> {
    const { id, route, target, phase } = move;
    const source = route[3];
    switch (phase) {
      case "copying": {
        const copied = await this.copy(move);
        const tooLong = copied !== "done" && (this.hasSeenFor(id, COPY_TIMEOUT) || this.isFrozenTooLong(id));
        const next = copied === "done" ? "committed" : copied === "refused" || tooLong ? "called-off" : undefined;
        this.host.recorder?.decided("move", next ?? "retried", {
          procedure: id,
          source,
          target,
          copy: copied,
          tooLong,
        });
        return next === undefined ? undefined : (map) => decided(map, move, next);
      }
      case "committed": {
        const [moved] = encodeRoutes([movedRoute(move)]);
        if (moved === undefined) return undefined;
        // Tell the new owner first: it must serve the clients that the old owner redirects.
        for (const group of [target, source]) {
          if ((await this.command(group, { do: "hand-over", procedure: id, route: moved })) !== "done")
            return undefined;
        }
        return (map) => ended(map, move, []);
      }
      case "called-off":
        // Tell the old owner first: it can serve the range again, whatever state the target is in.
        for (const group of [source, target]) {
          if ((await this.command(group, { do: "call-off", procedure: id })) !== "done") return undefined;
        }
        return (map) => ended(map, move, []);
    }
  }

  /** Copies a range to its new owner while clients use it, then freezes it and copies what has changed since. */
  private async copy({ id: procedure, route, target }: Move): Promise<StepResult> {
    const { host, mapStore } = this;
    const source = route[3];
    const attempt = host.random("copies").below(2 ** 32);
    const expected = await mapStore.ask(target, { do: "expect", procedure, route, attempt });
    // The target already has the complete range, for example from the runner of a former leader.
    if (expected.reply.ok && expected.reply.value === true) return "done";
    const tracked = await mapStore.ask(source, { do: "track", procedure, route });
    // An earlier attempt may have frozen the range. FREEZE_TIMEOUT must then run even if the target does not answer.
    if (tracked.reply.ok && tracked.reply.value === true) this.noteFrozen(procedure);
    else if (tracked.reply.ok) this.frozenAt.delete(procedure);
    for (const answer of [expected, tracked]) if (!answer.reply.ok) return stepResultOf(answer);
    let part = 0;
    const fill = (rows: readonly StoredRow[], luggage?: RangeMetadata): Promise<StepResult> => {
      const more = luggage === undefined ? {} : { luggage };
      return this.command(target, { do: "fill", procedure, attempt, part: part++, rows, ...more });
    };
    for (let after: Uint8Array | undefined, more = true; more;) {
      if (this.isFrozenTooLong(procedure)) return "unanswered";
      const { reply } = await mapStore.ask(source, { copy: { procedure, after } });
      if (!reply.ok) return "unanswered";
      const { rows = [], value } = reply;
      const filled = rows.length === 0 ? "done" : await fill(rows);
      if (filled !== "done") return filled;
      after = rows.at(-1)?.[0];
      more = value !== null;
    }
    this.noteFrozen(procedure);
    const frozen = await this.command(source, { do: "freeze", procedure, route });
    if (frozen !== "done") return frozen;
    for (let after = ""; ;) {
      if (this.isFrozenTooLong(procedure)) return "unanswered";
      const { reply } = await mapStore.ask(source, { changes: { procedure, after } });
      if (!reply.ok) return "unanswered";
      const { rows = [], luggage, value } = reply;
      const filled = await fill(rows, luggage);
      if (filled !== "done" || luggage !== undefined) return filled;
      after = value as string;
    }
  }

  private noteFrozen(id: number): void {
    if (!this.frozenAt.has(id)) this.frozenAt.set(id, this.host.clock.monotonic());
  }

  private isFrozenTooLong(id: number): boolean {
    return this.host.clock.monotonic() - (this.frozenAt.get(id) ?? Infinity) > FREEZE_TIMEOUT;
  }

  protected async command(group: number, ask: ShardRequest["ask"]): Promise<StepResult> {
    return stepResultOf(await this.mapStore.ask(group, ask));
  }

  /** Drops a split or merge that the group refuses: its range has changed since the request. */
  private given(procedure: Procedure, result: StepResult): Progress | undefined {
    return result === "refused" ? (map) => ended(map, procedure, []) : undefined;
  }

  private hasSeenFor(id: number, duration: Duration): boolean {
    const now = this.host.clock.monotonic();
    const since = this.since.get(id) ?? now;
    this.since.set(id, since);
    return now - since > duration;
  }
}

/** A group's answer to a step. "unanswered": the group may still take the step, so it must be asked again. */
export type StepResult = "done" | "refused" | "unanswered";

function stepResultOf({ reply }: GroupAnswer): StepResult {
  if (reply.ok) return "done";
  return reply.agreed ? "refused" : "unanswered";
}

/** Whether a procedure is still in the phase in which its step began. */
function isAsBefore({ map }: ReadMap, procedure: Procedure): boolean {
  const now = map.procedures.find(({ id }) => id === procedure.id);
  const phaseOf = (each: Procedure): string => ("phase" in each ? each.phase : "");
  return now !== undefined && phaseOf(now) === phaseOf(procedure);
}

/** The range that results from merging the two neighbours that meet at a token. */
function united(map: ShardMap, at: string): readonly Route[] {
  const { routes } = tableOf(map);
  const index = routes.findIndex(({ from }) => from === at);
  const [left, right] = [routes[index - 1], routes[index]];
  if (left === undefined || right === undefined) return [];
  return [{ ...left, to: right.to, epoch: Math.max(left.epoch, right.epoch) + 1 }];
}
