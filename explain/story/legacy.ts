// TEMPORARY: lets files that still make sentences run until they are converted. Nothing new may import it.
import type { Message } from "../../host/text/message.ts";
import { word } from "./words/word.ts";

export function storyMessage(id: string, params: Message["params"] = {}, parts: object = {}): any {
  const nested = Object.entries(parts)
    .map(([name, part]) => [name, word(part)] as const)
    .flatMap(([name, part]) => [
      [name, part.id] as const,
      ...Object.entries(part.params).map(([field, value]) => [`${name}.${field}`, value] as const),
    ]);
  return { id: `story-${id}`, params: { ...params, ...Object.fromEntries(nested) } };
}
export const because = (kind: any, params: any): any => ({ why: storyMessage(`why-${kind}`, params), cause: { kind } });
export const tellFiles = (kind: any, params: any, context: any): any => ({
  cause: { kind },
  message: { id: `explain-${kind}`, params },
  context,
});
export const listOf = ([first = storyMessage("none"), ...rest]: readonly any[]): any =>
  rest.length === 0 ? first : storyMessage("list", {}, { first, rest: listOf(rest) });
export const joinSentences = (all: readonly any[]): any =>
  all.reduceRight((rest, first) => storyMessage("sentences", {}, { first, rest }));
export type Parts = any;
export type Telling = any;
export const prove = (..._: any[]): number[] => [];
