import { Condition, NO_BYTES } from "../../engine/index.ts";
import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import { waitUntil } from "../blocks/tasks.ts";
import { effectOf, type KeyedOperation } from "../operations/effect.ts";
import { KeyLocks } from "../operations/key-locks.ts";
import { isBlind, keysOf } from "../operations/operation.ts";
import { positionOf } from "../operations/position.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { findKeys } from "../operations/read-operation.ts";
import { failed, uncertain } from "../operations/refusal.ts";
import type { LogEntry, Position } from "../replication/position.ts";
import type { ReplicatedStore } from "../replication/replicated-store.ts";
import { encodeChanges } from "../replication/stored-changes.ts";
import { notPrimary } from "../clients/routed-client.ts";
import { trace } from "./events.ts";

/** Makes entries durable after a position. Returns false if it cannot tell whether it did, as when it was fenced. */
export type Commit = (after: Position, entries: readonly LogEntry[]) => Promise<boolean>;

interface WaitingChange {
  readonly payload: Uint8Array;
  /** Receives the change's position, or the reply if it was not acknowledged. */
  readonly settle: (outcome: number | ClientReply) => void;
}

/**
 * Executes clients' changes, each atomically: a change holds the locks of its keys from its reads until it is visible.
 * It becomes visible only once it is durable. The changes that arrive during one commit share the next.
 */
export class Primary {
  readonly store: ReplicatedStore;
  /** The last entry when the node became the primary. */
  readonly start: Position;
  private readonly host: Host;
  private readonly locks = new KeyLocks();
  private readonly arrived = new Condition();
  private waiting: WaitingChange[] = [];
  private isOver = false;

  constructor(host: Host, store: ReplicatedStore) {
    this.host = host;
    this.store = store;
    this.start = store.applied;
  }

  /** @throws any error of the engine's reads */
  async execute(operation: KeyedOperation): Promise<ClientReply> {
    const { locks, store } = this;
    const keys = keysOf(operation);
    // Changes that read nothing may run concurrently on the same key: the later one in the log wins.
    const mode = isBlind(operation) ? "shared" : "exclusive";
    if (!locks.tryAcquire(keys, mode)) await locks.acquire(keys, mode);
    try {
      const seen = positionOf(store.visible.epoch, store.visible.lsn);
      const effect = effectOf(operation, await findKeys(store.database, operation));
      if (this.isOver) return notPrimary();
      if (effect.refused) return failed(effect.code, effect.message);
      const { value, changes } = effect;
      if (changes.length === 0) return { ok: true, value, position: seen };
      const outcome = await new Promise<number | ClientReply>((settle) => {
        this.waiting.push({ payload: encodeChanges(changes), settle });
        this.arrived.notify();
      });
      return typeof outcome === "number" ? { ok: true, value, position: outcome } : outcome;
    } finally {
      locks.release(keys);
    }
  }

  /**
   * Commits changes until a commit fails, or until {@link stop}.
   *
   * @param onApplied called after each commit, once its changes are visible
   * @param heartbeat an empty entry is committed if no commit has begun for this long. By default, none is
   * @throws any error of the commit or the engine
   */
  async run(commit: Commit, onApplied: () => void, heartbeat?: Duration): Promise<void> {
    const { host, store } = this;
    let group: WaitingChange[] = [];
    try {
      for (let began = host.clock.monotonic(); ;) {
        await this.untilWaiting(heartbeat === undefined ? undefined : began + heartbeat - host.clock.monotonic());
        if (this.isOver) return;
        began = host.clock.monotonic();
        [group, this.waiting] = [this.waiting, []];
        const { epoch, lsn } = store.applied;
        const payloads = group.length === 0 ? [NO_BYTES] : group.map(({ payload }) => payload);
        const entries = payloads.map((payload, at) => ({ epoch, lsn: lsn + 1 + at, payload }));
        if (!(await commit({ epoch, lsn }, entries))) return;
        await store.apply(entries);
        trace(host, { kind: "applied", ...store.applied });
        for (const [at, { settle }] of group.splice(0).entries()) settle(positionOf(epoch, lsn + 1 + at));
        onApplied();
      }
    } finally {
      this.isOver = true;
      for (const { settle } of group)
        settle(uncertain("write-failed", "the node was replaced, or its disk has failed"));
      for (const { settle } of this.waiting) settle(notPrimary());
    }
  }

  stop(): void {
    this.isOver = true;
    this.arrived.notify();
  }

  private async untilWaiting(timeout: Duration | undefined): Promise<void> {
    const isWaiting = (): boolean => this.waiting.length > 0 || this.isOver;
    if (timeout !== undefined) await waitUntil(this.host, this.arrived, isWaiting, Math.max(0, timeout));
    else while (!isWaiting()) await this.arrived.wait();
  }
}
