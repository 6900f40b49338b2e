import type { Codec } from "../../../host/codec.ts";
import type { DataValue } from "../../operations/operation.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import type { CommandId, CommandOrigin } from "./command.ts";

/** The result of a command, which the client gets however often it retries. */
export type CommandOutcome =
  | { readonly ok: true; readonly value: DataValue }
  | { readonly ok: false; readonly code: string; readonly message: string };

/** A result and the entry that produced it. */
export interface AppliedOutcome {
  readonly index: number;
  readonly term: number;
  readonly outcome: CommandOutcome;
}

/** The state of one client session. */
interface Session {
  /** The index of the session's last entry. */
  used: number;
  /** Results with lower numbers are forgotten, and such commands are not applied again. */
  received: number;
  readonly outcomes: Map<number, AppliedOutcome>;
}

/**
 * What a session knows about a command: "new" if it was not applied, "expired" if the session is gone, "stale" if the
 * result was forgotten, or the result.
 */
export type SessionAnswer = "new" | "expired" | "stale" | AppliedOutcome;

/**
 * Remembers the results of commands by client session, so that a retried command is not applied twice (dissertation
 * 6.3). Sessions are part of the replicated data: they change in the same atomic writes and are the same on all nodes.
 * Their number is limited; opening one too many removes the least recently used.
 *
 * They are stored in the database under their own key prefix, and cached in memory.
 */
export class Sessions {
  private readonly codec: Codec;
  private readonly max: number;
  private readonly sessions = new Map<number, Session>();

  constructor(codec: Codec, max: number) {
    this.codec = codec;
    this.max = max;
  }

  get count(): number {
    return this.sessions.size;
  }

  /** Loads the stored sessions. */
  load(stored: Iterable<readonly [Uint8Array, Uint8Array]>): void {
    this.sessions.clear();
    for (const [, value] of stored) {
      const [id, used, received, flat] = this.codec.decode(value) as [number, number, number, readonly unknown[]];
      const outcomes = new Map<number, AppliedOutcome>();
      for (let at = 0; at < flat.length; at += 4) {
        const [sequence, index, term, outcome] = flat.slice(at, at + 4) as [number, number, number, CommandOutcome];
        outcomes.set(sequence, { index, term, outcome });
      }
      this.sessions.set(id, { used, received, outcomes });
    }
  }

  /** Opens a session, whose id is the index of its first entry. @returns the changes to store */
  open(index: number): StoredChange[] {
    const changes: StoredChange[] = [];
    this.sessions.set(index, { used: index, received: 1, outcomes: new Map() });
    changes.push(this.stored(index));
    if (this.sessions.size <= this.max) return changes;
    let oldest = index;
    for (const [id, { used }] of this.sessions) {
      if (used < (this.sessions.get(oldest) as Session).used) oldest = id;
    }
    this.sessions.delete(oldest);
    changes.push({ key: sessionKey(oldest), value: undefined });
    return changes;
  }

  /**
   * Returns what is known about a command. Commands of an expired session must not be applied, because they may have
   * been applied before.
   */
  find({ session, sequence }: CommandId): SessionAnswer {
    const found = this.sessions.get(session);
    if (found === undefined) return "expired";
    return found.outcomes.get(sequence) ?? (sequence < found.received ? "stale" : "new");
  }

  /** Remembers the result of a command. @returns the changes to store */
  add({ session, sequence, received }: CommandOrigin, applied: AppliedOutcome): StoredChange[] {
    const found = this.sessions.get(session);
    if (found === undefined) return [];
    found.used = applied.index;
    found.received = Math.max(found.received, received);
    for (const each of found.outcomes.keys()) if (each < found.received) found.outcomes.delete(each);
    found.outcomes.set(sequence, applied);
    return [this.stored(session)];
  }

  /** The commands whose results are remembered. */
  commands(): CommandId[] {
    return [...this.sessions].flatMap(([session, { outcomes }]) =>
      [...outcomes.keys()].map((sequence) => ({ session, sequence })),
    );
  }

  /**
   * Returns a session whose `used` index is older than one of its results, which would be a bug: the session could be
   * evicted before sessions that have been idle for longer.
   */
  get neglected(): number | undefined {
    for (const [id, { used, outcomes }] of this.sessions) {
      for (const { index } of outcomes.values()) if (index > used) return id;
    }
    return undefined;
  }

  /** All sessions in a fixed order, for comparison with those of other nodes. */
  content(): unknown {
    return inOrder(this.sessions).map(([id, { used, received, outcomes }]) => [id, used, received, inOrder(outcomes)]);
  }

  private stored(id: number): StoredChange {
    const { used, received, outcomes } = this.sessions.get(id) as Session;
    const flat: unknown[] = [];
    for (const [sequence, { index, term, outcome }] of outcomes) flat.push(sequence, index, term, outcome);
    return { key: sessionKey(id), value: this.codec.encode([id, used, received, flat]) };
  }
}

/** The entries of a map by number. Loading a map from the database changes its order. */
export function inOrder<T>(map: ReadonlyMap<number, T>): (readonly [number, T])[] {
  return [...map].sort(([a], [b]) => a - b);
}

/** This prefix places sessions after all registers (see topologies/operations/stored-values.ts). */
const LETTER = "x";

export const SESSION_KEYS: { readonly gte: Uint8Array; readonly lt: Uint8Array } = (() => ({
  gte: Uint8Array.of(0xff, LETTER.charCodeAt(0)),
  lt: Uint8Array.of(0xff, LETTER.charCodeAt(0) + 1),
}))();

function sessionKey(id: number): Uint8Array {
  const name = encodeUtf8(LETTER + String(id));
  const key = new Uint8Array(1 + name.length);
  key[0] = 0xff;
  key.set(name, 1);
  return key;
}
