import type { Codec } from "../../../host/codec.ts";
import type { Recorder } from "../../../host/host.ts";
import { type Change, effectOf, keysToRead, type Found, type KeyedOperation } from "../../operations/effect.ts";
import { kindOf, keysText } from "../../operations/operation.ts";
import type { LogEntry } from "../../replication/position.ts";
import type { ReplicatedStore, StoreContent } from "../../replication/replicated-store.ts";
import { encodeStoredChanges, storedChange, type StoredChange } from "../../replication/stored-changes.ts";
import { storedKey, type StoredKind } from "../../operations/stored-values.ts";
import { type Command, type CommandId, decodeCommand } from "./command.ts";
import { type Configuration, decodeConfiguration } from "../core/configuration.ts";
import type { Entry } from "../core/entry.ts";
import { type AppliedOutcome, type CommandOutcome, type Sessions, SESSION_KEYS } from "./sessions.ts";

/** This prefix places the key after all registers (see topologies/operations/stored-values.ts). */
const CONFIGURATION_KEY: Uint8Array = (() => Uint8Array.of(0xff, "m".charCodeAt(0)))();

/** The values written by earlier entries of the same batch, by {@link nameOf}. */
export type Overlay = Map<string, Uint8Array | undefined>;

/** What invariants read of a state machine. */
export interface MachineInspection {
  /** Returns what is kept in memory besides the data, part by part, for comparison with other nodes. */
  readonly memory: () => Readonly<Record<string, unknown>>;
  /** Returns the commands whose results are remembered, because their clients may repeat them. */
  readonly answeredCommands: () => readonly CommandId[];
  /** Reports whether a command would be carried out, because nothing shows that it has been. */
  readonly countsAsNew: (command: CommandId) => boolean;
  /** See {@link Sessions.neglected}. */
  readonly neglectedSession: () => number | undefined;
}

/**
 * Applies the log to the data. Commands are evaluated in log order on the result of the commands before them, so all
 * nodes arrive at the same state. Data, sessions, configuration and applied position change in one atomic write.
 */
export class StateMachine {
  readonly store: ReplicatedStore;
  protected readonly sessions: Sessions;
  private readonly codec: Codec;
  private readonly recorder: Recorder | undefined;
  private applying_ = false;

  /** @param sessions an empty cache, which {@link load} fills */
  constructor(store: ReplicatedStore, sessions: Sessions, codec: Codec, recorder?: Recorder) {
    this.recorder = recorder;
    this.store = store;
    this.sessions = sessions;
    this.codec = codec;
  }

  /** Loads the sessions into memory. @throws any error of the engine's reads */
  async load(): Promise<void> {
    const stored: [Uint8Array, Uint8Array][] = [];
    for await (const [key, value] of this.store.database.iterator(SESSION_KEYS)) stored.push([key, value]);
    this.sessions.load(stored);
  }

  /** Returns the latest configuration that was applied; undefined if it never changed. */
  async configuration(): Promise<Configuration | undefined> {
    const stored = await this.store.database.get(CONFIGURATION_KEY);
    return stored === undefined ? undefined : decodeConfiguration(this.codec, stored);
  }

  /** Whether entries are being applied: then the memory may be ahead of the data. */
  get applying(): boolean {
    return this.applying_;
  }

  /** For invariants only. */
  inspect(): MachineInspection {
    const { sessions } = this;
    return {
      memory: () => ({ sessions: sessions.content() }),
      answeredCommands: () => sessions.commands(),
      countsAsNew: (command) => sessions.find(command) === "new",
      neglectedSession: () => sessions.neglected,
    };
  }

  /** Reads and checks all data. @throws DigestError, and any error of the engine's reads */
  checkedContent(): Promise<StoreContent> {
    return this.store.checkedContent();
  }

