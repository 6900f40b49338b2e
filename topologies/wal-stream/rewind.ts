import type { Position } from "../replication/position.ts";
import { decodeChanges } from "../replication/stored-changes.ts";
import { trace } from "./events.ts";
import type { LocalCopy } from "./local-copy.ts";
import { WAL_STREAM_MARKS } from "./marks.ts";
import type { NodeContext } from "./node-context.ts";
import type { Fetched } from "./stream-protocol.ts";

/** The primary to whose timeline the node switches. */
export interface RewindSource {
  readonly epoch: number;
  /** Returns the values of keys on the primary at a single moment, or undefined if the connection ends. */
  fetch(keys: readonly Uint8Array[]): Promise<Fetched | undefined>;
}

/**
 * Takes a node's data back to the point at which its log diverged from the primary's, like pg_rewind. Keys that the
 * diverged entries changed get their values from the primary at a later position. The data is consistent again once the
 * node has applied all entries up to that position.
 */
export class Rewind {
  protected readonly context: NodeContext;
  protected readonly copy: LocalCopy;

  constructor(context: NodeContext, copy: LocalCopy) {
    this.context = context;
    this.copy = copy;
  }

  /**
   * @param ancestor the LSN of the last common entry
   * @returns why the rewind is impossible, so that all data must be copied; undefined if it is done
   * @throws any error of reading, writing and fetching; the log then still has its old end, or the rewind is only
   *   partly durable
   */
  async run(ancestor: number, source: RewindSource): Promise<string | undefined> {
    const { context, copy } = this;
    const { log, store } = copy;
    // Wait for entries that an earlier stream, or this node as primary, is still applying.
    await copy.quiet();
    if (ancestor < log.base.lsn) return "the log does not go back so far";
    if (!copy.consistent) return "an earlier rewind was never completed";
    const { applied, last } = { applied: store.applied, last: log.last };
    context.host.recorder?.decided("log", "truncated", {
      index: ancestor + 1,
      lastIndex: last.lsn,
      applied: applied.lsn,
    });
    let undone = 0;
    if (applied.lsn > ancestor) {
      const keys = await this.keysChanged(ancestor + 1, applied.lsn);
      if (keys === undefined) return `more than ${context.settings.rewoundKeys} keys were changed since`;
      const fetched = await source.fetch(keys);
      if (fetched === undefined) return undefined;
      if (fetched.at < ancestor) return "the primary is not so far itself";
      const at: Position = { epoch: log.epochAt(ancestor) ?? 0, lsn: ancestor };
      // Make this durable before truncating the log, because only the log shows which keys have diverged.
      await copy.overwrite(fetched.changes, at, { epoch: source.epoch, lsn: fetched.at });
      undone = keys.length;
      context.host.trace(WAL_STREAM_MARKS.changesUndone.event);
    }
    await this.truncate(ancestor);
    trace(context.host, {
      kind: "rewound",
      from: last.lsn,
      to: ancestor,
      keys: undone,
      consistentFrom: copy.consistentFrom.lsn,
    });
    return undefined;
  }

  /** Removes the diverged entries from the log. */
  private truncate(ancestor: number): Promise<void> {
    return this.copy.log.truncateAfter(ancestor);
  }

  /** Returns the keys that the entries change, without duplicates, or undefined if there are too many. */
  private async keysChanged(from: number, to: number): Promise<Uint8Array[] | undefined> {
    const keys = new Map<string, Uint8Array>();
    const { frameBytes: maxBytes, rewoundKeys } = this.context.settings;
    for (let next = from; next <= to;) {
      const entries = await this.copy.log.entries(next, { maxBytes, to });
      for (const { payload } of entries) for (const { key } of decodeChanges(payload)) keys.set(key.join(), key);
      if (keys.size > rewoundKeys) return undefined;
      next += entries.length;
    }
    return [...keys.values()];
  }
}
