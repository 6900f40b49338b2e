import { formatMessage, type Translatable } from "../host/text/translatable.ts";
import type { Language } from "./render.ts";
import crashTests from "./zh-CN/crash-test-sentences.json" with { type: "json" };
import input from "./zh-CN/input-sentences.json" with { type: "json" };

/** Errors in the content of users' files, and what crash tests say, in Simplified Chinese, by the English template. */
export const contentErrorsChinese: ReadonlyMap<string, string> = new Map(Object.entries({ ...crashTests, ...input }));

/** Returns a sentence in a language. */
export function translated(sentence: Translatable, language: Language): string {
  if (language === "en") return formatMessage(sentence);
  return formatMessage(sentence, (template) => contentErrorsChinese.get(template) ?? template);
}
