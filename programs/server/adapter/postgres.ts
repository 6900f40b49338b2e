/** The client's side of the simple queries in PostgreSQL's protocol, version 3. */
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import { ProgramStopped } from "../../program.ts";
import type { PostgresLogin, PostgresReply, PostgresValue } from "./adapter.ts";
import { NoReplyError, type ByteStream } from "./byte-stream.ts";

const VERSION = Buffer.from([0, 3, 0, 0]);
const CLEAR_TEXT_REQUEST = Buffer.from([0, 0, 0, 3]);
const LENGTH_BYTES = 4;
/** The types of the messages that answer a login or a query other than COPY. */
const MESSAGE_TYPES = "ACDEIKNRSTZv";
const COPY_TYPES = "GHW";
/** The tags of common statements that leave no state on their connection. Any other may, as SET or LISTEN do. */
const STATELESS_TAG = /^(SELECT|INSERT|UPDATE|DELETE|MERGE|SHOW|LOCK|BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE)\b/;

/** Returns the text of a query, with the values of a template as literals. @throws TypeError if it is no query */
export function fillQuery(sql: string | readonly string[], values: readonly PostgresValue[]): string {
  const parts: unknown = typeof sql === "string" ? [sql] : sql;
  if (!Array.isArray(parts) || parts.length !== values.length + 1)
    throw new TypeError("postgres takes one text, or is the tag of a template that has the values");
  const literals = values.map(quoteValue);
  const query = parts.map((part, index) => String(part) + (literals[index] ?? "")).join("");
  if (query.includes("\0")) throw new TypeError("a query cannot have a zero byte; give such a value as bytes");
  return query;
}

function quoteValue(value: unknown): string {
  if (value === null || typeof value === "boolean") return String(value);
  // Without the parentheses, a minus before a negative number would begin a comment.
  if (typeof value === "bigint" || (typeof value === "number" && Number.isFinite(value)))
    return value < 0 ? `(${value})` : String(value);
  if (value instanceof Uint8Array) return `${quoteValue(`\\x${Buffer.from(value).toString("hex")}`)}::bytea`;
  if (Array.isArray(value)) return value.length === 0 ? "'{}'" : `array[${value.map(quoteValue).join(", ")}]`;
  if (typeof value !== "string") throw new TypeError(`postgres cannot send ${previewValue(value)} as a value`);
  // Only with the E does a backslash mean the same under every setting of the server.
  return `${value.includes("\\") ? " E" : ""}'${value.replaceAll(/['\\]/g, "$&$&")}'`;
}

export function encodeLogin({ user = "postgres", database = user }: PostgresLogin = {}): Buffer {
  const parameters = `user\0${user}\0database\0${database}\0client_encoding\0UTF8\0\0`;
  return encodeMessage("", Buffer.concat([VERSION, Buffer.from(parameters)]));
}

export function encodeQuery(query: string): Buffer {
  return encodeMessage("Q", Buffer.from(`${query}\0`));
}

/** @throws ProgramStopped if the client cannot answer this request for authentication */
function encodePassword(request: Buffer, password: string | undefined): Buffer {
  if (!request.equals(CLEAR_TEXT_REQUEST)) throw refuseAuthentication();
  if (password === undefined)
    throw new ProgramStopped(`asks for a password; give it in the adapter, as in postgres: { password: "secret" }`);
  return encodeMessage("p", Buffer.from(`${password}\0`));
}

function encodeMessage(type: string, body: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeInt32BE(LENGTH_BYTES + body.length);
  return Buffer.concat([Buffer.from(type), length, body]);
}

/** A reply, and what it says about its connection. */
interface Response {
  readonly reply: PostgresReply;
  /** Whether the connection is still open, and outside a transaction. */
  readonly isIdle: boolean;
  readonly leavesState: boolean;
}

/**
 * Reads until the server is ready for the next query, or has said that it closes the connection. Sends the password
 * if the server asks for it.
 *
 * @throws NoReplyError if the reply is cut off, or is not of this protocol
 */
