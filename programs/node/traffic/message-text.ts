import { isUtf8 } from "node:buffer";
import type { MessageName, SentMessage } from "../../../host/message-name.ts";
import { describeRecord } from "../net/tls-records.ts";

const REQUEST = /^([A-Z]{3,10} \S+) HTTP\/1\.[01]\r\n/;
const RESPONSE = /^HTTP\/1\.[01] (\d{3}[^\r]*)\r\n/;

/** Enough for the head of a message and the beginning of its body. */
export const MAX_BYTES = 2_048;

/** Of binary data, people read no more than the beginning. */
const MAX_BINARY_BYTES = 48;

/** The beginning of a request or a response of HTTP. */
interface HttpHead {
  /** `POST /deposit`, `200 OK` */
  readonly line: string;
  readonly fields: string;
  /** The number of bytes before the body. */
  readonly length: number;
}

export function httpHead(bytes: Buffer): HttpHead | undefined {
  const text = bytes.toString("latin1", 0, MAX_BYTES);
  const [, line] = REQUEST.exec(text) ?? RESPONSE.exec(text) ?? [];
  if (line === undefined) return undefined;
  const end = bytes.indexOf("\r\n\r\n");
  const length = end === -1 ? bytes.length : end + 4;
  return { line, fields: text.slice(0, length), length };
}

/**
 * Shows the first bytes of any protocol: text as it is, and otherwise `14 bytes: \x10\x0c\x00\x04MQTT`.
 *
 * @param length that of the whole message, if `bytes` is only its beginning
 */
export function firstBytes(bytes: Buffer, length = bytes.length): string {
  const record = describeRecord(bytes);
  if (record !== undefined) return record;
  const text = bytes.toString("utf8", 0, MAX_BYTES);
  if (isUtf8(bytes) && !/(?![\t\r\n])\p{Cc}/u.test(text)) return text;
  const shown = bytes
    .toString("latin1", 0, MAX_BINARY_BYTES)
    .replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
  return `${length === 1 ? "1 byte" : `${length} bytes`}: ${shown}${length > MAX_BINARY_BYTES ? "…" : ""}`;
}

/** Names the arrows of a timeline. */
export function nameMessage({ bytes }: SentMessage): MessageName {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return { name: bytes.length === 0 ? "FIN" : (httpHead(buffer)?.line ?? firstBytes(buffer)) };
}
