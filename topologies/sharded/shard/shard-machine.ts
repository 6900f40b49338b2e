/**
 * The state machine of a shard, built from three classes. `group-state.ts` holds the data with its routes, locks,
 * decisions and sessions. `procedure-machine.ts` adds the steps of splits, merges and moves. This file adds the
 * commands of clients.
 *
 * Only log entries change this state, so every member of a group has the same. `shard-reads.ts` answers reads from it.
 */
import { fieldsOf } from "../../../host/message-name.ts";
import { decodeUtf8, encodeUtf8 } from "../../../host/utf8.ts";
import { effectOf } from "../../operations/effect.ts";
import { isBlind, kindOf, isReadOnly, keysOf } from "../../operations/operation.ts";
import { MalformedCommandError } from "../../raft/group/command.ts";
import type { Entry } from "../../raft/core/entry.ts";
import type { AppliedOutcome } from "../../raft/group/sessions.ts";
import type { Overlay } from "../../raft/group/state-machine.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import type { StoredKind } from "../../operations/stored-values.ts";
import { type ChangeId, decodeShardCommand, NO_KEY, ownKeys, type ShardCommand, type StoredTexts } from "../command.ts";
import { commandEvent } from "./command-event.ts";
import { commandReasons, routeChange } from "./command-reasons.ts";
import { serves } from "./ownership.ts";
import { positionIn, refused, type ShardOutcome } from "../outcome.ts";
import { ProcedureMachine } from "./procedure-machine.ts";
import type { Route } from "../route-table.ts";

type Command<Do extends ShardCommand["do"]> = Extract<ShardCommand, { readonly do: Do }>;

/** A change that this group has decided, or for which it holds locks. */
export interface LeftOver {
  readonly change: ChangeId;
  readonly kind: StoredKind;
  /** The locked keys: those of other groups if this group has decided the change. */
  readonly keys: readonly string[];
  readonly decided: boolean;
}

/** Applies the commands of clients and of the coordinator: see {@link ShardCommand}. */
export class ShardMachine extends ProcedureMachine {
  /**
   * Returns the refusal that a command would get if it were proposed now, as far as this node knows; undefined if there
   * is none. The group may have agreed on newer entries, so this says nothing about earlier attempts of the same
   * command.
   */
  predictRefusal(command: ShardCommand): ShardOutcome | undefined {
    if (command.do !== "change" && command.do !== "lock") return undefined;
    // The command has been carried out: propose it again, so that the client gets the stored result.
    if (typeof this.clients.find(command.origin) === "object") return undefined;
    const { operation, epochs } = command;
    const keys = ownKeys(command);
    const refusal =
      this.staleRoute(keys, epochs) ?? this.locked(kindOf(operation), keys, !isReadOnly(operation), idOf(command));
    this.seat.recorder?.decided("request", refusal === undefined ? "admitted" : "refused", {
      command: command.do,
      code: refusal?.ok === false ? refusal.code : undefined,
      ...commandReasons(command, this.inspect()),
    });
    return refusal;
  }

  /** Whether the group has decided a change that may still hold locks elsewhere. */
  get hasDecisions(): boolean {
    return this.decisions.size > 0;
  }

  /**
   * All changes involving other groups that are not finished as far as this group knows.
   *
   * @param isOwn whether a token is the group's. While a range moves, two groups remember its changes, but only the
   *   owner can finish them.
   */
  leftOvers(isOwn: (token: string) => boolean = () => true): LeftOver[] {
    const has = (key: string): boolean => isOwn(this.seat.placement.tokenOf(key));
    const locked = this.locks.byChange().map((each) => ({ ...each, keys: each.keys.filter(has), decided: false }));
    const decided = this.decisions.all().map((each) => ({ ...each, decided: true }));
    return [...locked.filter(({ keys }) => keys.length > 0), ...decided.filter(({ change }) => has(change.home))];
  }

  protected override async carryOut(entry: Entry, changes: StoredChange[], overlay: Overlay): Promise<AppliedOutcome> {
    const { index, term, payload } = entry;
    const command = decodeShardCommand(fieldsOf(this.rows.decode(payload)));
    if (command === undefined) throw new MalformedCommandError(index, "no known command of a shard");
    this.index = index;
    const before = changes.length;
    const { recorder } = this.seat;
    const { table } = this.ownership;
    const reasons = recorder && commandReasons(command, this.inspect());
    const outcome = await this.comeTo(command, changes, overlay);
    recorder?.decided(
      "command",
      !outcome.ok ? "refused" : hasEffect(command, changes.slice(before)) ? "applied" : "skipped",
      {
        command: command.do,
        index,
        code: outcome.ok ? undefined : outcome.code,
        ...reasons,
        ...routeChange(table, this.ownership.table, this.seat.group),
      },
    );
    recorder?.trace(commandEvent(command, outcome, changes.slice(before), index, this.seat));
    return { index, term, outcome };
  }

