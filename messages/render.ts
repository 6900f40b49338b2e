import { NO_KEY } from "../checkers/support/describe-value.ts";
import type { Message } from "../host/text/message.ts";
import { formatCount, formatDuration, formatMoment, formatTime } from "./format.ts";
import { chinese } from "./chinese.ts";
import { english, isMessageId, type Catalogue, type MessageId } from "./english.ts";
import type { Family } from "./families.ts";
import { withClientNames } from "./named-clients.ts";

/** A language in which messages can be rendered: English or Simplified Chinese. */
export type Language = "en" | "zh-CN";

const catalogues: ReadonlyMap<Language, Catalogue> = new Map([
  ["en", english],
  ["zh-CN", chinese],
]);

/** All languages in which messages can be rendered. */
export const languages: readonly Language[] = [...catalogues.keys()];

/** Functions that format parameters, by the name that follows the colon in a template. */
export type Formats = ReadonlyMap<string, (value: string | number) => string>;

/**
 * Renders a message in a language. Without a template, it prints the id and all parameters, so that no information is
 * lost.
 *
 * @param others formats that replace the default ones
 */
export function render(message: Message, language: Language = "en", others?: Formats): string {
  const { id, params } = message;
  const template = isMessageId(id) ? catalogues.get(language)?.[id] : undefined;
  if (template === undefined) {
    const fields = Object.entries(params).map(([name, value]) => `${name}=${value}`);
    return [id, ...fields].join(" ");
  }
  let text = "";
  for (const part of withClientNames(template, params).split(/(\{[^}]*\})/)) {
    const [, name, format] = /^\{(\w+)(?::(\w+))?\}$/.exec(part) ?? [];
    if (name === undefined) text = joined(text, part);
    else if (format === "nested")
      text = joined(text, render(nestedIn(params, name), language, others ?? round(language)));
    else if (format === "upTo") text += describeUpperBound(params["least"], params[name], language);
    else if (format === "set" || format === "queue" || format === "from")
      text = joined(text, describeKeyAs(format, params[name], language));
    else text = joined(text, shown(name, params[name], format, language, others));
  }
  return text;
}

/** A nested message is a part of a sentence, so its durations have three digits, as those of the format "time" have. */
function round(language: Language): Formats {
  return new Map([["duration", (value) => shown("duration", value, "time", language, undefined)]]);
}

/** Renders the text with this id. */
export function say(language: Language, id: MessageId, params: Message["params"] = {}): string {
  return render({ id, params }, language);
}

/**
 * Returns the nested message whose id is in the parameter `name`. It inherits the outer message's parameters, and
 * prefixed parameters override them: for the name "event", "event.host" becomes "host".
 */
export function nestedIn(params: Message["params"], name: string): Message {
  const own = Object.entries(params).flatMap(([field, value]) =>
    field.startsWith(`${name}.`) ? [[field.slice(name.length + 1), value] as const] : [],
  );
  return { id: String(params[name]), params: { ...params, ...Object.fromEntries(own) } };
}

/** Continues a lower bound to a range. A range of one number is only that number. */
function describeUpperBound(least: unknown, most: string | number | undefined, language: Language): string {
  if (most === undefined || most === least) return "";
  return ` ${language === "zh-CN" ? "到" : "to"} ${most}`;
}

/** Returns a key with the word before it. A history of a single set, queue or register has no keys. */
function describeKeyAs(form: "set" | "queue" | "from", key: string | number | undefined, language: Language): string {
  return say(language, key === NO_KEY ? `key-${form}-absent` : `key-${form}`, key === undefined ? {} : { key });
}

/** The formats that show a name by its text. */
const WORDS = new Map<string, (name: string, language: Language) => string>([
  ["fault", faultName],
  ["op", (name, language) => wordFor("picture-op", name, language)],
  ["code", (name, language) => wordFor("picture-code", name, language)],
  ["mark", (name, language) => wordFor("mark", name, language)],
  ["word", (name, language) => wordFor("word", name, language)],
  ["message", (name, language) => wordFor("message-word", name, language)],
]);

