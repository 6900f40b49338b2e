import { TextDecoder } from "node:util";
import { INVALID_BYTE } from "../checkers/formats/syntax/invalid-byte.ts";
import { text, UsageError } from "../terminal/usage-error.ts";

const NEWLINE = 0x0a;

const BYTE_ORDER_MARK = "\ufeff";

/**
 * Decodes the bytes of a user's file, which may be split anywhere. UTF-16 is recognised by its byte-order mark, or by
 * the zero byte next to the first character; everything else is UTF-8. Invalid UTF-8 becomes {@link INVALID_BYTE}.
 */
export class UserTextDecoder {
  private utf16: TextDecoder | undefined;
  private started = false;
  /** The bytes of an unfinished character. */
  private carried: Uint8Array = new Uint8Array(0);

  /** @param bytes the first call needs at least two bytes, unless the file is shorter */
  decode(bytes: Uint8Array): string {
    const first = !this.started;
    this.started = true;
    if (first) {
      const encoding = utf16Of(bytes);
      if (encoding !== undefined) this.utf16 = new TextDecoder(encoding, { fatal: true });
    }
    if (this.utf16 !== undefined) return decodeUtf16(this.utf16, bytes);
    const all = this.carried.length === 0 ? bytes : Buffer.concat([this.carried, bytes]);
    const end = wholeCharacters(all);
    this.carried = all.slice(end);
    const decoded = decodeUtf8(all.subarray(0, end));
    return first && decoded.startsWith(BYTE_ORDER_MARK) ? decoded.slice(1) : decoded;
  }

  /** Returns what the last, incomplete character decodes to. */
  end(): string {
    return this.utf16 === undefined ? decodeUtf8(this.carried) : decodeUtf16(this.utf16);
  }
}

/** Detects UTF-16 from the first two bytes. Missing bytes default to 1, so that a shorter file counts as UTF-8. */
function utf16Of([first = 1, second = 1]: Uint8Array): "utf-16le" | "utf-16be" | undefined {
  if ((first === 0xff && second === 0xfe) || (first > 0 && first < 0x80 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second > 0 && second < 0x80)) return "utf-16be";
  return undefined;
}

function decodeUtf16(decoder: TextDecoder, bytes?: Uint8Array): string {
  try {
    return decoder.decode(bytes, { stream: bytes !== undefined });
  } catch {
    throw new UsageError(text("file-invalid-utf-16"));
  }
}

/** Returns how many of the bytes belong to complete characters. */
function wholeCharacters(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte >= 0x80 && byte < 0xc0) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return length > back ? bytes.length - back : bytes.length;
  }
  return bytes.length;
}

function decodeUtf8(bytes: Uint8Array): string {
  const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  try {
    return strict.decode(bytes);
  } catch {
    // Decode each line by itself, so that valid lines stay as they are.
  }
  const lenient = new TextDecoder("utf-8", { ignoreBOM: true });
  let decoded = "";
  for (let from = 0; from < bytes.length;) {
    const newline = bytes.indexOf(NEWLINE, from);
    const end = newline === -1 ? bytes.length : newline + 1;
    const line = bytes.subarray(from, end);
    try {
      decoded += strict.decode(line);
    } catch {
      decoded += lenient.decode(line).replaceAll("\ufffd", INVALID_BYTE);
    }
    from = end;
  }
  return decoded;
}
