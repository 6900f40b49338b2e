/** Describes a message or a file write in words: its type, the changes in it, and then its other fields, such as "term 8, last 5". */
import { decodedValue, fieldsOf, isOnlyTransport } from "../../../host/message-name.ts";
import { contentText } from "../../contents/content-text.ts";
import { isContentBytes, isContentOmission, type ContentValue } from "../../contents/contents.ts";
import { shorten } from "../../contents/limits.ts";
import { isUntyped, nameMessageOf } from "../../wording/message-name.ts";
import type { Content } from "../fact.ts";
import { phrase, type Part } from "./phrase.ts";
import { shortenHttp } from "../../wording/shorten-http.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { checkedMessage } from "../../../messages/english.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";

/** A longer list keeps only its ends. The row of the message in the timeline has all of it. */
const MAX_ITEMS = 4;
/** The same holds for a longer list or map within a field. */
const MAX_NESTED_LENGTH = 60;

/** @param from the sender, which is named before the further fields */
export function wordContent({ data, carries, body: whole }: Content, from?: string): Part {
  const body = typeof whole === "string" ? readText(shortenHttp(whole, data?.name)) : (whole ?? undefined);
  const header = [
    data?.name && fieldsOf(body)["kind"],
    data?.aboutType,
    data?.aboutKey,
    data?.detail,
    data?.from,
    data?.to,
  ];
  const details = wordFields(body, [...header, ...carries.flatMap(({ key, value }) => [key, value])]);
  const what = wordSubject({ data, carries });
  if (what === undefined) return details;
  const sent = from === undefined ? what : phrase("content-from", { what, from });
  return details === undefined ? sent : phrase("content-details", { what: sent, details });
}

/** The body of an HTTP message is often JSON. */
function readText(text: string): ContentValue | undefined {
  if (text === "") return undefined;
  return ((text.startsWith("{") ? decodedValue(encodeUtf8(text)) : undefined) as ContentValue | undefined) ?? text;
}

function wordSubject({ data, carries }: Pick<Content, "data" | "carries">): Part {
  if (carries.length === 0)
    return data && (isOnlyTransport(data.aboutType) ? checkedMessage("message-untyped") : nameMessageOf(data));
  const changes = carries.length > MAX_ITEMS ? phrase("content-changes", { count: carries.length }) : carries;
  if (data === undefined || isUntyped(data) || isOnlyTransport(data.aboutType)) return changes;
  if (data.aboutKey === undefined) return phrase("content-with", { name: nameMessageOf(data), changes });
  // A name such as "write x" lacks only the value, and "delete x" lacks nothing.
  if (carries.every(({ value }) => value === NOTHING)) return nameMessageOf(data);
  return phrase("content-of", { name: nameMessageOf({ ...data, name: data.aboutType, detail: undefined }), changes });
}

/**
 * Words the fields of a value as "term 8, last 5". Returns undefined if it has none.
 *
 * @param known what the sentence says already. Fields with only that are left out.
 */
export function wordFields(value: ContentValue | undefined, known: readonly unknown[] = []): Part {
  const texts = value === undefined ? [] : listFields(value, known);
  return texts.length === 0 ? undefined : phrase("content-fields", { fields: [...new Set(texts)].join(", ") });
}

function listFields(value: ContentValue, known: readonly unknown[]): string[] {
  const isMap = !isContentBytes(value) && !isContentOmission(value);
  const fields = Object.entries(isMap ? fieldsOf(value) : {}) as [string, ContentValue][];
  if (fields.length === 0) return isKnown(value, known) ? [] : [quote(value)];
  return fields.flatMap(([name, field]) => {
    if (isKnown(field, known)) return [];
    // The other fields of an entry that carries a change, such as its version, belong to that change.
    const [only, ...more] = [field].flat();
    const isEntry = more.length === 0 && Object.values(fieldsOf(only)).some((each) => isKnown(each, known));
    return isEntry ? listFields(only as ContentValue, known) : `${contentText(name)} ${quoteField(field)}`;
  });
}

function quoteField(value: ContentValue): string {
  const text = quote(value);
  return typeof value === "object" && text.length > MAX_NESTED_LENGTH ? `${text.slice(0, MAX_NESTED_LENGTH)}…` : text;
}

/** An adapter may put a folder before a client's key. */
function isKnown(value: unknown, known: readonly unknown[]): boolean {
  return typeof value === "string" && (known.includes(value) || known.includes(value.slice(value.indexOf("/") + 1)));
}

/** A protocol such as that of Redis ends each word with a line break, whose escapes would hide the words. */
export function quote(value: ContentValue): string {
  return contentText(shorten(value, MAX_ITEMS)).replaceAll(String.raw`\r\n`, " ");
}