export async function readPostgresReply(stream: ByteStream, password: string | undefined): Promise<Response> {
  let rows: (string | null)[][] = [];
  let count = 0;
  let tag = "";
  const warnings: string[] = [];
  let failure: Pick<PostgresReply, "error" | "code"> = {};
  let leavesState = false;
  let hasColumns = false;
  const finish = (isIdle: boolean): Response => ({
    reply: { rows, count, tag, warnings, ...failure },
    isIdle,
    leavesState,
  });
  for (;;) {
    const { type, body } = await readMessage(stream);
    switch (type) {
      case "R":
        if (body.some((byte) => byte !== 0)) await stream.write(encodePassword(body, password));
        break;
      case "T":
        rows = [];
        hasColumns = true;
        break;
      case "D":
        rows.push(decodeRow(body));
        break;
      case "C":
        tag = body.toString("utf8", 0, body.length - 1);
        count = Number(/ \d+$/.exec(tag)?.[0] ?? count);
        // CREATE TABLE AS and SELECT INTO have the tag SELECT too, but return no columns. Their table may be temporary.
        leavesState ||= !STATELESS_TAG.test(tag) || (tag.startsWith("SELECT") && !hasColumns);
        hasColumns = false;
        break;
      case "N": {
        const { severity, message } = decodeNotice(body);
        if (severity === "WARNING") warnings.push(message);
        break;
      }
      case "E": {
        const { severity, message, code } = decodeNotice(body);
        failure = { error: message, code };
        if (severity === "FATAL" || severity === "PANIC") return finish(false);
        break;
      }
      case "Z":
        return finish(body.toString() === "I");
    }
  }
}

/** Returns the words for a reply in stories. */
export function describePostgresReply({ rows, tag, warnings, error, code }: PostgresReply): string {
  if (error !== undefined) return `ERROR ${code} ${error}`;
  const result = rows.length > 0 ? JSON.stringify(rows) : tag.replace(/^(SELECT 0)?$/, "no rows");
  return [result, ...warnings].join(", WARNING ");
}

/**
 * Returns the words for the first error of a statement in bytes that a program has received, if they are of this protocol
 * and begin with a message. A refused login is no such error.
 */
export function findStatementError(received: Uint8Array): string | undefined {
  const bytes = Buffer.from(received.buffer, received.byteOffset, received.length);
  for (let start = 0; start + LENGTH_BYTES < bytes.length;) {
    const end = start + 1 + bytes.readUInt32BE(start + 1);
    if (end > bytes.length) return undefined;
    if (bytes.toString("latin1", start, start + 1) === "E") {
      const { severity, code, message } = decodeNotice(bytes.subarray(start + 1 + LENGTH_BYTES, end));
      return severity === "ERROR" ? `ERROR ${code} ${message}` : undefined;
    }
    start = end;
  }
  return undefined;
}

async function readMessage(stream: ByteStream): Promise<{ type: string; body: Buffer }> {
  const head = await stream.readBytes(1 + LENGTH_BYTES);
  const type = head.toString("latin1", 0, 1);
  const length = head.readInt32BE(1) - LENGTH_BYTES;
  // Four letters of another protocol would be a length of more than 500 MB.
  if (length < 0 || length >= 2 ** 29 || !(MESSAGE_TYPES + COPY_TYPES).includes(type)) throw refuseBytes(head);
  if (COPY_TYPES.includes(type)) throw new TypeError("postgres cannot COPY from or to the client");
  return { type, body: await stream.readBytes(length) };
}

function decodeRow(body: Buffer): (string | null)[] {
  const row: (string | null)[] = [];
  // The first two bytes count the columns.
  let start = 2;
  while (start + LENGTH_BYTES <= body.length) {
    const length = body.readInt32BE(start);
    start += LENGTH_BYTES;
    row.push(length < 0 ? null : body.toString("utf8", start, start + length));
    start += Math.max(length, 0);
  }
  if (start !== body.length) throw refuseBytes(body);
  return row;
}

function decodeNotice(body: Buffer): { severity: string; message: string; code: string } {
  const fields = body.toString().split("\0");
  const find = (type: string): string => fields.find((field) => field.startsWith(type))?.slice(1) ?? "";
  // The field "S" may be translated, but some servers send no other.
  return { severity: find("V") || find("S"), message: find("M"), code: find("C") };
}

function refuseAuthentication(): ProgramStopped {
  return new ProgramStopped(
    `asks for a hashed password or another proof of identity, which the adapter's client 'postgres' cannot give; let it trust the user, as with "host all all all trust" in pg_hba.conf`,
    // With frames, the cause counts as known, so the line lists no features that the program was refused.
    [],
  );
}

function refuseBytes(bytes: Buffer): NoReplyError {
  return new NoReplyError(`the reply ${previewValue(bytes.toString("latin1"))} is not of PostgreSQL's protocol`);
}
