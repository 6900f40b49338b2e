import { WriteStream } from "node:tty";
import { eastAsianWidth } from "get-east-asian-width";
import type { Message } from "../host/text/message.ts";
import type { MessageId } from "../messages/english.ts";
import { render, type Language } from "../messages/render.ts";
import { escaped, INVISIBLE, printable } from "../messages/printable.ts";

/** An output stream with the language of its reader. It has colours only if a user reads it. */
export interface Terminal {
  readonly colours: boolean;
  /** Whether lines can be redrawn in place. */
  readonly interactive: boolean;
  readonly language: Language;
  /** The number of columns that printed lines may take. It changes when the reader resizes the window. */
  readonly width: number;
  /** The number of lines of the window. It is 0 if there is no window, or if lines of `width` would wrap in it. */
  readonly height: number;
  /** Replaces the last `count` complete lines. If their number stays the same, an unfinished line below them stays. */
  replaceLines(count: number, lines: readonly string[]): void;
  /** Writes text, escaping control characters and lines that GitHub Actions would execute as workflow commands. */
  write(text: string): void;
  /** Writes a command for continuous integration, such as "::error::…", on a line of its own. */
  command(line: string): void;
  /** Renders a message of the catalogues in the reader's language. */
  readonly say: (id: MessageId, params?: Message["params"]) => string;
  /** Renders an existing message in the reader's language. */
  readonly render: (message: Message) => string;
  /** Joins items into a list, as is usual in the language. */
  readonly list: (items: readonly string[]) => string;
  /** Separates a text from its explanation. */
  readonly colon: string;
  readonly bold: Paint;
  readonly dim: Paint;
  readonly red: Paint;
  readonly green: Paint;
  readonly yellow: Paint;
  readonly cyan: Paint;
}

export type Paint = (text: string) => string;

/** The line width in files and pipes. It is fixed, so that the output does not depend on the user's window. */
export const DEFAULT_WIDTH = 100;
/** Words and figures do not fit into shorter lines, so a narrower terminal is left to wrap the lines itself. */
const MIN_WIDTH = 50;
/** Longer lines are hard to read. */
const MAX_WIDTH = 160;

export { printable };

/** Moves the cursor to the beginning of a line that is drawn again, and clears the line. */
export const CLEAR_LINE = "\r\u001b[K";

/**
 * These Unicode noncharacters enclose a colour code until the text is written. Real escape sequences are inserted last,
 * so that escape sequences in users' text can be neutralised without losing the colours.
 * The opening ones are drawn at random, because a user's text that contained them would set a colour. They are never
 * printed.
 */
const COLOUR = Array.from({ length: 16 }, () => String.fromCharCode(0xfde0 + Math.floor(16 * Math.random()))).join("");
const COLOUR_END = "\ufdd1";
const COLOURS = new RegExp(`${COLOUR}(\\d+)${COLOUR_END}`, "g");

/**
 * Escapes control characters and CI commands, because output may contain users' text. It uses JSON's escapes for
 * characters, so that printed JSON still parses to the same data.
 */
function harmless(text: string, startsLine: boolean): string {
  const redrawn = text.startsWith(CLEAR_LINE) ? CLEAR_LINE : "";
  const rest = text
    .slice(redrawn.length)
    .replaceAll(INVISIBLE, (character) => (character === "\n" || character === "\t" ? character : escaped(character)))
    .replaceAll("##[", "#\\u0023[")
    .replaceAll(/(\n\s*)::/g, "$1\\::");
  return redrawn + (startsLine || redrawn !== "" ? withoutCommand(rest) : rest).replaceAll(COLOURS, "\u001b[$1m");
}

/** Escapes a leading "::", which GitHub Actions treats as a workflow command, even after spaces. */
export function withoutCommand(line: string): string {
  return line.replace(/^(\s*)::/, "$1\\::");
}

/** Returns the same terminal with another language. */
export function withLanguage(out: Terminal, language: Language): Terminal {
  // Inherit from it rather than copy it, because its width may change.
  return Object.assign(Object.create(out) as Terminal, localised(language));
}

/** Prefixes a sentence with a coloured label: "error: …", or in Chinese, with a full-width colon, "错误：…". */
export function labelled(label: string, paint: (text: string) => string, sentence: string): string {
  return `${paint(label)}${label.endsWith("：") ? "" : " "}${printable(sentence)}`;
}

/** Colours one word of a finished text. A coloured parameter of a message would print its escape sequences as text. */
export function highlighted(text: string, word: string, paint: (text: string) => string): string {
  return text.replace(word, () => paint(word));
}

function localised(language: Language): Pick<Terminal, "language" | "say" | "render" | "list" | "colon"> {
  return {
    language,
    say: (id, params = {}) => render({ id, params: printableParams(params) }, language),
    render: ({ id, params }) => render({ id, params: printableParams(params) }, language),
    list: (items) => items.join(language === "zh-CN" ? "、" : ", "),
    colon: language === "zh-CN" ? "：" : ": ",
  };
}

function printableParams(params: Message["params"]): Message["params"] {
  const entries = Object.entries(params);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === "string" ? printable(value) : value]),
  );
}

