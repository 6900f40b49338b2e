import type { HistoryValue } from "../../history.ts";
import { beginsStep, EdnSet, type EdnNames, type Spelling } from "./edn-names.ts";
import { excerpt, HistoryFormatError } from "../format-error.ts";
import { MAX_DEPTH, TOO_DEEP } from "../../text/nesting.ts";
import { msg, type Translatable } from "../../../host/text/translatable.ts";

// Why there is a parser of our own: edn-data silently reads "{:a 1" as nil and "{:a}" as an empty map, and a checker
// must not accept damaged input. jsedn is unmaintained and reads fewer than 20,000 operations per second. Neither
// reports the position of an error.

const SPACE = 0x20;
const QUOTE = 0x22;
const HASH = 0x23;
const OPEN_ROUND = 0x28;
const CLOSE_ROUND = 0x29;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const SEMICOLON = 0x3b;
const OPEN_SQUARE = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_SQUARE = 0x5d;
const UNDERSCORE = 0x5f;
const OPEN_CURLY = 0x7b;
const CLOSE_CURLY = 0x7d;

const CHARACTER_NAMES: ReadonlyMap<string, string> = new Map([
  ["newline", "\n"],
  ["return", "\r"],
  ["space", " "],
  ["tab", "\t"],
  ["formfeed", "\f"],
  ["backspace", "\b"],
]);

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ["n", "\n"],
  ["r", "\r"],
  ["t", "\t"],
  ["b", "\b"],
  ["f", "\f"],
  ["\\", "\\"],
  ['"', '"'],
]);

const INTEGER = /^[+-]?\d+N?$/;
const DECIMAL = /^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/;
/** Clojure prints the addresses of objects in hexadecimal, and histories contain them in error messages. */
const HEXADECIMAL = /^[+-]?0[xX][0-9a-fA-F]+N?$/;
const RATIO = /^[+-]?\d+\/\d+$/;

/**
 * Parses text that holds one EDN value and converts it to plain data:
 *
 * - Keywords and symbols become their names, and characters become strings.
 * - Lists, vectors and sets become lists. Elements of a set are sorted by their text.
 * - Maps become objects with the names of their keys.
 * - Tags are dropped, and the tagged values are kept.
 * - Integers beyond 2^53 become strings of digits, because a number could not distinguish neighbouring values.
 *
 * @param line the line number at which the text begins, for error messages
 * @param names keeps keys and values apart that differ only in EDN. Default: they become equal
 * @returns undefined if the text holds only whitespace, comments and discarded values
 * @throws HistoryFormatError if the text is not valid EDN or holds more than one value
 */
export function parseEdn(text: string, line = 1, names?: EdnNames): HistoryValue | undefined {
  const reader = new EdnReader(text, line, names);
  const value = reader.next();
  if (value !== undefined && reader.next() !== undefined) throw reader.error(msg`unexpected second value`);
  return value;
}

/**
 * Parses the value of an operation, followed by text that need not be EDN.
 *
 * @returns the value and the remaining text
 */
export function parseLeadingEdn(
  text: string,
  line = 1,
  names?: EdnNames,
): { value: HistoryValue | undefined; rest: string } {
  const reader = new EdnReader(text, line, names);
  const value = reader.operationValue();
  return { value, rest: text.slice(reader.at) };
}

class EdnReader {
  at = 0;
  private readonly text: string;
  private readonly firstLine: number;
  private depth = 0;
  private readonly names: EdnNames | undefined;
  /** The depth at which the value or key of an operation begins; undefined outside of them. */
  private valueDepth: number | undefined;
  /** Whether the next value is a key. */
  private isKey = false;
  /** Whether the next value names a field of a map. */
  private isField = false;

  constructor(text: string, line: number, names?: EdnNames) {
    this.text = text;
    this.firstLine = line;
    this.names = names;
  }

