import { ReadPoints } from "./base/read-points.ts";
import type { Memtable } from "./memtable.ts";
import { withoutRedundant } from "./table/range-tombstones.ts";
import type { DatabaseContext } from "./parts.ts";
import type { TableProperties } from "./table/table-file.ts";

/** Writes a memtable to a table of level 0. */
export class FlushJob {
  private readonly context: DatabaseContext;
  private readonly readPoints: ReadPoints;
  private readonly isShortLived: boolean;

  /** @param isShortLived whether a compaction is about to rewrite the table, so that compressing it would be in vain */
  constructor(context: DatabaseContext, readPoints = new ReadPoints(), isShortLived = false) {
    this.isShortLived = isShortLived;
    this.readPoints = readPoints;
    this.context = context;
  }

  /**
   * Writes the table with this number. Resolves when it is durable, including its name, so that the manifest may name
   * it.
   */
  async run(memtable: Memtable, number: number): Promise<TableProperties> {
    const { context } = this;
    context.trace({ kind: "flush-started", file: number, entries: memtable.count });
    const table = await this.writeTable(memtable, number);
    context.counters.flushes++;
    context.counters.flushedBytes += table.size;
    context.trace({ kind: "flush-finished", file: number, entries: table.entries, bytes: table.size });
    return table;
  }

  /**
   * Makes the table's name durable. Without this sync, a power loss can take a table that the manifest names, after its
   * log was deleted.
   */
  protected syncDirectory(): Promise<void> {
    return this.context.fs.syncDirectory(this.context.directory);
  }

  private async writeTable(memtable: Memtable, number: number): Promise<TableProperties> {
    const builder = await this.context.parts.TableBuilder.create(this.context, number);
    if (this.isShortLived) builder.compression = "none";
    // The name exists now, so its sync need not wait for the content.
    const named = this.syncDirectory();
    // If writing fails first, that is the error to report.
    named.catch(() => undefined);
    const iterator = memtable.iterator();
    try {
      for (void iterator.first(); iterator.valid; void iterator.next()) {
        const pending = builder.add(iterator.entry);
        if (pending !== undefined) await pending;
      }
      for (const tombstone of withoutRedundant(memtable.tombstones, this.readPoints))
        builder.addRangeDeletion(tombstone);
      const table = await builder.finish();
      await named;
      return table;
    } catch (error) {
      await named.catch(() => undefined);
      await builder.abandon();
      throw error;
    } finally {
      iterator.close();
    }
  }
}
