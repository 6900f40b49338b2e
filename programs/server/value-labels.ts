/** A scenario pads a value to its length like this: "c1-7|64|.....". Its label is all but the padding. */
const LABEL = /^.*?\|\d+\|/;
const END_OF_LABEL = /\|\d+\|/g;

/** Recognises the values that clients have written among the bytes of files. */
export class ValueLabels {
  private readonly labels = new Set<string>();
  private readonly lengths = new Set<number>();

  /** Learns the values of an operation. Numbers and other short values are left out, because any file may have them. */
  add(operation: object): void {
    for (const text of listTexts(operation)) {
      const [label] = LABEL.exec(text) ?? [];
      if (label === undefined) continue;
      this.labels.add(label);
      this.lengths.add(label.length);
    }
  }

  /** Returns the labels that occur in some files. */
  findIn(files: Iterable<Uint8Array>): Set<string> {
    const found = new Set<string>();
    for (const { buffer, byteOffset, length } of this.labels.size === 0 ? [] : files) {
      const text = Buffer.from(buffer, byteOffset, length).toString("latin1");
      for (const match of text.matchAll(END_OF_LABEL)) {
        const end = match.index + match[0].length;
        for (const size of this.lengths) {
          const candidate = text.slice(Math.max(0, end - size), end);
          if (this.labels.has(candidate)) found.add(candidate);
        }
      }
    }
    return found;
  }
}

function listTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listTexts) : [];
}
