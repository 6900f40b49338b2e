import { CorruptionError, type LogReader, type LogTail, MalformedBytesError } from "../../engine/index.ts";
import { type FileHandle, OpenFlag } from "../../host/file-system.ts";
import { type LogContext, segmentPath } from "./log-context.ts";
import { LogCorruptionError } from "./log-errors.ts";
import { decodeEntry, decodeHeader, type SegmentHeader, type SegmentName } from "./log-segment.ts";
import type { LogEntry, Position } from "./position.ts";

/** Reads and validates the header and entries of a segment. The caller must close it. */
export class SegmentReader {
  protected readonly context: LogContext;
  private readonly handle: FileHandle;
  private readonly log: LogReader;
  /** The last entry read; undefined before the first. */
  private last: Position | undefined;
  private at = 0;

  private constructor(context: LogContext, handle: FileHandle, log: LogReader) {
    this.context = context;
    this.handle = handle;
    this.log = log;
  }

  /**
   * @param tail how the segment may end
   * @param start an offset that a {@link LogSegment} has remembered, or 0 to start with the header
   */
  static async open(
    context: LogContext,
    { name, generation }: SegmentName,
    tail: LogTail,
    start = 0,
  ): Promise<SegmentReader> {
    const handle = await context.fs.open(segmentPath(context, name), OpenFlag.READ);
    return new SegmentReader(context, handle, new context.parts.LogReader(handle, name, generation, tail, start));
  }

  /** The offset of the last record read. */
  get recordOffset(): number {
    return this.at;
  }

  /** The offset after the last complete record. */
  get offset(): number {
    return this.log.offset;
  }

  /** The offset of the torn end, once it was found. */
  get tornAt(): number | undefined {
    return this.log.tornAt;
  }

  /**
   * Reads the header, which must be read first. Returns undefined if the segment ends before or within it.
   *
   * @throws LogCorruptionError
   */
  async header(): Promise<SegmentHeader | undefined> {
    const record = await this.record();
    if (record === undefined) return undefined;
    const header = this.decode(() => decodeHeader(record));
    if (typeof header === "string") throw this.corruption(header);
    this.last = header.base;
    return header;
  }

  /**
   * Returns the next entry, or undefined at the end of the segment.
   *
   * @throws LogCorruptionError
   */
  async next(): Promise<LogEntry | undefined> {
    const record = await this.record();
    if (record === undefined) return undefined;
    const entry = this.decode(() => decodeEntry(record));
    const { last } = this;
    if (last !== undefined && (entry.lsn !== last.lsn + 1 || entry.epoch < last.epoch)) {
      throw this.corruption(`it goes on with entry ${entry.epoch}/${entry.lsn}`);
    }
    this.last = entry;
    return entry;
  }

  /** Creates an error for damage at the current offset. */
  corruption(detail: string, options?: ErrorOptions): LogCorruptionError {
    const { last } = this;
    const healthy = last === undefined ? undefined : { epoch: last.epoch, lsn: last.lsn };
    return new LogCorruptionError(this.log.name, this.at, healthy, detail, options);
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  private async record(): Promise<Uint8Array | undefined> {
    this.at = this.log.offset;
    try {
      return await this.log.next();
    } catch (error) {
      if (!(error instanceof CorruptionError)) throw error;
      this.at = error.offset ?? this.at;
      throw this.corruption(error.detail, { cause: error });
    }
  }

  private decode<T>(decode: () => T): T {
    try {
      return decode();
    } catch (error) {
      if (error instanceof MalformedBytesError) throw this.corruption(error.message, { cause: error });
      throw error;
    }
  }
}
