/** Parses the arguments of `node:fs` functions as Node does. For example, a path may be a string, a Buffer or a file URL. */
import { Buffer } from "node:buffer";
import { fileURLToPath, URL } from "node:url";
import { nodeError } from "../disk/system-error.ts";

/** Options as Node's functions accept them: an object, or the name of the encoding. */
export interface FileOptions {
  readonly encoding?: BufferEncoding | "buffer" | null;
  readonly flag?: string | number;
  readonly mode?: number | string;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly withFileTypes?: boolean;
  readonly bufferSize?: unknown;
  readonly persistent?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

/** Returns the path that a value names, or undefined if it is no path. */
export function pathOf(value: unknown): string | undefined {
  if (typeof value === "string") return value;
  if (ArrayBuffer.isView(value)) return Buffer.from(bytesOf(value)).toString();
  // Test environments have a URL class of their own.
  if (value instanceof URL || Object.prototype.toString.call(value) === "[object URL]") {
    return (value as URL).protocol === "file:" ? fileURLToPath(String(value)) : undefined;
  }
  return undefined;
}

export function optionsOf(value: unknown): FileOptions {
  if (typeof value === "string") return { encoding: value as BufferEncoding };
  return typeof value === "object" && value !== null ? value : {};
}

/** Converts the mode of a file, a number or octal text, to a number. */
export function modeOf(mode: number | string | null | undefined, otherwise: number): number {
  if (mode === undefined || mode === null) return otherwise;
  return typeof mode === "string" ? Number.parseInt(mode, 8) : mode;
}

/** Converts the data that a program writes to bytes. @throws TypeError if it is neither text nor bytes, as Node does */
export function bytesOf(data: unknown, encoding: FileOptions["encoding"] = "utf8"): Uint8Array {
  if (typeof data === "string") return Buffer.from(data, encoding === "buffer" ? "utf8" : (encoding ?? "utf8"));
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  const message = `The data to write must be text or bytes. Received ${typeof data}`;
  throw nodeError("ERR_INVALID_ARG_TYPE", message, TypeError);
}

/** Returns a name or a path in the encoding that the options ask for. */
export function encoded(name: string, given: unknown): string | Buffer {
  const encoding = optionsOf(given).encoding ?? "utf8";
  return encoding === "buffer" ? Buffer.from(name) : Buffer.from(name).toString(encoding);
}

/** Converts a date, or seconds as a number or as text, to milliseconds. A negative number means now. */
export function timeOf(time: unknown): number {
  if (typeof time === "number" && time < 0) return Date.now();
  return typeof time === "object" ? Number(time) : Number(time) * 1_000;
}

/** @throws Error as Node's functions do if their signal has been aborted */
export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  const error = new Error("The operation was aborted", { cause: signal.reason });
  throw Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}

/** A range of a buffer, and the position in the file. */
export interface Transfer {
  readonly bytes: Uint8Array;
  /** Undefined to continue where the last call ended. */
  readonly position: number | undefined;
  /** The buffer as the program passed it, which its callback gets back. */
  readonly given: unknown;
}

/**
 * Parses the arguments of read() and write(). Both accept `(buffer, offset, length, position)`, `(buffer, options)`
 * and, for reading, `(options)`.
 */
export function transferOf(first: unknown, second?: unknown, length?: unknown, position?: unknown): Transfer {
  const isBuffer = ArrayBuffer.isView(first);
  const given = isBuffer
    ? first
    : ((first as { buffer?: ArrayBufferView } | undefined)?.buffer ?? Buffer.alloc(16_384));
  const named = (isBuffer ? second : first) as
    | { offset?: number | null; length?: number | null; position?: unknown }
    | null
    | undefined;
  const range = typeof named === "object" && named !== null ? named : { offset: second as number, length, position };
  const whole = new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  const offset = range.offset ?? 0;
  const count = typeof range.length === "number" ? range.length : whole.length - offset;
  if (offset < 0 || count < 0 || offset + count > whole.length) {
    const message = `The range ${offset}+${count} is outside of a buffer of ${whole.length} bytes`;
    throw nodeError("ERR_OUT_OF_RANGE", message, RangeError);
  }
  return { bytes: whole.subarray(offset, offset + count), position: positionOf(range.position), given };
}

/**
 * Returns a position in a file, or undefined to continue where the last call ended, for which Node accepts null and -1.
 */
export function positionOf(position: unknown): number | undefined {
  const place = typeof position === "bigint" ? Number(position) : position;
  return typeof place === "number" && place >= 0 ? place : undefined;
}
