import { NO_BYTES } from "../base/bytes.ts";
import type { EngineContext } from "../base/context.ts";
import { tableName } from "../base/file-names.ts";
import { compareInternalKeys, Entry, EntryType, type InternalKey } from "../base/internal-key.ts";
import { Memtable } from "../memtable.ts";
import type { Block } from "../table/block.ts";
import { BlockCursor } from "../table/block-cursor.ts";
import type { TableFile } from "../table/table-file.ts";
import { decodeFooter, type Footer, FOOTER_BYTES } from "../table/table-format.ts";
import { ignoreDamage, type LostRange, type Pace, readDamagedFile } from "./damaged-files.ts";
import { IntactBlocks } from "./intact-blocks.ts";

/** What is left of a table. */
export interface SalvagedTable {
  readonly content: Memtable;
  /** Empty for a table that the manifest does not name. */
  readonly lost: readonly LostRange[];
}

/** Reads the intact blocks of a table. @param recorded what the manifest says about it, if anything */
export async function salvageTable(
  context: EngineContext,
  number: number,
  recorded: TableFile | undefined,
  pace: Pace,
): Promise<SalvagedTable> {
  const file = tableName(number);
  const range = (cause: LostRange["cause"], { after, before }: Gap = {}): LostRange[] =>
    recorded === undefined
      ? []
      : [{ file, cause, gte: after ?? recorded.smallest.userKey, lte: before ?? recorded.largest.userKey }];
  const bytes = await readDamagedFile(context, file);
  if (bytes === undefined) return { content: new Memtable(), lost: range("missing") };
  const footer = readFooter(bytes, file);
  const blocks = new IntactBlocks(bytes, file, number, recorded);
  const listed = footer && blocks.list(footer);
  const { content, gaps, fits } = await collect(
    listed ?? blocks.search((recorded?.size ?? bytes.length) - FOOTER_BYTES, pace),
    recorded,
    pace,
  );
  if (recorded === undefined) return { content, lost: [] };

  const checksum = footer && blocks.identify(footer);
  const hasOtherFooter = footer !== undefined && (footer.tableNumber !== number || bytes.length !== recorded.size);
  const hasOtherIndex = checksum !== undefined && recorded.checksum !== undefined && checksum !== recorded.checksum;
  if (hasOtherFooter || hasOtherIndex || !fits) return { content: new Memtable(), lost: range("foreign") };
  // A lost range delete can have covered any part of the table.
  if (content.tombstones.length < recorded.rangeDeletions) return { content, lost: range("damaged") };
  if (content.count - content.tombstones.length === recorded.entries) return { content, lost: [] };
  return { content, lost: gaps.length === 0 ? range("damaged") : gaps.flatMap((gap) => range("damaged", gap)) };
}

/** The intact keys around damaged blocks. Other versions of these two keys may have been in those blocks. */
interface Gap {
  readonly after?: Uint8Array | undefined;
  before?: Uint8Array;
}

/** Collects the entries of a table's blocks, and finds out whether they can be those of the recorded table. */
async function collect(
  blocks: Iterable<Block | undefined> | AsyncIterable<Block | undefined>,
  recorded: TableFile | undefined,
  pace: Pace,
): Promise<{ content: Memtable; gaps: Gap[]; fits: boolean }> {
  const content = new Memtable();
  const gaps: Gap[] = [];
  const entry = new Entry(NO_BYTES);
  const cursor = new BlockCursor(entry);
  let last: InternalKey | undefined;
  let open: Gap | undefined;
  let fits = true;
  for await (const block of blocks) {
    if (block === undefined) {
      // After the table's last entry, a gap has only its filter and index.
      const isEnd = last && recorded && compareInternalKeys(last, recorded.largest) === 0;
      if (open === undefined && isEnd !== true) gaps.push((open = { after: last?.userKey }));
      continue;
    }
    await pace(block.bytes.length);
    cursor.open(block);
    for (cursor.first(); cursor.valid; cursor.next()) {
      const { sequence, type } = entry;
      const key = entry.copyKey();
      const data = new Uint8Array(key.length + entry.valueEnd - entry.valueStart);
      data.set(key);
      data.set(entry.valueData.subarray(entry.valueStart, entry.valueEnd), key.length);
      content.add(sequence, type, data, 0, key.length, key.length, data.length);
      if (recorded !== undefined) {
        fits &&=
          sequence >= recorded.smallestSequence && sequence <= recorded.largestSequence && recorded.mayContain(key);
      }
      if (type === EntryType.RANGE_DELETION) continue;
      if (open !== undefined) open.before = key;
      open = undefined;
      last = { userKey: key, sequence, type: type as EntryType };
    }
  }
  return { content, gaps, fits };
}

function readFooter(bytes: Uint8Array, file: string): Footer | undefined {
  const at = bytes.length - FOOTER_BYTES;
  try {
    return at < 0 ? undefined : decodeFooter(bytes, at, file, at);
  } catch (error) {
    return ignoreDamage(error);
  }
}