/** Creates a terminal for a stream. NO_COLOR and FORCE_COLOR override whether it uses colours. */
export function terminal(stream: NodeJS.WriteStream, language: Language): Terminal {
  // A pipe has no method hasColors(), although FORCE_COLOR applies to it.
  const colours = (stream.isTTY || Boolean(process.env["FORCE_COLOR"])) && WriteStream.prototype.hasColors();
  const interactive = stream.isTTY && process.env["CI"] === undefined && process.env["TERM"] !== "dumb";
  return createTerminal(
    (text) => stream.write(text),
    colours,
    interactive,
    language,
    () => ({ width: widthOf(stream), height: stream.isTTY && stream.columns >= MIN_WIDTH ? stream.rows : 0 }),
  );
}

function widthOf({ isTTY, columns }: NodeJS.WriteStream): number {
  // Some terminals, such as those of editors, report no columns or none yet.
  if (!isTTY || !(columns > 0)) return DEFAULT_WIDTH;
  return Math.max(MIN_WIDTH, Math.min(columns, MAX_WIDTH));
}

/** Creates a terminal that collects its output as text, to be written to a file. */
export function textTerminal(
  language: Language = "en",
  colours = false,
  width = DEFAULT_WIDTH,
): Terminal & { readonly text: string } {
  const parts: string[] = [];
  return Object.defineProperty(
    createTerminal(
      (text) => parts.push(text),
      colours,
      false,
      language,
      () => ({ width, height: 0 }),
    ),
    "text",
    { get: () => parts.join("") },
  ) as Terminal & { readonly text: string };
}

/** Counts the lines that a function prints. They have the default width, so the count does not depend on the window. */
export function countLines(language: Language, print: (out: Terminal) => void): number {
  const out = textTerminal(language);
  print(out);
  return out.text.split("\n").length - 1;
}

function createTerminal(
  write: (text: string) => unknown,
  colours: boolean,
  interactive: boolean,
  language: Language,
  size: () => Pick<Terminal, "width" | "height">,
): Terminal {
  const paint =
    (code: number, end: number): Paint =>
    (text) =>
      colours ? `${COLOUR}${code}${COLOUR_END}${text}${COLOUR}${end}${COLOUR_END}` : text;
  let startsLine = true;
  return {
    colours,
    interactive,
    ...localised(language),
    get width() {
      return size().width;
    },
    get height() {
      return size().height;
    },
    replaceLines: (count, lines) => {
      const up = count === 0 ? "" : `\u001b[${count}A`;
      const eraseBelow = lines.length === count ? "" : "\u001b[J";
      // A single write keeps the window from flickering.
      write(`\r${up}${lines.map((line) => `${CLEAR_LINE}${harmless(line, true)}\n`).join("")}${eraseBelow}`);
      startsLine = true;
    },
    write: (text) => {
      if (text === "") return;
      write(harmless(text, startsLine));
      startsLine = text.endsWith("\n");
    },
    command: (line) => {
      write(`${startsLine ? "" : "\n"}${line}\n`);
      startsLine = true;
    },
    bold: paint(1, 22),
    dim: paint(2, 22),
    red: paint(31, 39),
    green: paint(32, 39),
    yellow: paint(33, 39),
    cyan: paint(36, 39),
  };
}

/** Removes the colours from a text that has not been written yet. */
function withoutPaint(text: string): string {
  return text.replaceAll(COLOURS, "");
}

/** Returns how many columns a text takes on a terminal: 2 for CJK and emoji, 0 for combining marks, 1 for others. */
export function displayWidth(text: string): number {
  let width = 0;
  for (const character of withoutPaint(text)) {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x300 || !/\p{Mn}|\p{Me}|\p{Cf}/u.test(character)) width += eastAsianWidth(code);
  }
  return width;
}

/** Pads a text to a display width. A longer text is cut and ends in "…". */
export function fit(text: string, width: number): string {
  if (displayWidth(text) <= width) return text + " ".repeat(width - displayWidth(text));
  let cut = "";
  for (const character of withoutPaint(text)) {
    if (displayWidth(cut + character) > width - 1) break;
    cut += character;
  }
  return `${cut}…${" ".repeat(Math.max(0, width - displayWidth(cut) - 1))}`;
}

/**
 * Matches where a line may break: after a space, unless it stands between a number and its unit or between npx and its
 * program, or after a Chinese character unless closing punctuation follows.
 */
const BREAKS =
  /(?<= )(?<!npx )(?<!\d (?=(?:%|[nµm]?s|min|h)(?![\p{L}\d])))|(?<=[\u3000-\u9fff\uff00-\uffef])(?<![（《])(?![，。；：、！？）》”…])/u;

/**
 * Breaks a text into lines of at most `width` columns and indents all but the first. A word that is too long for a
 * line, such as the name of a mode with many switches, is broken after a plus sign.
 */
export function wrap(text: string, width: number, indent: string): string[] {
  const lines: string[] = [];
  let line = "";
  const room = width - displayWidth(indent);
  const words = printable(text)
    .split(BREAKS)
    .flatMap((word) => (displayWidth(word.trimEnd()) > room ? word.split(/(?<=\+)/) : [word]));
  for (const word of words) {
    if (line.trim() !== "" && displayWidth(line + word.trimEnd()) > width) {
      lines.push(line.trimEnd());
      line = indent;
    }
    line += word;
  }
  return [...lines, line.trimEnd()].map(withoutCommand);
}

/** Prints a text within the terminal's width. @param indent of all lines but the first */
export function printWrapped(out: Terminal, text: string, indent = "", paint: Paint = String): void {
  for (const line of wrap(text, out.width, indent)) out.write(`${paint(line)}\n`);
}
