import { excerpt, HistoryFormatError } from "../format-error.ts";
import { MAX_PART_LENGTH, type TakePart, type TextParts } from "./text-parts.ts";
import { msg } from "../../../host/text/translatable.ts";

const NEWLINE = 0x0a;
const RETURN = 0x0d;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SEMICOLON = 0x3b;
const COMMA = 0x2c;
/** Between comma and colon there are only the digits, "-", "." and "/". */
const COLON = 0x3a;
const OPEN_ROUND = 0x28;
const CLOSE_ROUND = 0x29;
const OPEN_SQUARE = 0x5b;
const CLOSE_SQUARE = 0x5d;
const OPEN_CURLY = 0x7b;
const CLOSE_CURLY = 0x7d;

/**
 * Fast path: consumes a line that holds exactly one record.
 *
 * @returns false if it holds anything else
 */
type TakeLine = (line: string, number: number) => boolean;

interface SplitOptions {
  /** The number of the first line. */
  readonly line?: number;
  readonly takeLine?: TakeLine;
  /** False if the first bracket opens an element, not the outer list. */
  readonly mayBeListed?: boolean;
}

/**
 * Splits text into the maps it lists, either one after the other or inside one pair of brackets. A part extends from
 * the end of the previous part, so it may start with a tag, to its closing bracket. The parser of the part checks that
 * the brackets inside it match.
 */
export class ElementSplitter implements TextParts {
  private readonly take: TakePart;
  private readonly takeLine: TakeLine | undefined;
  /** True for EDN, which has comments, and character literals such as \[ that are not brackets. */
  private readonly edn: boolean;
  private line: number;
  private depth = 0;
  /** The bracket that closes the whole list; undefined if the maps are not in a list, or before the first map. */
  private closing: number | undefined;
  private started: boolean;
  private closed = false;
  private within: "text" | "string" | "comment" = "text";
  private escaped = false;
  /** The start of an unfinished part, and its line number. */
  private carried = "";
  private partLine = 0;
  private inPart = false;

  constructor(syntax: "json" | "edn", take: TakePart, { line = 1, takeLine, mayBeListed = true }: SplitOptions = {}) {
    this.started = !mayBeListed;
    this.take = take;
    this.takeLine = takeLine;
    this.edn = syntax === "edn";
    this.line = line;
  }

  // oxlint-disable-next-line complexity
  push(text: string): void {
    /** Where the current part begins in this piece of text. */
    let from = 0;
    let newline = -1;
    for (let at = 0; at < text.length; at++) {
      let code = text.charCodeAt(at);
      if (code >= COMMA && code <= COLON && this.inPart && !this.escaped && this.within === "text") {
        // Long histories consist mostly of numbers and commas, which mean nothing here.
        while (code >= COMMA && code <= COLON) code = text.charCodeAt(++at);
        if (at === text.length) break;
      }
      if (code === NEWLINE) this.line++;
      if (this.escaped) {
        this.escaped = false;
        continue;
      }
      if (this.within === "string") {
        if (code === BACKSLASH) this.escaped = true;
        else if (code === QUOTE) this.within = "text";
        continue;
      }
      if (this.within === "comment") {
        if (code === NEWLINE) {
          this.within = "text";
          // Start the next part after the comment. Inside a part, the parser skips the comment itself.
          if (!this.inPart) from = at + 1;
        }
        continue;
      }
      if (code <= 0x20 || code === COMMA) continue;
      if (code === SEMICOLON && this.edn) {
        this.within = "comment";
        continue;
      }
      if (!this.inPart) {
        if (this.outside(code)) continue;
        // Try the fast path only for the first part of each line, because a whole history may be on a single line.
        if (newline < at) {
          newline = text.indexOf("\n", at);
          if (newline === -1) newline = Infinity;
          let end = newline;
          while (text.charCodeAt(end - 1) === COMMA || text.charCodeAt(end - 1) === RETURN) end--;
          const isWhole = code === OPEN_CURLY && text.charCodeAt(end - 1) === CLOSE_CURLY;
          if (isWhole && this.takeLine?.(text.slice(at, end), this.line) === true) {
            at = end - 1;
            continue;
          }
        }
        this.inPart = true;
        this.partLine = this.line;
        from = at;
      }
      if (code === QUOTE) this.within = "string";
      else if (code === BACKSLASH) this.escaped = this.edn;
      else if (code === OPEN_CURLY || code === OPEN_SQUARE || code === OPEN_ROUND) this.depth++;
      else if (code === CLOSE_CURLY || code === CLOSE_SQUARE || code === CLOSE_ROUND) {
        this.depth--;
        // An unmatched closing bracket ends the outer list. Pass on the text before it as a part, so that its parser
        // reports the error.
        const behind = this.depth < 0 ? at : at + 1;
        if (this.depth > 0) continue;
        this.give(this.carried + text.slice(from, behind));
        if (behind === at) this.outside(code);
      }
    }
    if (!this.inPart) return;
    this.carried += text.slice(from);
    if (this.carried.length > MAX_PART_LENGTH) {
      throw new HistoryFormatError(
        this.partLine,
        msg`the value that begins here is not closed within ${MAX_PART_LENGTH} characters: ${excerpt(this.carried)}`,
      );
    }
  }

  end(): void {
    if (this.inPart) {
      if (this.depth > 0 || this.within === "string") {
        throw new HistoryFormatError(
          this.partLine,
          msg`the file ends inside this value: ${excerpt(this.carried)}; if the recording was cut off, remove it`,
        );
      }
      this.give(this.carried);
    }
    if (this.closing !== undefined && !this.closed) {
      throw new HistoryFormatError(
        this.line,
        msg`the file ends before the list is closed; if the recording was cut off, add the bracket`,
      );
    }
  }

  /** Handles the brackets of the outer list. @returns false if a part begins here */
  private outside(code: number): boolean {
    // Another list follows the first one if files were joined.
    if ((!this.started || this.closed) && (code === OPEN_SQUARE || code === OPEN_ROUND)) {
      this.closing = code === OPEN_SQUARE ? CLOSE_SQUARE : CLOSE_ROUND;
      this.started = true;
      this.closed = false;
      return true;
    }
    if (this.closed) throw new HistoryFormatError(this.line, msg`there is more text after the end of the list`);
    this.started = true;
    if (code !== CLOSE_SQUARE && code !== CLOSE_ROUND && code !== CLOSE_CURLY) return false;
    if (code !== this.closing) {
      throw new HistoryFormatError(this.line, msg`${String.fromCharCode(code)} has no matching opening bracket`);
    }
    this.closed = true;
    return true;
  }

  private give(part: string): void {
    // A discarded value may stand before the list.
    if (this.edn && part.startsWith("#_") && this.closing === undefined) this.started = false;
    this.carried = "";
    this.inPart = false;
    this.depth = 0;
    this.take(part, this.partLine);
  }
}
