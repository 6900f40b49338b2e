import { StringDecoder } from "node:string_decoder";

/**
 * Splits a stream of JSON lines into its records. A record ends with its closing brace, and not only with its line: the
 * SDK for Rust writes the newline in a call of its own, before which another thread may write or the node may crash.
 */
export class RecordSplitter {
  /** What has been written of the next record. */
  unfinished = "";
  private readonly decoder = new StringDecoder();
  private depth = 0;
  private isInString = false;
  private isEscaped = false;

  /** Returns the records that these bytes complete. They need not be valid JSON. */
  split(bytes: Uint8Array): string[] {
    const records: string[] = [];
    for (const character of this.decoder.write(bytes)) {
      if (this.unfinished === "" && character.trim() === "") continue;
      this.unfinished += character;
      if (character !== "\n" && !this.closesRecord(character)) continue;
      records.push(this.unfinished);
      this.unfinished = "";
      this.depth = 0;
      this.isInString = this.isEscaped = false;
    }
    return records;
  }

  private closesRecord(character: string): boolean {
    if (this.isEscaped) this.isEscaped = false;
    else if (character === '"') this.isInString = !this.isInString;
    else if (this.isInString) this.isEscaped = character === "\\";
    else if (character === "{") this.depth++;
    else if (character === "}") return --this.depth === 0;
    return false;
  }
}
