import { strToU8 } from "fflate/browser";
import { decodedValue } from "../../../host/message-name.ts";
import { decodeUtf8 } from "../../../host/utf8.ts";
import { nameOfStored } from "../../../topologies/operations/stored-values.ts";
import { attempt } from "./attempt.ts";
import { ByteReader } from "../../../engine/index.ts";

const NO_TEXT = /(?![\t\n\r])[\p{Cc}\ufffd]/u;
/** Shorter texts of these characters are usually words, keys or digests. */
const BASE64 = /^[A-Za-z\d+/]{22,}={0,2}$/;

/**
 * Decodes bytes that nothing says the format of. Returns undefined if they are no text, MessagePack or stored key.
 *
 * @param isCompiled whether they come from a WASI program, which may also use Protocol Buffers
 */
export function readBytes(bytes: Uint8Array, isCompiled: boolean): unknown {
  const text = nameOfStored(bytes)?.key ?? decodeUtf8(bytes);
  if (!NO_TEXT.test(text)) return text;
  const value = bytes.length > 1 ? decodedValue(bytes) : undefined;
  return value ?? (isCompiled ? readProtobuf(bytes) : undefined);
}

/** Decodes a text that is JSON, lines with JSON, or Base64. Returns undefined for any other text. */
export function readText(text: string, isCompiled: boolean): unknown {
  if (text.length % 4 === 0 && BASE64.test(text)) return readBytes(strToU8(atob(text), true), isCompiled);
  const whole = /^[{[]/.test(text) ? attempt((): unknown => JSON.parse(text)) : undefined;
  if (whole !== undefined || !text.endsWith("\n")) return whole;
  const parts = text.trimEnd().split("\n").flatMap(readLine);
  return parts.some((part) => typeof part !== "string") ? parts : undefined;
}

/** A log of JSON often has a checksum or a length before or after each record. */
function readLine(line: string): unknown[] {
  const start = line.search(/[{[]/);
  const end = Math.max(line.lastIndexOf("}"), line.lastIndexOf("]")) + 1;
  const value = start < 0 ? undefined : attempt((): unknown => JSON.parse(line.slice(start, end)));
  if (value === undefined) return [line];
  return [line.slice(0, start).trim(), value, line.slice(end).trim()].filter((part) => part !== "");
}

const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** The sizes of the wire types that have a fixed one. */
const FIXED_BYTES: Readonly<Record<number, number>> = { 1: 8, 5: 4 };
/** Larger numbers are valid, but far more often a sign that the bytes are something else. */
const MAX_FIELD = 64;
/** Schemas begin with the numbers whose tags fit in one byte. Short packets of other protocols often pass for a higher one. */
const MAX_FIRST_FIELD = 15;

/**
 * Decodes Protocol Buffers without their schema, so fields have numbers instead of names: `{ field4: 2 }`. Nested
 * messages stay bytes. Returns undefined unless all bytes are fields, in the order of their numbers.
 */
function readProtobuf(bytes: Uint8Array): object | undefined {
  return attempt(() => {
    const fields = new Map<string, unknown[]>();
    const reader = new ByteReader(bytes);
    let previous = 1;
    while (!reader.done) {
      const tag = reader.varint();
      const number = Math.floor(tag / 8);
      const value = readField(reader, bytes, tag % 8);
      const highest = fields.size === 0 ? MAX_FIRST_FIELD : MAX_FIELD;
      if (value === undefined || number < previous || number > highest) return undefined;
      previous = number;
      const values = fields.get(`field${number}`) ?? [];
      values.push(value);
      fields.set(`field${number}`, values);
    }
    return Object.fromEntries([...fields].map(([name, values]) => [name, values.length === 1 ? values[0] : values]));
  });
}

function readField(reader: ByteReader, bytes: Uint8Array, type: number): number | Uint8Array | undefined {
  if (type === VARINT) return reader.varint();
  const length = type === LENGTH_DELIMITED ? reader.varint() : FIXED_BYTES[type];
  if (length === undefined) return undefined;
  const start = reader.skip(length);
  return bytes.subarray(start, start + length);
}
