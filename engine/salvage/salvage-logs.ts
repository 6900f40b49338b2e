import type { EngineContext } from "../base/context.ts";
import { logName, parseFileName } from "../base/file-names.ts";
import { fragmentLogNumber, fragmentType, FragmentType, LOG_BLOCK_BYTES, LOG_HEADER_BYTES } from "../log/log-format.ts";
import { LogReader } from "../log/log-reader.ts";
import { Memtable } from "../memtable.ts";
import { expectedLog } from "../needed-logs.ts";
import type { VersionState } from "../version/version-state.ts";
import { batchCount, batchSequence } from "../write-batch.ts";
import { ignoreDamage, type LostRange, type Pace, readDamagedFile, readerOf } from "./damaged-files.ts";

/** Collects the intact records of the logs that a state needs. A lost record can have changed any key. */
export async function salvageLogs(
  context: EngineContext,
  state: VersionState,
  names: readonly string[],
  pace: Pace,
): Promise<{ content: Memtable; lost: LostRange[] }> {
  const content = new Memtable();
  const lost: LostRange[] = [];
  const numbers = state.closedLogs?.map(({ number }) => number) ?? [state.logNumber];
  const needed = numbers.filter((number) => number > 0).map(logName);
  const logs = [...new Set([...needed, ...names])]
    .flatMap((file) => {
      const { kind, number = 0 } = parseFileName(file) ?? {};
      return (kind === "log" || kind === "next-log") && number >= state.logNumber ? [{ file, number }] : [];
    })
    .sort((a, b) => a.number - b.number);
  let next: number | undefined;
  for (const { file, number } of logs) {
    const bytes = await readDamagedFile(context, file);
    if (bytes === undefined) {
      lost.push({ file, cause: "missing" });
      continue;
    }
    const { session, size } = expectedLog(state, number);
    const open = (start: number): LogReader => new LogReader(readerOf(bytes), file, number, "complete", start);
    if (await isForeign(open, session)) {
      lost.push({ file, cause: "foreign" });
      continue;
    }
    let isWhole = true;
    for await (const record of intactRecords(open, bytes, size)) {
      await pace(record?.length ?? LOG_BLOCK_BYTES);
      if (record === undefined || (next !== undefined && batchSequence(record) !== next)) isWhole = false;
      if (record === undefined) continue;
      next = batchSequence(record) + batchCount(record);
      content.addBatch(record);
    }
    if (!isWhole) lost.push({ file, cause: "damaged" });
  }
  return { content, lost };
}

/** Whether the log's beginning is intact, and names another session than the manifest does. */
async function isForeign(open: (start: number) => LogReader, session: number | undefined): Promise<boolean> {
  const [trusting, checking] = [open(0), open(0).expect({ session })];
  for (const reader of [trusting, checking]) await reader.next().catch(ignoreDamage);
  return checking.offset < trusting.offset;
}

/**
 * Yields the records of a log, and undefined for each place that is damaged.
 *
 * @param size where the log ended when it was closed
 */
async function* intactRecords(
  open: (start: number) => LogReader,
  bytes: Uint8Array,
  size: number | undefined,
): AsyncGenerator<Uint8Array | undefined> {
  for (let start = 0; ;) {
    const reader = open(start).expect({ size });
    try {
      for (let record = await reader.next(); record !== undefined; record = await reader.next()) yield record;
      return;
    } catch (error) {
      ignoreDamage(error);
    }
    // A log that is in use has zeros after its last record.
    if (size === undefined && bytes.subarray(reader.offset).every((byte) => byte === 0)) return;
    yield undefined;
    start = nextRecord(bytes, reader.offset + 1, reader.number);
    if (start === bytes.length) return;
  }
}

/** Finds the next offset whose bytes look like the beginning of a record of this log. */
function nextRecord(bytes: Uint8Array, from: number, number: number): number {
  for (let at = from; at + LOG_HEADER_BYTES <= bytes.length; at++) {
    const type = fragmentType(bytes, at);
    const begins = type === FragmentType.FULL || type === FragmentType.FIRST;
    if (begins && fragmentLogNumber(bytes, at) === number >>> 0) return at;
  }
  return bytes.length;
}
