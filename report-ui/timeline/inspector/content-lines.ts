import { contentText } from "../../../explain/contents/content-text.ts";
import { isContentBytes, isContentOmission, type ContentValue } from "../../../explain/contents/contents.ts";
import { printable } from "../../../messages/printable.ts";

export interface ContentLine {
  readonly name: string;
  readonly depth: number;
  /** It is "" if the value continues on the following, deeper lines. */
  readonly text: string;
}

/** A value with more characters than this gets a line for each of its parts. */
const MAX_LINE = 36;

/** Lays out a decoded value as a table with a line for each field. */
export function contentLines(body: ContentValue): ContentLine[] {
  const parts = partsOf("", body);
  return parts.length === 0 ? linesOf("", body, 0) : parts.flatMap(([name, part]) => linesOf(name, part, 0));
}

function linesOf(name: string, value: ContentValue, depth: number): ContentLine[] {
  const text = isContentBytes(value) ? `${contentText(value)} ${value.hex}` : contentText(value);
  const parts = partsOf(name, value);
  if (text.length <= MAX_LINE || parts.length === 0) return [{ name, depth, text }];
  if (Array.isArray(value)) return parts.flatMap(([item, part]) => linesOf(item, part, depth));
  return [{ name, depth, text: "" }, ...parts.flatMap(([field, part]) => linesOf(field, part, depth + 1))];
}

function partsOf(name: string, value: ContentValue): (readonly [string, ContentValue])[] {
  if (typeof value !== "object" || value === null || isContentBytes(value) || isContentOmission(value)) return [];
  return Object.entries(value).map(([key, part]) => [Array.isArray(value) ? `${name}[${key}]` : printable(key), part]);
}
