import { isContentBytes, isContentOmission, type ContentValue } from "./contents.ts";

/** Texts that can stand without quotes, because they look like no number, keyword or punctuation. */
const WORD = /^(?!(?:null|true|false)$)[\p{L}_/][\p{L}\p{N}_/.~-]*$/u;

/** JSON leaves these as they are, although terminals obey them or reorder text for them. */
const INVISIBLE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** Writes a value on one line without control characters: `{epoch:1 entries:[{key:f6 value:v9}]}`. */
export function contentText(value: ContentValue): string {
  if (typeof value === "string") return WORD.test(value) ? value : quote(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(contentText).join(", ")}]`;
  if (isContentBytes(value)) return `<${value.$bytes} B>`;
  if (isContentOmission(value)) return `…+${value.$omitted}`;
  const fields = Object.entries(value).map(([name, field]) =>
    isContentOmission(field) && name === "…" ? contentText(field) : `${contentText(name)}:${contentText(field)}`,
  );
  return `{${fields.join(" ")}}`;
}

function quote(text: string): string {
  return JSON.stringify(text).replace(INVISIBLE, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
