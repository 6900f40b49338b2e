import { Mutex } from "../../../engine/base/mutex.ts";
import { SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import type { StoredKind } from "../../operations/stored-values.ts";
import type { ChangeId, StoredTexts } from "../command.ts";
import type { ShardOutcome } from "../outcome.ts";
import type { Router } from "./router.ts";
import type { Refusal } from "../shard-protocol.ts";

/** How long a release that nobody waits for is repeated, before other such releases get their turn. */
const RELEASE_TIMEOUT: Duration = 2 * SECOND;

/** The result of a settled change. */
export type Settled = Required<Pick<Extract<ShardOutcome, { readonly ok: true }>, "values" | "told">>;

/**
 * Ends changes that involve several groups, whoever began them: finds out their results, sends the groups the new
 * values, and releases the locks.
 */
export class ChangeSettler {
  private readonly router: Router;
  private readonly lateReleases = new Mutex();

  constructor(router: Router) {
    this.router = router;
  }

  /**
   * Asks the home group for the result of a change. If the change has not been carried out yet, it never will be.
   *
   * @returns undefined if there was no answer in time
   */
  async settle(change: ChangeId, until: MonotonicTime): Promise<Settled | undefined> {
    const { router } = this;
    while (!router.isOver(until)) {
      const { reply } = await router.ask(router.partOf(change.home).group, { do: "settle", change }, until);
      if (reply.ok) return reply as Settled;
      await router.pause();
    }
    return undefined;
  }

  /**
   * Releases a change's locks in the groups that own the keys now, and sends them the new values.
   *
   * @returns whether all groups have confirmed it in time
   */
  async release(
    change: ChangeId,
    kind: StoredKind,
    keys: readonly string[],
    values: StoredTexts,
    until: MonotonicTime,
  ): Promise<boolean> {
    const { router } = this;
    let left = keys;
    while (left.length > 0 && !router.isOver(until)) {
      const answers = await Promise.all(
        router.partsOf(left).map(async ({ group, keys: own }) => {
          const made = values.filter(([key]) => own.includes(key));
          const { reply } = await router.ask(group, { do: "release", change, kind, keys: own, values: made }, until);
          return reply.ok ? [] : own;
        }),
      );
      left = answers.flat();
      if (left.length > 0) await router.pause();
    }
    return left.length === 0;
  }

  /**
   * Like {@link release}, but without a time limit. Late releases are repeated one at a time. Each attempt adds an entry
   * to a group's log, so together they could keep a slow group from ever answering one of them in time.
   */
  async releaseEventually(
    change: ChangeId,
    kind: StoredKind,
    keys: readonly string[],
    values: StoredTexts,
  ): Promise<void> {
    const attempt = (): Promise<boolean> =>
      this.release(change, kind, keys, values, this.router.now() + RELEASE_TIMEOUT);
    let isReleased = await attempt();
    while (!isReleased) isReleased = await this.lateReleases.run(attempt);
  }

  /**
   * Waits before a request is repeated. If the same lock has blocked it for too long, settles the change that holds the
   * lock.
   */
  async wait(
    { holder }: Refusal,
    kind: StoredKind,
    keys: readonly string[],
    timeout: LockWait,
    until: MonotonicTime,
  ): Promise<void> {
    const { router } = this;
    if (holder !== undefined && timeout.isOver(holder, router.now())) {
      const settled = await this.settle(holder, until);
      if (settled !== undefined) await this.release(holder, kind, keys, settled.values, until);
    }
    await router.pause();
  }
}

/** Measures how long the same lock has blocked a request. */
export class LockWait {
  private readonly max: Duration;
  private holder = "";
  private since: MonotonicTime = 0;

  constructor(max: Duration) {
    this.max = max;
  }

  isOver({ session, sequence }: ChangeId, now: MonotonicTime): boolean {
    const holder = `${session}.${sequence}`;
    if (holder !== this.holder) [this.holder, this.since] = [holder, now];
    return now - this.since > this.max;
  }
}
