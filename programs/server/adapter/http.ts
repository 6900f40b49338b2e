/** The client's side of HTTP/1.1 (RFC 9112). Node's own client needs the real event loop, which a run must not use. */
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import type { HttpReply } from "./adapter.ts";
import { NoReplyError, type ByteStream } from "./byte-stream.ts";
import { decodeBody } from "./content-encoding.ts";

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

interface ReceivedReply extends HttpReply {
  /** Whether the server leaves the connection open. */
  readonly isPersistent: boolean;
}

const WITHOUT_BODY = [204, 304];
const SEE_OTHER = 303;
/** Stores also use 301 and 302 to name their leader, so these keep the method and the body, unlike in a browser. */
const REDIRECTS = [301, 302, SEE_OTHER, 307, 308];

export function createRequest(
  method: string,
  url: URL,
  body: string | object = "",
  given: HttpRequest["headers"] = {},
): HttpRequest {
  const headers = Object.fromEntries(Object.entries(given).map(([name, value]) => [name.toLowerCase(), value]));
  if (typeof body === "string" || body instanceof Uint8Array) return { method, url, headers, body: Buffer.from(body) };
  const isForm = body instanceof URLSearchParams;
  headers["content-type"] ??= isForm ? "application/x-www-form-urlencoded" : "application/json";
  return { method, url, headers, body: Buffer.from(isForm ? body.toString() : JSON.stringify(body)) };
}

export function encodeRequest({ method, url, headers, body }: HttpRequest, keepsAlive = false): Buffer {
  const connection = keepsAlive ? "keep-alive" : "close";
  const fields = { host: url.host, connection, "content-length": body.length, ...headers };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.concat([Buffer.from(`${method} ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join("")}\r\n`), body]);
}

/** Returns the reply with its body as it was sent. @throws NoReplyError if the reply is cut off, or is not HTTP */
export async function readReply(stream: ByteStream, method: string): Promise<ReceivedReply> {
  const statusLine = await stream.readLine();
  const status = Number(extract(statusLine, /^HTTP\/1\.[01] (\d{3})/));
  const headers: Record<string, string> = {};
  for (let line = await stream.readLine(); line !== ""; line = await stream.readLine()) {
    const name = extract(line, /^([^:]+):/).toLowerCase();
    const value = line.slice(name.length + 1).trim();
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  if (status < 200) return readReply(stream, method);
  const bytes = hasBody(method, status) ? await readBody(stream, headers) : Buffer.alloc(0);
  const isPersistent = statusLine.startsWith("HTTP/1.1") && !asksToClose(headers);
  return { status, headers, text: bytes.toString(), bytes, isPersistent };
}

/**
 * Reads the line that ends a chunked reply, and returns whether the connection can carry another request. It waits for
 * nothing, because the reply is already whole.
 */
export function finishExchange(stream: ByteStream, request: HttpRequest, reply: HttpReply): boolean {
  const hasChunks = hasBody(request.method, reply.status) && isChunked(reply.headers);
  return (!hasChunks || stream.skip("\r\n")) && stream.isIdle && !asksToClose(request.headers);
}

/** Returns a reply with its body decoded, and with the headers that were sent. @throws NoReplyError if it is damaged */
export function decodeReply(reply: HttpReply): HttpReply {
  if (reply.bytes.length === 0) return reply;
  const bytes = decodeBody(Buffer.from(reply.bytes), reply.headers["content-encoding"]);
  return { ...reply, text: bytes.toString(), bytes };
}

/** Returns the request that a reply asks for instead; undefined if it is no redirect to a URL of plain HTTP. */
export function redirectRequest(
  request: HttpRequest,
  { status, headers: { location } }: HttpReply,
): HttpRequest | undefined {
  if (!REDIRECTS.includes(status) || location === undefined || !URL.canParse(location, request.url.href))
    return undefined;
  const url = new URL(location, request.url);
  if (url.protocol !== "http:") return undefined;
  return status === SEE_OTHER ? createRequest("GET", url, "", request.headers) : { ...request, url };
}

async function readBody(stream: ByteStream, headers: HttpReply["headers"]): Promise<Buffer> {
  if (!isChunked(headers)) {
    const length = headers["content-length"];
    return stream.readBytes(length === undefined ? undefined : Number(extract(length, /^(\d+)$/)));
  }
  const chunks: Buffer[] = [];
  for (;;) {
    const size = parseInt(extract(await stream.readLine(), /^([\da-f]+)/i), 16);
    if (size === 0) return Buffer.concat(chunks);
    chunks.push(await stream.readBytes(size));
    await stream.readLine();
  }
}

function hasBody(method: string, status: number): boolean {
  return method !== "HEAD" && !WITHOUT_BODY.includes(status);
}

function isChunked(headers: HttpReply["headers"]): boolean {
  return headers["transfer-encoding"]?.toLowerCase() === "chunked";
}

function asksToClose({ connection = "" }: HttpReply["headers"]): boolean {
  return /\bclose\b/i.test(connection);
}

function extract(line: string, pattern: RegExp): string {
  const part = pattern.exec(line)?.[1];
  if (part === undefined) throw new NoReplyError(`the reply ${previewValue(line)} is not HTTP`);
  return part;
}
