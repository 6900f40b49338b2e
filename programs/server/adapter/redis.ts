/** The client's side of Redis's protocol, RESP, in its versions 2 and 3. */
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import type { RedisReply, RedisValue, RedisWord } from "./adapter.ts";
import { NoReplyError, type ByteStream } from "./byte-stream.ts";

const LINE_END = Buffer.from("\r\n");
/** A verbatim string begins with its format, such as "txt:". */
const FORMAT_LENGTH = 4;

/** Common commands that leave no state on their connection. Any other may, as SELECT, WATCH or a server's own do. */
const STATELESS_COMMANDS: ReadonlySet<string> = new Set(
  [
    "GET SET SETNX GETSET GETDEL MGET MSET APPEND INCR INCRBY DECR DECRBY",
    "DEL UNLINK EXISTS EXPIRE PEXPIRE KEYS SCAN",
    "LPUSH RPUSH LPOP RPOP LMOVE LREM LRANGE",
    "SADD SREM SMEMBERS ZADD ZREM ZRANGE ZRANGEBYLEX",
    "HGET HSET HDEL HGETALL HINCRBY XADD XACK XRANGE XREAD XREADGROUP",
    "EVAL EVALSHA FCALL WAIT WAITAOF PING INFO ROLE",
  ].flatMap((names) => names.split(" ")),
);

export function isStateless([command]: readonly RedisWord[]): boolean {
  return STATELESS_COMMANDS.has(String(command).toUpperCase());
}

/** @throws TypeError if the words are no command */
export function encodeCommand(words: readonly RedisWord[]): Buffer {
  const isWord = (word: unknown): boolean => ["string", "number"].includes(typeof word) || word instanceof Uint8Array;
  if (words.length === 0 || !words.every(isWord))
    throw new TypeError(`redis takes strings, numbers and bytes, such as "GET" and key, not ${previewValue(words)}`);
  const parts = words.map((word) => Buffer.from(typeof word === "number" ? String(word) : word));
  return Buffer.concat([
    Buffer.from(`*${parts.length}\r\n`),
    ...parts.flatMap((part) => [Buffer.from(`$${part.length}\r\n`), part, LINE_END]),
  ]);
}

/** @throws NoReplyError if the reply is cut off, or is not of this protocol */
export async function readRedisReply(stream: ByteStream): Promise<RedisReply> {
  const value = await readValue(stream);
  return typeof value === "object" && value !== null && "error" in value ? value : { value };
}

async function readValue(stream: ByteStream): Promise<RedisValue> {
  const line = await stream.readLine();
  const rest = line.slice(1);
  if (line === "$-1" || line === "*-1") return null;
  switch (line.charAt(0)) {
    case "+":
    case "(":
      return rest;
    case "-":
      return { error: rest };
    case ":":
      return Number(rest);
    case ",":
      return Number(rest.replace("inf", "Infinity"));
    case "#":
      return rest === "t" ? 1 : 0;
    case "_":
      return null;
    case "$":
      return await readText(stream, line);
    case "=":
      return (await readText(stream, line)).slice(FORMAT_LENGTH);
    case "!":
      return { error: await readText(stream, line) };
    case "*":
    case "~":
      return await readList(stream, parseCount(line));
    case "%":
      return await readList(stream, 2 * parseCount(line));
    default:
      throw refuseLine(line);
  }
}

async function readText(stream: ByteStream, line: string): Promise<string> {
  const text = await stream.read(parseCount(line));
  await stream.readLine();
  return text;
}

async function readList(stream: ByteStream, count: number): Promise<RedisValue[]> {
  const values: RedisValue[] = [];
  while (values.length < count) values.push(await readValue(stream));
  return values;
}

function parseCount(line: string): number {
  if (!/^.\d{1,15}$/.test(line)) throw refuseLine(line);
  return Number(line.slice(1));
}

function refuseLine(line: string): NoReplyError {
  return new NoReplyError(`the reply ${previewValue(line)} is not of Redis's protocol`);
}
