import type { Change } from "../../operations/effect.ts";
import type { Overlay } from "../../raft/group/state-machine.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import { nameOfStored } from "../../operations/stored-values.ts";
import type { ChangedKeys } from "./changed-keys.ts";
import { GroupState } from "./group-state.ts";
import type { IncomingRange } from "./ownership.ts";
import { type EncodedLock, LockTable } from "./lock-table.ts";
import { refused, type ShardOutcome } from "../outcome.ts";
import { type ProcedureCommand, routeOf, rowsPerPart, type StoredRow } from "../procedure-command.ts";
import type { RangeMetadata } from "../range-metadata.ts";
import { contains, type Route, type TokenRange } from "../route-table.ts";

const DONE = { ok: true, value: null, position: 0 } as const;
const TOO_LATE = refused("procedure-over", "the procedure is over here");

type StepOf<Do extends ProcedureCommand["do"]> = Extract<ProcedureCommand, { readonly do: Do }>;

/** Keys that changed after the first copy of a range. The last part also has the range's {@link RangeMetadata}. */
export interface LastChanges {
  readonly keys: ReturnType<ChangedKeys["after"]>;
  readonly luggage: RangeMetadata | undefined;
}

/** Applies the steps of splits, merges and moves to a group: see {@link ProcedureCommand}. */
export abstract class ProcedureMachine extends GroupState {
  /**
   * Returns the next keys of a frozen range that changed after its first copy, in order. With the last of them come the
   * other things that move with the range. Returns undefined if the procedure has not frozen the range.
   *
   * @param after the name of the last key that was copied; "" for the first call
   */
  changesOf(procedure: number, after: string): LastChanges | undefined {
    const { leaving } = this.ownership;
    if (leaving?.procedure !== procedure || !leaving.frozen) return undefined;
    const max = rowsPerPart(this.seat.partBytes);
    const keys = this.changed.after(after, max);
    return { keys, luggage: keys.length < max ? this.metadataOf(leaving) : undefined };
  }

  /** The state that moves with a frozen range in addition to its data. */
  metadataOf(range: TokenRange): RangeMetadata {
    const { tokenOf } = this.seat.placement;
    return {
      clients: this.clients.metadataOf(range),
      decisions: this.decisions.metadataOf(range),
      locks: this.locks.locks.filter(([, key]) => contains(range, tokenOf(key))),
    };
  }

  protected async proceed(command: ProcedureCommand, changes: StoredChange[], overlay: Overlay): Promise<ShardOutcome> {
    const { procedure } = command;
    const { over } = this.ownership;
    switch (command.do) {
      case "divide":
        return procedure <= over ? DONE : this.divide(procedure, routeOf(command.route), command.at, changes);
      case "unite":
        return procedure <= over ? DONE : this.unite(procedure, command.at, changes);
      case "track":
        return procedure <= over ? TOO_LATE : this.track(procedure, routeOf(command.route), changes);
      case "freeze":
        return procedure <= over ? TOO_LATE : this.freeze(procedure, changes);
      case "expect":
        return procedure <= over ? TOO_LATE : this.expect(command, changes);
      case "fill":
        return procedure <= over ? TOO_LATE : this.fill(command, changes, overlay);
      case "hand-over":
        return procedure <= over ? DONE : this.handOver(procedure, routeOf(command.route), changes, overlay);
      case "call-off":
        return procedure <= over ? DONE : this.callOff(procedure, changes, overlay);
      case "fence":
        if (command.fence > this.ownership.fence) this.hold({ fence: command.fence }, changes);
        return DONE;
    }
  }

  private divide(procedure: number, route: Route, at: string, changes: StoredChange[]): ShardOutcome {
    if (!this.has(route)) return refused("old-route", "the group does not own this range");
    const epoch = route.epoch + 1;
    const table = this.ownership.table.joined([
      { ...route, to: at, epoch },
      { ...route, from: at, epoch },
    ]);
    this.hold({ table, over: procedure }, changes);
    return DONE;
  }

  private unite(procedure: number, at: string, changes: StoredChange[]): ShardOutcome {
    const { table } = this.ownership;
    const right = table.at(at);
    const left = table.routes[table.routes.indexOf(right) - 1];
    const own = this.seat.group;
    if (left === undefined || right.from !== at || left.group !== own || right.group !== own) {
      return refused("old-route", "the group does not own two ranges that meet there");
    }
    const epoch = Math.max(left.epoch, right.epoch) + 1;
    this.hold({ table: table.joined([{ ...left, to: right.to, epoch }]), over: procedure }, changes);
    return DONE;
  }