  /**
   * Applies entries atomically.
   *
   * @returns the results in the order of the entries; undefined for entries that no client proposed
   * @throws MalformedCommandError, StoredValueError, and any error of the store
   */
  async apply(entries: readonly Entry[]): Promise<readonly (AppliedOutcome | undefined)[]> {
    this.applying_ = true;
    const overlay: Overlay = new Map();
    const outcomes: (AppliedOutcome | undefined)[] = [];
    const changed: LogEntry[] = [];
    for (const entry of entries) {
      const { index, term, kind, payload } = entry;
      const changes: StoredChange[] = [];
      let outcome: AppliedOutcome | undefined;
      if (kind === "configuration") changes.push({ key: CONFIGURATION_KEY, value: payload });
      else if (kind === "normal") outcome = await this.carryOut(entry, changes, overlay);
      outcomes.push(outcome);
      changed.push({ epoch: term, lsn: index, payload: encodeStoredChanges(changes) });
    }
    await this.store.apply(changed);
    this.applying_ = false;
    return outcomes;
  }

  /** Reports whether a command must be applied. It must not if it was applied before, or if that is unknown. */
  protected isNew(command: Extract<Command, { readonly kind: "operation" }>): boolean {
    return command.origin === undefined || this.sessions.find(command.origin) === "new";
  }

  /**
   * Applies the command of an entry.
   *
   * @param changes receives the changes to store
   * @throws MalformedCommandError, StoredValueError, and any error of the engine's reads
   */
  protected async carryOut(
    { index, term, payload }: Entry,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<AppliedOutcome> {
    const command = decodeCommand(this.codec, index, payload);
    if (command.kind === "open-session") {
      changes.push(...this.sessions.open(index));
      return { index, term, outcome: { ok: true, value: index } };
    }
    const { origin, operation } = command;
    const isRepeated = origin !== undefined && !this.isNew(command);
    this.recorder?.decided("command", isRepeated ? "skipped" : "applied", {
      command: operation.op,
      index,
      keys: keysText(operation),
      change: origin && `${origin.session}.${origin.sequence}`,
      inSession: origin && sessionAnswerText(this.sessions.find(origin)),
    });
    if (isRepeated) {
      const known = this.sessions.find(origin);
      return typeof known === "object" ? known : { index, term, outcome: refusedSession(known === "expired") };
    }
    const outcome = await this.evaluate(operation, changes, overlay);
    const applied = { index, term, outcome };
    if (origin !== undefined) changes.push(...this.sessions.add(origin, applied));
    return applied;
  }

  private async evaluate(
    operation: KeyedOperation,
    changes: StoredChange[],
    overlay: Overlay,
  ): Promise<CommandOutcome> {
    const effect = effectOf(operation, await this.findAll(kindOf(operation), keysToRead(operation), overlay));
    if (effect.refused) return { ok: false, code: effect.code, message: effect.message };
    this.change(effect.changes, changes, overlay);
    return { ok: true, value: effect.value };
  }

  /** Records new values in the changes to store and in the overlay. */
  protected change(made: readonly Change[], changes: StoredChange[], overlay: Overlay): void {
    for (const change of made) {
      overlay.set(nameOf(change.kind, change.key), change.value);
      changes.push(storedChange(change));
    }
  }

  /** Returns the values of keys after all earlier entries. */
  protected async findAll(kind: StoredKind, keys: readonly string[], overlay: Overlay): Promise<Found> {
    const found = new Map<string, Uint8Array | undefined>();
    for (const key of keys) {
      const name = nameOf(kind, key);
      const held = overlay.has(name) ? overlay.get(name) : this.store.database.lookup(storedKey(kind, key));
      found.set(key, held instanceof Promise ? await held : held);
    }
    return found;
  }
}

/** Says in a word what a session knows about a command. */
export function sessionAnswerText(answer: string | object): string {
  return typeof answer === "string" ? answer : "answered";
}

function nameOf(kind: string, key: string): string {
  return `${kind} ${key}`;
}

function refusedSession(expired: boolean): CommandOutcome {
  return expired
    ? { ok: false, code: "session-expired", message: "too many newer clients; start a new session" }
    : { ok: false, code: "session-stale", message: "the session has moved on to later commands" };
}
