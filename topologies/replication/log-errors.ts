import { type Position, positionText } from "./position.ts";

/** The base class of all errors that a {@link ReplicatedLog} throws. The underlying error is the `cause`. */
export abstract class LogError extends Error {}

/**
 * Stored entries are missing or differ from what was written. Nothing was truncated or repaired: the entries after
 * `healthy` may have been acknowledged, and only another copy can restore them.
 */
export class LogCorruptionError extends LogError {
  override readonly name = "LogCorruptionError";
  /** The segment's file name in the log's directory. */
  readonly segment: string;
  /** The byte offset of the damage, if known. */
  readonly offset: number | undefined;
  /** The last entry before the damage, if known. */
  readonly healthy: Position | undefined;
  readonly detail: string;

  constructor(
    segment: string,
    offset: number | undefined,
    healthy: Position | undefined,
    detail: string,
    options?: ErrorOptions,
  ) {
    const where = offset === undefined ? "" : ` at offset ${offset}`;
    const behind = healthy === undefined ? "" : `, behind entry ${positionText(healthy)}`;
    super(
      `corruption in log segment ${segment}${where}${behind}: ${detail}; get the entries from another copy`,
      options,
    );
    this.segment = segment;
    this.offset = offset;
    this.healthy = healthy;
    this.detail = detail;
  }
}

/** The requested entries have been removed from the log. */
export class LogTrimmedError extends LogError {
  override readonly name = "LogTrimmedError";
  readonly lsn: number;
  /** The lowest LSN in the log, or the next one if the log is empty. */
  readonly first: number;

  constructor(lsn: number, first: number) {
    super(`entry ${lsn} is no longer in the log, which begins at ${first}; begin with a copy of the data instead`);
    this.lsn = lsn;
    this.first = first;
  }
}

/** An entry does not continue the log: it leaves a gap, repeats an LSN, or has a lower epoch. Nothing was appended. */
export class LogOrderError extends LogError {
  override readonly name = "LogOrderError";
  readonly entry: Position;
  readonly last: Position;

  constructor(entry: Position, last: Position) {
    const next = `${last.lsn + 1} of an epoch of at least ${last.epoch}`;
    super(
      `entry ${positionText(entry)} does not continue a log that ends at ${positionText(last)}: it must be entry ${next}`,
    );
    this.entry = { epoch: entry.epoch, lsn: entry.lsn };
    this.last = last;
  }
}

/**
 * An earlier write or sync failed (the `cause`), so this instance writes no more. Only opening the log again shows what
 * the files contain. Entries that were not synced may be lost.
 */
export class LogFailedError extends LogError {
  override readonly name = "LogFailedError";

  constructor(directory: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(`the log in '${directory}' failed and accepts no entries until it is reopened: ${reason}`, { cause });
  }
}

/** The log was used after it was closed. */
export class LogClosedError extends LogError {
  override readonly name = "LogClosedError";

  constructor(directory: string) {
    super(`the log in '${directory}' is closed`);
  }
}
