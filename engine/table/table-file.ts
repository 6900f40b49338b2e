import { compareBytes } from "../base/bytes.ts";
import { tableName } from "../base/file-names.ts";
import { type InternalKey, isBoundBefore } from "../base/internal-key.ts";

/** What the manifest records about a table. */
export interface TableProperties {
  readonly number: number;
  /** Bytes of the file. */
  readonly size: number;
  /** Entries of single keys, deletions included. */
  readonly entries: number;
  readonly deletions: number;
  readonly rangeDeletions: number;
  /** The range of keys includes those of the range deletes. */
  readonly smallest: InternalKey;
  /** If a range delete reaches furthest, this is the bound just before its end: see boundBefore. */
  readonly largest: InternalKey;
  readonly smallestSequence: number;
  readonly largestSequence: number;
  /** Identifies the content: see table-format.ts. Tables of format 1 of the database have none. */
  readonly checksum?: number | undefined;
}

/** A table that versions refer to. */
export class TableFile implements TableProperties {
  readonly number: number;
  readonly size: number;
  readonly entries: number;
  readonly deletions: number;
  readonly rangeDeletions: number;
  readonly smallest: InternalKey;
  readonly largest: InternalKey;
  readonly smallestSequence: number;
  readonly largestSequence: number;
  readonly checksum: number | undefined;
  /** Versions in use that name this table. */
  references = 0;

  constructor(properties: TableProperties) {
    this.number = properties.number;
    this.size = properties.size;
    this.entries = properties.entries;
    this.deletions = properties.deletions;
    this.rangeDeletions = properties.rangeDeletions;
    this.smallest = properties.smallest;
    this.largest = properties.largest;
    this.smallestSequence = properties.smallestSequence;
    this.largestSequence = properties.largestSequence;
    this.checksum = properties.checksum;
  }

  /** The file's name within the database's directory. */
  get name(): string {
    return tableName(this.number);
  }

  /** Whether the table's range of user keys contains `key`. */
  mayContain(key: Uint8Array): boolean {
    return compareBytes(key, this.smallest.userKey) >= 0 && !this.endsBefore(key);
  }

  /** Whether all of the table's user keys come before `key`. */
  endsBefore(key: Uint8Array): boolean {
    const order = compareBytes(this.largest.userKey, key);
    return order < 0 || (order === 0 && isBoundBefore(this.largest));
  }

  /** Whether the table's range of user keys overlaps [from, to]; an undefined end is open. */
  overlaps(from: Uint8Array | undefined, to: Uint8Array | undefined): boolean {
    if (from !== undefined && this.endsBefore(from)) return false;
    return to === undefined || compareBytes(this.smallest.userKey, to) <= 0;
  }
}

/** Lists table numbers in order for a trace event: "4,5,6". */
export function joinNumbers(files: readonly { readonly number: number }[]): string {
  return files
    .map((file) => file.number)
    .sort((a, b) => a - b)
    .join(",");
}

export function totalSize(files: readonly { readonly size: number }[]): number {
  let total = 0;
  for (const file of files) total += file.size;
  return total;
}

/** Finds the table of a sorted, disjoint level whose range contains `key`. */
export function findTable(files: readonly TableFile[], key: Uint8Array): TableFile | undefined {
  let low = 0;
  let high = files.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((files[middle] as TableFile).endsBefore(key)) low = middle + 1;
    else high = middle;
  }
  const file = files[low];
  return file !== undefined && compareBytes(file.smallest.userKey, key) <= 0 ? file : undefined;
}
