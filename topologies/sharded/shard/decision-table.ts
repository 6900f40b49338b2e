import type { Codec } from "../../../host/codec.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import type { StoredKind } from "../../operations/stored-values.ts";
import type { ChangeId, StoredTexts } from "../command.ts";
import { contains, type TokenRange } from "../route-table.ts";
import { rowKey } from "./stored-rows.ts";

/** The letter under which decisions are stored. */
export const DECISION_LETTER = "t";

/**
 * A change, the token at which it was decided, the new values of keys that other groups own, and all keys locked there.
 */
type Decision = readonly [
  session: number,
  sequence: number,
  token: string,
  values: StoredTexts,
  home: string,
  kind: StoredKind,
  locked: readonly string[],
];

/**
 * Changes that this group decided and that affect keys of other groups. If another group still holds a lock of such a
 * change, clients learn the new values here. A decision is kept until its client reports that every lock is released.
 */
export class DecisionTable {
  private readonly codec: Codec;
  /** By name of the change. The table stays small: each client has at most a few open changes. */
  private readonly decisions = new Map<string, Decision>();

  constructor(codec: Codec) {
    this.codec = codec;
  }

  get size(): number {
    return this.decisions.size;
  }

  /** Loads the stored decisions. */
  load(rows: Iterable<readonly [Uint8Array, Uint8Array]>): void {
    this.decisions.clear();
    for (const [, value] of rows) this.keep(this.codec.decode(value) as Decision);
  }

  find(change: ChangeId): StoredTexts | undefined {
    return this.decisions.get(nameOf(change))?.[3];
  }

  /** @param locked the keys of other groups that are locked for the change */
  add(
    { session, sequence, home }: ChangeId,
    token: string,
    values: StoredTexts,
    kind: StoredKind,
    locked: readonly string[],
    changes: StoredChange[],
  ): void {
    this.store([session, sequence, token, values, home, kind, locked], changes);
  }

  /** All decisions, with the keys that may still be locked for them. */
  all(): { readonly change: ChangeId; readonly kind: StoredKind; readonly keys: readonly string[] }[] {
    return [...this.decisions.values()].map(([session, sequence, , , home, kind, keys]) => ({
      change: { session, sequence, home },
      kind,
      keys,
    }));
  }

  /** The tokens at which the decisions were made. */
  tokens(): string[] {
    return [...this.decisions.values()].map(([, , token]) => token);
  }

  /** All decisions in a fixed order, for comparison with other nodes. */
  content(): unknown {
    return [...this.decisions.values()].sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  }

  /** Removes the decision of one change. */
  drop({ session, sequence }: ChangeId, changes: StoredChange[]): void {
    this.remove(([ofSession, ofSequence]) => ofSession === session && ofSequence === sequence, changes);
  }

  /** Removes the decisions of a session with sequence numbers below `received`, which its client no longer needs. */
  forget(session: number, received: number, changes: StoredChange[]): void {
    this.remove(([of, sequence]) => of === session && sequence < received, changes);
  }

  /** Removes the decisions made in a range that another group owns now. */
  forgetRange(range: TokenRange, changes: StoredChange[]): void {
    this.remove(([, , token]) => contains(range, token), changes);
  }

  /** Decisions that must move together with a range. */
  metadataOf(range: TokenRange): readonly Decision[] {
    return [...this.decisions.values()].filter(([, , token]) => contains(range, token));
  }

  /** Adds the decisions that came with a range. */
  unpack(metadata: unknown, changes: StoredChange[]): void {
    for (const decision of metadata as readonly Decision[]) this.store(decision, changes);
  }

  private store(decision: Decision, changes: StoredChange[]): void {
    changes.push({ key: decisionKey(this.keep(decision)), value: this.codec.encode(decision) });
  }

  private keep(decision: Decision): string {
    const [session, sequence] = decision;
    const name = nameOf({ session, sequence });
    this.decisions.set(name, decision);
    return name;
  }

  private remove(isOver: (decision: Decision) => boolean, changes: StoredChange[]): void {
    for (const [name, decision] of this.decisions) {
      if (!isOver(decision)) continue;
      this.decisions.delete(name);
      changes.push({ key: decisionKey(name), value: undefined });
    }
  }
}

function nameOf({ session, sequence }: Pick<ChangeId, "session" | "sequence">): string {
  return `${session}.${sequence}`;
}

function decisionKey(name: string): Uint8Array {
  return rowKey(DECISION_LETTER, name);
}
