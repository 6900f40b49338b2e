import type { EngineContext } from "./base/context.ts";
import type { EngineEvent } from "./base/events.ts";
import type { LookupResult } from "./base/internal-key.ts";
import { DatabaseIterator } from "./database-iterator.ts";
import type { IteratorOptions } from "./iterator-bounds.ts";
import type { Memtable } from "./memtable.ts";
import { RangeCoverage } from "./range-coverage.ts";
import { MergingIterator } from "./table/merging-iterator.ts";
import { joinNumbers } from "./table/table-file.ts";
import type { Version } from "./version/version.ts";

/** Reads from the tables of a version. Each holds the version until it ends, so that the files of its tables stay. */
export class HeldReads {
  private readonly context: EngineContext;
  private readonly onRelease: () => void;
  private readonly iterators = new Set<DatabaseIterator>();

  /** @param onRelease called after a read has released its version */
  constructor(context: EngineContext, onRelease: () => void) {
    this.context = context;
    this.onRelease = onRelease;
  }

  get hasIterators(): boolean {
    return this.iterators.size > 0;
  }

  /** Waits for the answer of a version to a get. */
  async value(version: Version, result: Promise<LookupResult>): Promise<Uint8Array | undefined> {
    version.acquire();
    try {
      return (await result) ?? undefined;
    } finally {
      version.release();
      if (this.context.host.recorder !== undefined) this.traceReleased(version);
      this.onRelease();
    }
  }

  /** Makes an iterator over memtables and a version as of a sequence number. */
  iterator(
    memtables: readonly Memtable[],
    version: Version,
    sequence: number,
    options: IteratorOptions,
  ): DatabaseIterator {
    const inMemory = memtables.map((memtable) => memtable.iterator(this.context.standalone));
    const merged = new MergingIterator([...inMemory, ...version.iterators()]);
    const coverage = new RangeCoverage(memtables, version.rangeDeletions, sequence, this.context.standalone);
    const iterator = new DatabaseIterator(this.context, merged, coverage, sequence, options, (closed) => {
      this.iterators.delete(closed);
      version.release();
      this.onRelease();
    });
    // Only now, since the iterator may refuse its options.
    version.acquire();
    this.iterators.add(iterator);
    return iterator;
  }

  closeIterators(): void {
    for (const iterator of [...this.iterators]) iterator.close();
  }

  /** Nothing else in a trace proves that a read was the reason why a replaced table stayed. */
  private traceReleased(version: Version): void {
    const files = version.files().filter(({ references }) => references === 0);
    if (files.length === 0) return;
    // An event of the node itself would make the digest of a recorded run differ from that of the same run in a search.
    const { host, directory } = this.context;
    const event: EngineEvent = { kind: "tables-released", version: version.number, files: joinNumbers(files) };
    host.recorder?.trace({ ...event, database: directory });
  }
}