  /** Returns the next value, which is that of an operation, or undefined at the end of the text. */
  operationValue(): HistoryValue | undefined {
    this.valueDepth = this.depth;
    return this.next();
  }

  /** Returns the next value, or undefined at the end of the text. */
  next(): HistoryValue | undefined {
    this.skip();
    return this.at >= this.text.length ? undefined : this.value();
  }

  error(reason: Translatable): HistoryFormatError {
    let line = this.firstLine;
    for (let at = this.text.indexOf("\n"); at !== -1 && at < this.at; at = this.text.indexOf("\n", at + 1)) line++;
    return new HistoryFormatError(
      line,
      msg`not EDN: ${reason}: ${excerpt(this.text.slice(Math.max(0, this.at - 20)))}`,
    );
  }

  /** Skips whitespace, comments and discarded values. */
  private skip(): void {
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (code <= SPACE || code === COMMA) this.at++;
      else if (code === SEMICOLON) {
        const end = this.text.indexOf("\n", this.at);
        this.at = end === -1 ? this.text.length : end + 1;
      } else if (code === HASH && this.text.charCodeAt(this.at + 1) === UNDERSCORE) {
        this.at += 2;
        this.following("#_");
      } else return;
    }
  }

  /** Returns the next value, and throws if there is none. */
  private required(after: string | Translatable): HistoryValue {
    this.skip();
    if (this.at >= this.text.length) throw this.error(msg`${after} must be followed by a value`);
    return this.value();
  }

  private value(): HistoryValue {
    const code = this.text.charCodeAt(this.at);
    switch (code) {
      case COLON:
        return this.keyword();
      case QUOTE:
        return this.string();
      case OPEN_CURLY:
        return this.map();
      case OPEN_SQUARE:
        return this.list(CLOSE_SQUARE);
      case OPEN_ROUND:
        return this.list(CLOSE_ROUND);
      case HASH:
        return this.dispatch();
      case BACKSLASH:
        return this.character();
      case CLOSE_CURLY:
      case CLOSE_SQUARE:
      case CLOSE_ROUND:
        throw this.error(msg`${String.fromCharCode(code)} does not match the opening bracket`);
      default:
        return this.atom(code);
    }
  }

  private list(closing: number): HistoryValue[] {
    this.enter();
    const elements: HistoryValue[] = [];
    const within = this.names !== undefined && this.valueDepth !== undefined;
    const pair = within && this.names.pairs && this.depth === (this.valueDepth ?? 0) + 1;
    while (!this.closes(closing)) {
      const { length } = elements;
      if (within) this.isKey = length === 0 ? pair : length === 1 && beginsStep(elements[0]);
      elements.push(this.value());
    }
    return elements;
  }

  private map(): HistoryValue {
    this.enter();
    const fields: Record<string, HistoryValue> = {};
    while (!this.closes(CLOSE_CURLY)) {
      this.isKey = this.isField = this.valueDepth !== undefined;
      const key = this.value();
      this.isKey = this.isField = false;
      const name = typeof key === "string" ? key : JSON.stringify(key);
      this.skip();
      if (this.text.charCodeAt(this.at) === CLOSE_CURLY) throw this.error(msg`key ${name} has no value`);
      const begins = this.valueDepth === undefined && (name === "value" || name === "key");
      if (begins) this.valueDepth = this.depth;
      this.isKey = begins && name === "key";
      const value = this.required(msg`key ${name}`);
      if (begins) this.valueDepth = undefined;
      if (Object.hasOwn(fields, name)) throw this.error(msg`a map contains the key ${name} twice`);
      if (name === "__proto__") Object.defineProperty(fields, name, { value, enumerable: true });
      else fields[name] = value;
    }
    return fields;
  }

  private set(): HistoryValue[] {
    const isValue = this.names?.pairs === true && this.depth === this.valueDepth;
    // Sort the elements, so that equal sets are equal whatever order they were printed in.
    const elements = this.list(CLOSE_CURLY)
      .map((element): [HistoryValue, string] => [element, JSON.stringify(element)])
      .sort(([a, textOfA], [b, textOfB]) =>
        typeof a === "number" && typeof b === "number" ? a - b : textOfA < textOfB ? -1 : textOfA > textOfB ? 1 : 0,
      )
      .map(([element]) => element);
    return isValue ? EdnSet.from(elements) : elements;
  }

  /** Returns the text that stands for a name. */
  private nameOf(name: string, spelling: Spelling): string {
    return this.names === undefined || this.valueDepth === undefined
      ? name
      : this.names.textOf(name, spelling, this.isField);
  }

  private enter(): void {
    this.at++;
    this.depth++;
    if (this.depth > MAX_DEPTH) throw this.error(TOO_DEEP);
  }

  /** Consumes the closing bracket if it is next, and returns whether it was. */
  private closes(closing: number): boolean {
    this.skip();
    if (this.at >= this.text.length) throw this.error(msg`${String.fromCharCode(closing)} is missing at the end`);
    if (this.text.charCodeAt(this.at) !== closing) return false;
    this.at++;
    this.depth--;
    return true;
  }

  /** Parses what follows a #: a set, a tagged value, a regular expression, or a symbolic number such as ##NaN. */
  private dispatch(): HistoryValue {
    const next = this.text.charCodeAt(this.at + 1);
    if (next === OPEN_CURLY) {
      this.at++;
      return this.set();
    }
    if (next === HASH) return this.token();
    if (next === QUOTE) return this.pattern();
    const tag = this.token();
    if (tag.length === 1) throw this.error(msg`# must be followed by a tag`);
    return this.following(tag);
  }

  /** Returns the value after a tag or #_. Each is a level of nesting, because another one may follow. */
  private following(mark: string): HistoryValue {
    if (++this.depth > MAX_DEPTH) throw this.error(TOO_DEEP);
    const value = this.required(mark);
    this.depth--;
    return value;
  }

  /** Parses a regular expression, as Clojure prints it. Its backslashes do not escape characters of the text. */
  private pattern(): string {
    const [whole = ""] = /^#"[^"\\]*(?:\\[^][^"\\]*)*"/.exec(this.text.slice(this.at)) ?? [];
    if (whole === "") throw this.error(msg`" is missing at the end`);
    this.at += whole.length;
    return detached(whole.slice(2, -1));
  }

  private keyword(): string {
    this.at++;
    const name = this.token();
    if (name === "") throw this.error(msg`: must be followed by a name`);
    // An auto-resolved keyword such as ::name becomes its name. The namespace of a map, as in #:ns{:name 1}, is dropped
    // like a tag.
    return this.nameOf(name.startsWith(":") ? name.slice(1) : name, "keyword");
  }

  private character(): string {
    this.at++;
    const first = this.text.charAt(this.at);
    if (first.trim() === "") throw this.error(msg`\\ must be followed by a character`);
    this.at++;
    const name = first + this.token();
    if (name.length === 1) return name;
    const code = /^u([0-9a-fA-F]{4})$/.exec(name)?.[1];
    const named = code === undefined ? CHARACTER_NAMES.get(name) : String.fromCharCode(parseInt(code, 16));
    if (named === undefined) throw this.error(msg`unknown character \\${excerpt(name)}`);
    return named;
  }

  private string(): string {
    this.at++;
    let content = "";
    for (;;) {
      const from = this.at;
      let code = this.text.charCodeAt(from);
      while (code !== QUOTE && code !== BACKSLASH && this.at < this.text.length) code = this.text.charCodeAt(++this.at);
      if (this.at >= this.text.length) throw this.error(msg`" is missing at the end`);
      content += detached(this.text.slice(from, this.at));
      if (code === QUOTE) break;
      content += this.escape();
    }
    this.at++;
    return this.nameOf(content, "text");
  }

  /** Parses an escape sequence in a string. */
  private escape(): string {
    const following = this.text.slice(this.at + 1, this.at + 6);
    const unicode = /^u([0-9a-fA-F]{4})/.exec(following)?.[1];
    const octal = /^[0-3]?[0-7]{1,2}/.exec(following)?.[0];
    const named = ESCAPES.get(following.charAt(0));
    if (unicode !== undefined) {
      this.at += 6;
      return String.fromCharCode(parseInt(unicode, 16));
    }
    if (octal !== undefined) {
      this.at += 1 + octal.length;
      return String.fromCharCode(parseInt(octal, 8));
    }
    if (named === undefined) throw this.error(msg`unknown escape sequence \\${excerpt(following.charAt(0))}`);
    this.at += 2;
    return named;
  }

  /**
   * Parses a short unsigned integer, the most common token, without creating a string. Returns undefined for anything
   * else.
   */
  private digits(): number | undefined {
    const last = Math.min(this.text.length, this.at + SHORT_NUMBER);
    let value = 0;
    let at = this.at;
    for (; at < last; at++) {
      const digit = this.text.charCodeAt(at) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    if (at < this.text.length && !endsToken(this.text.charCodeAt(at))) return undefined;
    this.at = at;
    return value;
  }

  private atom(code: number): HistoryValue {
    if (code >= ZERO && code <= NINE) {
      const value = this.digits();
      if (value !== undefined) return value;
    }
    const numeric = (code >= ZERO && code <= NINE) || code === MINUS || code === PLUS;
    const token = this.token();
    if (numeric) {
      const number = this.number(token);
      if (number !== undefined) return number;
    }
    switch (token) {
      case "nil":
        return null;
      case "true":
        return true;
      case "false":
        return false;
      default:
        return this.nameOf(token, "symbol");
    }
  }

  /** @returns undefined if the token is a symbol that begins with a sign */
  private number(token: string): HistoryValue | undefined {
    const value = Number(token);
    if (Number.isSafeInteger(value) && INTEGER.test(token)) return value === 0 ? 0 : value;
    const digits = /[MN]$/.test(token) ? token.slice(0, -1) : token;
    if (INTEGER.test(token)) {
      const whole = Number(digits);
      return Number.isSafeInteger(whole) ? whole : digits.replace(/^\+/, "");
    }
    if (DECIMAL.test(token) && Number.isFinite(Number(digits))) {
      // Clojure treats 1 and 1.0 as different keys.
      return this.isKey && this.names !== undefined && Number.isInteger(value) ? `${value}.0` : Number(digits);
    }
    if (RATIO.test(token) || HEXADECIMAL.test(token)) return token;
    if (!/^[+-](?!\d)/.test(token)) throw this.error(msg`${excerpt(token)} is not a number`);
    return undefined;
  }

  /** Reads up to the next whitespace, comma, bracket, quote or comment. */
  private token(): string {
    const from = this.at;
    let at = from;
    for (; at < this.text.length; at++) {
      const code = this.text.charCodeAt(at);
      if (endsToken(code)) break;
    }
    this.at = at;
    return detached(this.text.slice(from, at));
  }
}

function endsToken(code: number): boolean {
  if (code > CLOSE_SQUARE) return code === OPEN_CURLY || code === CLOSE_CURLY;
  return (
    code <= SPACE ||
    code === COMMA ||
    code === QUOTE ||
    code === SEMICOLON ||
    code === OPEN_SQUARE ||
    code === CLOSE_SQUARE ||
    code === OPEN_ROUND ||
    code === CLOSE_ROUND
  );
}

/** Integers with at most this many digits are exact as numbers. */
const SHORT_NUMBER = 15;

/** JavaScript engines represent substrings of at least this length as pointers into the original string. */
const POINTS_INTO_WHOLE = 13;

/** Copies a substring, so that keeping a value does not keep the whole file in memory. */
function detached(part: string): string {
  return part.length < POINTS_INTO_WHOLE ? part : ` ${part}`.slice(1);
}
