import type { Pair } from "./stored-pairs.ts";

/** Bytes that are in no known format. `hex` shows the first of them. */
export type ContentBytes = Readonly<{ $bytes: number; hex: string }>;

/** Stands for so many items of a list, or fields of a map, that were cut off. */
export type ContentOmission = Readonly<{ $omitted: number }>;

/**
 * Decoded data, as JSON can hold it. A client's value appears as its label, without the padding. All texts come from
 * the design under test, so they may contain markup and control characters.
 */
export type ContentValue =
  | null
  | boolean
  | number
  | string
  | readonly ContentValue[]
  | { readonly [field: string]: ContentValue };

/**
 * Why a body is incomplete.
 *
 * - "cut": it was too long, so parts of it are missing.
 * - "undecoded": it has bytes in an unknown format, which may hold any key or value.
 * - "left-out": the run had too much content, so the whole body is missing.
 */
export type ContentGap = "cut" | "undecoded" | "left-out";

/** A place in a user's code. The path is relative, with forward slashes. */
export interface CallPlace {
  readonly file: string;
  readonly line: number;
}

/** What a trace record said or stored. The lists of what it carries are complete even if the body was cut or left out. */
export interface RecordContent {
  /** The index of the trace record. A message's content is kept with its "message-sent". */
  readonly record: number;
  readonly body?: ContentValue;
  readonly gaps?: readonly ContentGap[];
  /** The clients' writes that it carries, with values as in `Insides`. A deletion has the value null. */
  readonly writes?: readonly Pair[];
  /** The clients' keys that it names, including those of `writes`. */
  readonly keys?: readonly string[];
  /** For a file that a power loss has damaged, the clients' keys that its unsynced writes named. */
  readonly unsyncedKeys?: readonly string[];
  /** The files that it names, without their directories. */
  readonly files?: readonly string[];
  /** For a reply, the index of the "message-sent" of its request. */
  readonly answers?: number;
  /** For a retransmission, the index of the first "message-sent" of the same message. */
  readonly repeats?: number;
  /** The calls in the user's code that led to the record, the innermost first. */
  readonly calledAt?: readonly CallPlace[];
}

/** The contents of a run, in the order of their records. */
export type Contents = readonly RecordContent[];

export function isContentBytes(value: ContentValue): value is ContentBytes {
  return typeof value === "object" && value !== null && "$bytes" in value;
}

export function isContentOmission(value: ContentValue): value is ContentOmission {
  return typeof value === "object" && value !== null && "$omitted" in value;
}
