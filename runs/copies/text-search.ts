/** Finds clients' values in the bytes of a file, without knowing its format. Follow-ups, stories and verdicts all use it. */
import { encodeUtf8 } from "../../host/utf8.ts";
import { parsePaddedValue } from "../plans/plan.ts";

export interface FoundText {
  readonly text: string;
  readonly position: number;
  readonly end: number;
}

/** The texts that begin with the same bytes. */
interface Prefix {
  /** The text that ends here, if one does. */
  text?: string;
  /** By the next byte. */
  readonly longer: (Prefix | undefined)[];
}

/** Searches for many texts in one pass, because a hunt searches each write for all values of its run. */
export class TextSearch {
  /** The number of bytes of the longest text. */
  maxLength = 0;
  private readonly root: Prefix = { longer: [] };

  constructor(texts: Iterable<string> = []) {
    for (const text of texts) this.add(text);
  }

  add(text: string): void {
    const bytes = encodeUtf8(text);
    let prefix = this.root;
    for (const byte of bytes) prefix = prefix.longer[byte] ??= { longer: [] };
    prefix.text = text;
    this.maxLength = Math.max(this.maxLength, bytes.length);
  }

  /** Returns the texts in their order. One that is only a part of another, as "k1" is of "k12", does not count. */
  findIn(bytes: Uint8Array): FoundText[] {
    const found: FoundText[] = [];
    for (let position = 0; position < bytes.length; position++) {
      let longest: FoundText | undefined;
      let prefix = this.root.longer[bytes[position] as number];
      for (let end = position + 1; prefix !== undefined; prefix = prefix.longer[bytes[end++] as number])
        if (prefix.text !== undefined) longest = { text: prefix.text, position, end };
      if (longest !== undefined && longest.end > (found.at(-1)?.end ?? 0)) found.push(longest);
    }
    return found;
  }
}

/** Leaves out the filler of a value, which a program may compress, or split at the end of a page. */
export function headOf(value: string): string {
  return parsePaddedValue(value) === undefined ? value : value.slice(0, value.lastIndexOf("|") + 1);
}