  private async comeTo(command: ShardCommand, changes: StoredChange[], overlay: Overlay): Promise<ShardOutcome> {
    switch (command.do) {
      case "open":
        return { ok: true, value: this.clients.open(command.after, changes), position: 0 };
      case "change":
      case "lock":
        return this.once(command, changes, overlay);
      case "release":
        return this.release(command, changes, overlay);
      case "settle":
        return this.settle(command, changes);
      case "forget":
        this.decisions.drop(command.change, changes);
        return { ok: true, value: null, position: 0 };
      default:
        return this.proceed(command, changes, overlay);
    }
  }

  /** Carries out a command unless its session shows that this has already happened. */
  private async once(
    command: Command<"change" | "lock">,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<ShardOutcome> {
    const { operation, origin, epochs } = command;
    const keys = ownKeys(command);
    const first = keys[0] ?? NO_KEY;
    const token = this.seat.placement.tokenOf(first);
    // The result of a command is stored with its first key. Only the owner of that key can tell whether the command was
    // carried out.
    const elsewhere = this.notOwned([first]);
    if (elsewhere !== undefined) return elsewhere;
    this.decisions.forget(origin.session, origin.received, changes);
    const known = this.clients.find(origin);
    if (typeof known === "object") return known;
    if (known !== "new") return refusedSession(known);
    const stale = this.staleRoute(keys, epochs);
    if (stale !== undefined) return stale;
    const locked = this.locked(kindOf(operation), keys, !isReadOnly(operation), idOf(command));
    if (locked !== undefined) return locked;
    const position = positionIn(this.ownership.table.at(token).epoch, this.index);
    const outcome =
      command.do === "change"
        ? await this.decide(command, token, position, changes, overlay)
        : await this.lock(command, position, changes, overlay);
    this.clients.add(origin, token, outcome, changes);
    return outcome;
  }

  private async decide(
    { operation, origin, foreign }: Command<"change">,
    token: string,
    position: number,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<ShardOutcome> {
    const kind = kindOf(operation);
    const elsewhere = new Map(foreign.map(([key, text]) => [key, bytesOf(text)]));
    const own = isBlind(operation) ? [] : keysOf(operation).filter((key) => !elsewhere.has(key));
    const effect = effectOf(operation, new Map([...(await this.findAll(kind, own, overlay)), ...elsewhere]));
    if (effect.refused) return refused(effect.code, effect.message);
    this.change(
      effect.changes.filter(({ key }) => !elsewhere.has(key)),
      changes,
      overlay,
    );
    const remote = effect.changes.filter(({ key }) => elsewhere.has(key));
    if (remote.length > 0) {
      const values: StoredTexts = remote.map(({ key, value }) => [key, textOf(value)]);
      const [home = NO_KEY] = keysOf(operation).filter((key) => !elsewhere.has(key));
      const { session, sequence } = origin;
      this.decisions.add({ session, sequence, home }, token, values, kind, [...elsewhere.keys()], changes);
      return { ok: true, value: effect.value, position, values };
    }
    return { ok: true, value: effect.value, position };
  }

  private async lock(
    { operation, change, keys }: Command<"lock">,
    position: number,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<ShardOutcome> {
    const kind = kindOf(operation);
    const found = await this.findAll(kind, keys, overlay);
    this.setLocks(this.locks.with(kind, keys, change, !isReadOnly(operation)), changes);
    return { ok: true, value: keys.map((key) => textOf(found.get(key))), position };
  }

  /**
   * Releases only locks that the change still holds, and writes only their keys, because the command may arrive twice
   * or late.
   */
  private release(
    { change, kind, keys, values }: Command<"release">,
    changes: StoredChange[],
    overlay: Overlay,
  ): ShardOutcome {
    const elsewhere = this.notOwned(keys);
    if (elsewhere !== undefined) return elsewhere;
    const held = this.heldOf(keys, kind, change);
    if (held.length > 0) {
      const made = values.filter(([key]) => held.includes(key));
      this.change(
        made.map(([key, text]) => ({ kind, key, value: bytesOf(text) })),
        changes,
        overlay,
      );
      this.setLocks(this.locks.without(kind, held, change), changes);
    }
    return { ok: true, value: null, position: 0 };
  }

  protected heldOf(keys: readonly string[], kind: StoredKind, change: ChangeId): readonly string[] {
    return keys.filter((key) => this.locks.isHeld(kind, key, change));
  }

  /**
   * Returns the new values of a change's keys in other groups, and the result that its client received. A change
   * without a result has not been carried out: it is given up, and never will be.
   */
  protected settle({ change }: Command<"settle">, changes: StoredChange[]): ShardOutcome {
    const elsewhere = this.notOwned([change.home]);
    if (elsewhere !== undefined) return elsewhere;
    const values = this.decisions.find(change) ?? [];
    let known = this.clients.find(change);
    if (known === "new") {
      known = refused("given-up", "somebody waited too long for it, and ended it");
      this.giveUp(change, known, changes);
    }
    const told = typeof known === "string" ? refusedSession(known) : known;
    return { ok: true, value: null, position: 0, values, told };
  }

  /** Records that a change will never be carried out. */
  protected giveUp({ session, sequence, home }: ChangeId, outcome: ShardOutcome, changes: StoredChange[]): void {
    const received = this.clients.receivedOf(session);
    this.clients.add({ session, sequence, received }, this.seat.placement.tokenOf(home), outcome, changes);
  }

  /** The refusal if this group does not serve one of the keys. */
  protected notOwned(keys: readonly string[]): ShardOutcome | undefined {
    const { group, placement, servesAll } = this.seat;
    const { ownership } = this;
    if (servesAll) return undefined;
    const other = keys.find((key) => !serves(ownership, group, placement.tokenOf(key)));
    if (other === undefined) return undefined;
    return this.routeOf(other).group === group
      ? refused("moving", `${other} may be on its way to another group`)
      : refused("not-owner", `${other} is not group ${group}'s`);
  }

  /** The refusal if the client's routes to the keys are outdated. */
  private staleRoute(keys: readonly string[], epochs: readonly number[]): ShardOutcome | undefined {
    const elsewhere = this.notOwned(keys);
    if (elsewhere !== undefined) return elsewhere;
    const other = keys.find((key, index) => !this.isCurrent(epochs[index], this.routeOf(key).epoch));
    return other === undefined ? undefined : refused("old-route", `the route to ${other} has changed`);
  }

  /**
   * Whether a command was sent for the current epoch of its key's range. Commands for any other epoch are refused. A
   * late command for an older epoch must never be carried out, because its client may have tried another route since.
   */
  protected isCurrent(asked: number | undefined, epoch: number): boolean {
    return asked === epoch || this.seat.servesAll;
  }

  private locked(
    kind: StoredKind,
    keys: readonly string[],
    writes: boolean,
    by: Pick<ChangeId, "session" | "sequence">,
  ): ShardOutcome | undefined {
    for (const key of keys) {
      const holder = this.locks.holder(kind, key, writes, by);
      if (holder !== undefined) return refused("locked", `${kind} ${key} is locked`, holder);
    }
    return undefined;
  }

  private routeOf(key: string): Route {
    return this.ownership.table.at(this.seat.placement.tokenOf(key));
  }
}

/** The change that a command carries out or locks keys for. */
function idOf(command: Command<"change" | "lock">): Pick<ChangeId, "session" | "sequence"> {
  return command.do === "lock" ? command.change : command.origin;
}

function refusedSession(known: "expired" | "stale"): ShardOutcome {
  return known === "expired"
    ? refused("session-expired", "too many newer clients; start a new session")
    : refused("session-stale", "the session has moved on to later commands");
}

/**
 * Reports whether a command was applied rather than skipped. Deletions do not count for a command of a session, because
 * even a duplicate may delete obsolete decisions. A new command always stores at least its result.
 */
function hasEffect(command: ShardCommand, changes: readonly StoredChange[]): boolean {
  return "origin" in command ? changes.some(({ value }) => value !== undefined) : changes.length > 0;
}

function textOf(stored: Uint8Array | undefined): string | null {
  return stored === undefined ? null : decodeUtf8(stored);
}

function bytesOf(text: string | null): Uint8Array | undefined {
  return text === null ? undefined : encodeUtf8(text);
}