/** Formats a parameter. */
function shown(
  name: string,
  value: string | number | undefined,
  format: string | undefined,
  language: Language,
  others: Formats | undefined,
): string {
  if (value === undefined) return `{${name}}`;
  if (format === undefined) return language === "zh-CN" ? withChineseUnit(String(value)) : String(value);
  if (format === "time") return shown(name, formatTime(Number(value)), undefined, language, others);
  // This is the end of an interval. Its dash is not in the template, so that another format can leave the end out.
  if (format === "until" && others?.has(format) !== true) return `–${shown(name, value, "duration", language, others)}`;
  if (format === "either") return String(value).replaceAll(", ", language === "zh-CN" ? " 或 " : " or ");
  if (format === "metrics") {
    return String(value).replaceAll(/[a-z][a-z-]+/g, (metric) => wordFor("metric", metric, language));
  }
  if (format === "positions") {
    return String(value).replaceAll(/([^\s,]+): (\d+)\.(\d+)/g, (_, host: string, epoch: string, entry: string) =>
      // Epochs begin at 1. Epoch 0 means that the design's positions are plain log indexes, as in Raft.
      say(language, epoch === "0" ? "value-entry" : "value-position", { host, epoch, entry }),
    );
  }
  const findWord = WORDS.get(format);
  if (findWord !== undefined) return findWord(String(value), language);
  // checkers/support/describe-value.ts writes "nothing" in English only.
  if (format === "change" && value === "nothing") return say(language, "value-deletion");
  if (format === "is")
    return render({ id: value === "nothing" ? "value-absent" : "value-present", params: { value } }, language, others);
  if (format === "value" && value === "nothing") return say(language, "value-nothing");
  if (format === "value" && others?.has(format) !== true) return shortenRepetitions(String(value));
  return (others?.get(format) ?? formats.get(format))?.(value) ?? String(value);
}

/**
 * Chinese has no space before a percent sign, and words for seconds, minutes and hours. Only a parameter that is just a
 * figure changes.
 */
function withChineseUnit(text: string): string {
  const [, number, unit] = /^([\d.,]+) (%|s|min|h)$/.exec(text) ?? [];
  if (number === undefined) return text;
  return number + (unit === "%" ? "%" : unit === "s" ? " 秒" : unit === "min" ? " 分钟" : " 小时");
}

/**
 * Joins two pieces of a sentence. Chinese templates put spaces around parameters, which is right for Latin letters and
 * digits; between two Chinese characters, the space is removed.
 */
function joined(left: string, right: string): string {
  if (/\p{Script=Han} $/u.test(left) && /^\p{Script=Han}/u.test(right)) return left.slice(0, -1) + right;
  if (/\p{Script=Han}$/u.test(left) && /^ \p{Script=Han}/u.test(right)) return left + right.slice(1);
  // Full-width punctuation already includes spacing.
  if (/[）”]$/u.test(left) && /^ \p{Script=Han}/u.test(right)) return left + right.slice(1);
  if (/\p{Script=Han} $/u.test(left) && right.startsWith("“")) return left.slice(0, -1) + right;
  return left + right;
}

/** Returns the name of a kind of fault. */
export function faultName(fault: string, language: Language): string {
  return wordFor("fault", fault, language);
}

/** Returns the text for a name that a trace or a stored report contains, or the name itself if it has no text. */
export function wordFor(family: Family, name: string, language: Language, params?: Message["params"]): string {
  const id = `${family}-${name}`;
  return isMessageId(id) ? say(language, id, params) : name;
}

const formats: Formats = new Map([
  ["duration", (value) => formatDuration(Number(value))],
  ["moment", (value) => formatMoment(Number(value))],
  ["count", (value) => formatCount(Number(value))],
  // A share between 0 and 1, without the sign. Whole numbers would turn 99.9 % of reads into a load without writes.
  ["percent", (value) => String(Math.round(Number(value) * 1_000) / 10)],
  // The last part of a path, or of each path in a list.
  [
    "name",
    (value) =>
      String(value)
        .split(", ")
        .map((path) => path.slice(path.lastIndexOf("/") + 1) || path)
        .join(", "),
  ],
  // A list of names separated by spaces; it may be empty.
  ["list", (value) => (value === "" ? "–" : String(value).replaceAll(" ", ", "))],
  ["table", (value) => `${fileNumber(value)}.sst`],
  [
    "tables",
    (value) =>
      value === ""
        ? "–"
        : String(value)
            .split(",")
            .map((table) => `${fileNumber(table)}.sst`)
            .join(", "),
  ],
  ["wal", (value) => `${fileNumber(value)}.log`],
]);

/**
 * A damaged value keeps its padding, which may be thousands of characters. The count stays, because the damage may be
 * only the length. A value that was cut short before has no true count.
 */
function shortenRepetitions(value: string): string {
  return value.replaceAll(/((\\u[\da-f]{4}|\D)\2{39,})(…?)/g, (_, all: string, part: string, cut: string) =>
    cut === "" ? `…(${all.length / part.length} × ${part})` : cut,
  );
}

function fileNumber(value: string | number): string {
  return String(value).padStart(6, "0");
}
