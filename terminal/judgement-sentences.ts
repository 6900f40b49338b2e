import type { Message } from "../host/text/message.ts";
import { render, say, type Formats, type Language } from "../messages/render.ts";
import type { HistoryJudgement } from "./check-messages.ts";

/** Matches an interval that begins and ends on one line, as in a history without invocations. */
const SAME_LINE = /(line \d+|第 \d+ 行)(?: to |–| ?至 ?)\1(?!\d)/g;

/** Matches an interval between two lines, and says how to shorten it. */
const TWO_LINES: Readonly<Record<Language, readonly [pattern: RegExp, shorter: string]>> = {
  en: [/line (\d+)–line (\d+)/g, "lines $1–$2"],
  "zh-CN": [/第 (\d+) 行–第 (\d+) 行/g, "第 $1–$2 行"],
};

/** Messages show a dash for a missing key. These replacements remove it: "set —" becomes "the set". */
const WITHOUT_KEY: Readonly<Record<Language, readonly (readonly [pattern: RegExp, better: string])[]>> = {
  en: [
    [/ (set|queue) —(?=[ ,;.]|$)/g, " the $1"],
    [/ from —(?=[ ,;.]|$)/g, ""],
  ],
  "zh-CN": [
    [/(集合|队列) — ?/g, "$1"],
    [/从 — ?/g, ""],
  ],
};

/**
 * Returns a function that renders messages about a history. If the history has no times, messages name lines of the
 * file instead.
 */
export function sentencesOf(
  judgement: Pick<HistoryJudgement, "timed" | "lineOf">,
  language: Language,
): (message: Message) => string {
  const { timed, lineOf } = judgement;
  const moment = (position: string | number): string => {
    const line = lineOf.get(Number(position));
    return line === undefined ? String(position) : say(language, "check-line", { line });
  };
  const formats: Formats | undefined = timed ? undefined : new Map([["duration", moment]]);
  return (message) => {
    const sentence = render(message, language, formats)
      .replaceAll(SAME_LINE, "$1")
      .replaceAll(...TWO_LINES[language]);
    if (message.params["key"] !== "—") return sentence;
    return WITHOUT_KEY[language].reduce((text, [pattern, better]) => text.replaceAll(pattern, better), sentence);
  };
}
