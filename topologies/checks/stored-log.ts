/** Finds where a log would end after a power loss, from the bytes on the disk and without the code that recovers it. */
import { getFixed32, getFixed64 } from "../../engine/base/coding.ts";
import { parseFileName } from "../../engine/base/file-names.ts";
import {
  fragmentLength,
  fragmentType,
  FragmentType,
  isFragmentType,
  LOG_BLOCK_BYTES,
  LOG_HEADER_BYTES,
} from "../../engine/log/log-format.ts";
import { BATCH_HEADER_BYTES } from "../../engine/write-batch.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { segmentsAmong } from "../replication/log-segment.ts";
import type { ReplicatedLog } from "../replication/replicated-log.ts";
import type { DurableDirectory, Speaker } from "../definition/step-invariant.ts";

/** A file of a log, as far as it has been read. */
interface LogFile {
  readonly name: string;
  /** Later files have higher numbers. */
  readonly number: number;
  /** The position of the first entry, if the file name gives it. Otherwise each batch stores its own position. */
  readonly first: number | undefined;
  offset: number;
  /** The position of its last complete record. */
  end: number | undefined;
}

/** Follows a log while one owner has it open, and reads each record once. */
export class StoredLog {
  private readonly directory: DurableDirectory;
  private readonly files = new Map<string, LogFile | undefined>();
  private readonly header = new Uint8Array(LOG_HEADER_BYTES);
  private readonly batch = new Uint8Array(BATCH_HEADER_BYTES);

  /** @param directory holds the segments of a replicated log, or a database with its write-ahead log */
  constructor(directory: DurableDirectory) {
    this.directory = directory;
  }

  /** Returns the last position in the newest file that has a record, or 0. */
  end(before = Infinity): number {
    let newest: LogFile | undefined;
    for (const name of this.directory.names()) {
      if (!this.files.has(name)) this.files.set(name, logFileNamed(name));
      const file = this.files.get(name);
      if (file !== undefined && file.number < before && file.number > (newest?.number ?? -1)) newest = file;
    }
    if (newest === undefined) return 0;
    this.readOn(newest);
    return newest.end ?? this.end(newest.number);
  }

  private readOn(file: LogFile): void {
    const { directory, header, batch } = this;
    const { name, first } = file;
    const size = directory.sizeOf(name);
    let filled = 0;
    for (let at = file.offset; ;) {
      const room = LOG_BLOCK_BYTES - (at % LOG_BLOCK_BYTES);
      if (room < LOG_HEADER_BYTES) at += room;
      if (at + LOG_HEADER_BYTES > size) return;
      directory.read(name, header, at);
      const type = fragmentType(header, 0);
      const length = fragmentLength(header, 0);
      at += LOG_HEADER_BYTES + length;
      if (!isFragmentType(type) || at > size) return;
      if (first === undefined) directory.read(name, batch.subarray(filled, (filled += length)), at - length);
      if (type !== FragmentType.FULL && type !== FragmentType.LAST) continue;
      if (first === undefined) file.end = getFixed64(batch, 0) + getFixed32(batch, 8) - 1;
      // The first record of a segment is its header.
      else file.end = file.end === undefined ? first - 1 : file.end + 1;
      file.offset = at;
      filled = 0;
    }
  }
}

function logFileNamed(name: string): LogFile | undefined {
  const [segment] = segmentsAmong([name]);
  const file = parseFileName(name);
  const number = file?.kind === "log" || file?.kind === "next-log" ? file.number : segment?.generation;
  return number === undefined ? undefined : { name, number, first: segment?.first, offset: 0, end: undefined };
}

/** The replicated logs of one run, as the disks of their nodes have them. */
export class StoredLogs {
  private readonly logs = new WeakMap<ReplicatedLog, StoredLog>();

  /** Returns the last durable entry. If a faulty disk has misled the node, returns the last one that it synced. */
  end(log: ReplicatedLog, speaker: Speaker): number {
    let stored = this.logs.get(log);
    if (stored === undefined) this.logs.set(log, (stored = new StoredLog(speaker.durable("local", log.directory))));
    const end = stored.end();
    return end !== log.synced && speaker.isMisled() ? log.synced : end;
  }

  /** Reports a node that confirms an entry which is not durable, although other nodes rely on its copy. */
  overstated(place: number, log: ReplicatedLog, speaker: Speaker): TraceEvent | undefined {
    const stored = this.end(log, speaker);
    return place > stored ? { kind: "invariant-position-overstated", host: speaker.host, place, stored } : undefined;
  }

  /** Reports a node that claims a shorter log than its disk holds. Successors are chosen by these claims. */
  understated(place: number, log: ReplicatedLog, speaker: Speaker): TraceEvent | undefined {
    const stored = this.end(log, speaker);
    return place < stored ? { kind: "invariant-position-understated", host: speaker.host, place, stored } : undefined;
  }
}
