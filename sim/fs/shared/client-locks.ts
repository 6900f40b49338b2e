import { SECOND } from "../../../host/time.ts";
import { EventKind } from "../../event-kind.ts";
import { never } from "../../incarnation.ts";
import { systemCaller, type Caller } from "./remote-calls.ts";
import type { SharedClient } from "./shared-client.ts";
import type { LockOwner } from "./shared-protocol.ts";

/** Delay before retrying a lock that a server in its grace period refused (`NLMCLNT_GRACE_WAIT` in Linux). */
const GRACE_WAIT = 5 * SECOND;

/** A lock that this machine believes it holds. */
export interface ClientLock {
  readonly inode: number;
  readonly owner: LockOwner;
  readonly path: string;
  held: boolean;
}

/** Holds the locks of one machine's mount of a shared disk: renews leases and reclaims locks after a server restart. */
export class ClientLocks {
  private readonly client: SharedClient;
  private readonly held = new Set<ClientLock>();
  private renewPending = false;
  private nextOwner = 1;

  constructor(client: SharedClient) {
    this.client = client;
  }

  /** @throws Errno EAGAIN */
  async lock(inode: number, isShared: boolean, caller: Caller): Promise<ClientLock> {
    const { host, boot } = this.client.parts;
    const owner: LockOwner = { host, boot, id: this.nextOwner++, isShared };
    // Ask as the machine's operating system: a process that dies meanwhile must not leave an untracked lock.
    const asker: Caller = { ...caller, incarnation: undefined };
    while ((await this.client.ask({ kind: "lock", inode, owner, reclaims: false }, asker)).grace === true) {
      await this.waitForGrace();
      if (caller.incarnation?.alive === false) return never();
    }
    const lock: ClientLock = { inode, owner, path: caller.path, held: true };
    this.held.add(lock);
    if (caller.incarnation?.alive === false) await this.unlock(lock, { ...caller, incarnation: undefined });
    this.armRenewal();
    return lock;
  }

  async unlock(lock: ClientLock, caller: Caller): Promise<void> {
    lock.held = false;
    if (!this.held.delete(lock)) return;
    await this.client.ask({ kind: "unlock", inode: lock.inode, owner: lock.owner }, caller);
  }

  private waitForGrace(): Promise<void> {
    return new Promise((resolve) => {
      this.client.parts.kernel.complete(GRACE_WAIT, EventKind.DISK_LOCK, undefined, { fire: resolve });
    });
  }

  private armRenewal(): void {
    const { leaseTime } = this.client.options;
    if (leaseTime === undefined || this.renewPending) return;
    this.renewPending = true;
    const fire = (): void => {
      this.renewPending = false;
      if (this.client.dead || this.held.size === 0) return;
      void this.renew();
    };
    this.client.parts.kernel.complete(Math.floor(leaseTime / 3), EventKind.DISK_LOCK, undefined, { fire });
  }

  /**
   * Linux does not take an expired lock again, since others may have changed the file: see "Lost locks" in fcntl(2).
   */
  private async renew(): Promise<void> {
    const { calls, boot } = this.client.parts;
    const { expired = [] } = await calls.ask({ kind: "renew" }, systemCaller("flock"));
    for (const lock of [...this.held]) {
      if (expired.some((owner) => owner.boot === boot && owner.id === lock.owner.id)) this.lose(lock);
    }
    this.armRenewal();
  }

  /** Whether there are locks to reclaim from a restarted server. */
  get any(): boolean {
    return this.held.size > 0;
  }

  /** Reclaims all locks from a restarted server, which has forgotten them. */
  reclaimAll(): void {
    for (const lock of [...this.held]) void this.reclaim(lock);
  }

  /** Ends the mount's locks when the machine loses power. */
  end(): void {
    for (const lock of this.held) lock.held = false;
  }

  private async reclaim(lock: ClientLock): Promise<void> {
    const { inode, owner, path } = lock;
    const { code, grace = false } = await this.client.parts.calls.ask(
      { kind: "lock", inode, owner, reclaims: true },
      { ...systemCaller("flock"), path },
    );
    if (code !== undefined || grace) this.lose(lock);
  }

  /** Linux sends the holder no notice, so the holder goes on believing that it has the lock; see "Lost locks" in fcntl(2). */
  private lose(lock: ClientLock): void {
    if (!this.held.delete(lock)) return;
    this.client.trace({ kind: "lock-lost", path: lock.path });
  }
}