  /** Answers whether the range is frozen already. */
  private track(procedure: number, route: Route, changes: StoredChange[]): ShardOutcome {
    const { leaving } = this.ownership;
    if (leaving?.procedure === procedure) return { ...DONE, value: leaving.frozen };
    if (!this.has(route)) return refused("old-route", "the group does not own this range");
    this.hold({ leaving: { procedure, from: route.from, to: route.to, frozen: false } }, changes);
    return { ...DONE, value: false };
  }

  private freeze(procedure: number, changes: StoredChange[]): ShardOutcome {
    const { leaving } = this.ownership;
    if (leaving?.procedure !== procedure) return refused("not-tracked", "the range has not been copied yet");
    if (!leaving.frozen) this.hold({ leaving: { ...leaving, frozen: true } }, changes);
    return DONE;
  }

  /** Begins a new attempt, unless the range is complete. Answers whether it is. */
  private expect({ procedure, route, attempt }: StepOf<"expect">, changes: StoredChange[]): ShardOutcome {
    const { arriving } = this.ownership;
    if (arriving?.procedure === procedure && arriving.complete) return { ...DONE, value: true };
    if (arriving?.procedure !== procedure || arriving.attempt !== attempt) {
      const { from, to } = routeOf(route);
      this.hold({ arriving: { procedure, from, to, attempt, parts: 0, complete: false } }, changes);
    }
    return { ...DONE, value: false };
  }

  private fill(command: StepOf<"fill">, changes: StoredChange[], overlay: Overlay): ShardOutcome {
    const { procedure, attempt, part, rows, luggage } = command;
    const { arriving } = this.ownership;
    if (arriving?.procedure !== procedure || arriving.attempt !== attempt || part > arriving.parts) {
      return refused("not-expected", "the group expects another part, or another copy");
    }
    if (!this.isNext(arriving, part)) return DONE;
    this.change(this.received(rows), changes, overlay);
    if (luggage !== undefined) this.unpack(arriving, luggage, changes);
    this.hold({ arriving: { ...arriving, parts: part + 1, complete: luggage !== undefined } }, changes);
    return DONE;
  }

  /** Whether a part of the copy is the next one. Earlier parts may arrive again. */
  private isNext({ parts }: IncomingRange, part: number): boolean {
    return part === parts;
  }

  /** The changes in a part of a copy. */
  protected received(rows: readonly StoredRow[]): Change[] {
    return rows.flatMap(([stored, value]) => {
      const named = nameOfStored(stored);
      return named === undefined ? [] : [{ ...named, value: value ?? undefined }];
    });
  }

  private unpack(range: TokenRange, metadata: RangeMetadata, changes: StoredChange[]): void {
    const { tokenOf } = this.seat.placement;
    this.clients.unpack(metadata.clients, changes);
    this.decisions.unpack(metadata.decisions, changes);
    const others = this.locks.locks.filter(([, key]) => !contains(range, tokenOf(key)));
    this.setLocks(new LockTable([...others, ...(metadata.locks as readonly EncodedLock[])]), changes);
  }

  private async handOver(
    procedure: number,
    route: Route,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<ShardOutcome> {
    const { table, leaving, arriving } = this.ownership;
    const isTarget = route.group === this.seat.group;
    if ((isTarget ? arriving : leaving)?.procedure !== procedure) {
      return refused("not-expected", "the group has no part in it");
    }
    if (!isTarget) {
      this.changed.clear(changes);
      await this.clear(route, changes, overlay);
    }
    const passage = isTarget ? { arriving: undefined } : { leaving: undefined };
    this.hold({ table: table.joined([route]), ...passage, over: procedure }, changes);
    return DONE;
  }

  private async callOff(procedure: number, changes: StoredChange[], overlay: Overlay): Promise<ShardOutcome> {
    const { leaving, arriving } = this.ownership;
    if (arriving?.procedure === procedure) {
      await this.clear(arriving, changes, overlay);
      this.hold({ arriving: undefined, over: procedure }, changes);
      return DONE;
    }
    const isSource = leaving?.procedure === procedure;
    if (isSource) this.changed.clear(changes);
    this.hold({ leaving: isSource ? undefined : leaving, over: procedure }, changes);
    return DONE;
  }

  /** Whether the group owns exactly this range, at this epoch. */
  private has({ from, to, epoch, group }: Route): boolean {
    const route = this.ownership.table.at(from);
    return (
      group === this.seat.group &&
      route.group === group &&
      route.from === from &&
      route.to === to &&
      route.epoch === epoch &&
      this.ownership.leaving === undefined
    );
  }
}
