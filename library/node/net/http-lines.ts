import type { MessageName, SentMessage } from "../../../host/message-name.ts";

const REQUEST = /^([A-Z]{3,10} \S+) HTTP\/1\.[01]\r\n/;
const RESPONSE = /^HTTP\/1\.[01] (\d{3}[^\r]*)\r\n/;

/** Enough for the head of a message and the beginning of its body. */
const MAX_BYTES = 2_048;

/**
 * Describes bytes that begin a request or a response of HTTP: `POST /deposit {"id":7}`, `200 OK`. Undefined for others.
 */
export function httpLine(bytes: Uint8Array): { readonly head: string; readonly body: string } | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, MAX_BYTES)).toString();
  const [, head] = REQUEST.exec(text) ?? RESPONSE.exec(text) ?? [];
  if (head === undefined) return undefined;
  const [fields = "", rest = ""] = text.split("\r\n\r\n", 2);
  const body = /^transfer-encoding: chunked/im.test(fields) ? (rest.split("\r\n")[1] ?? "") : rest;
  return { head, body: /[\0-\b\uFFFD]/.test(body) ? "" : body.trim() };
}

/** Names the arrows of a timeline. */
export function nameMessage({ bytes }: SentMessage): MessageName | undefined {
  const name = bytes.length === 0 ? "FIN" : httpLine(bytes)?.head;
  return name === undefined ? undefined : { name };
}
