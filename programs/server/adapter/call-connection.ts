import { CONFLICT } from "../../../topologies/operations/conflict.ts";
import type { PostgresLogin, PostgresReply, RedisReply, RedisWord, ServerConnection } from "./adapter.ts";
import { ByteStream } from "./byte-stream.ts";
import { ALREADY_ABORTED, classifyPostgresReply, classifyRedisReply, type ClassifiedReply } from "./classify-reply.ts";
import type { BorrowedChannel } from "./connection-pool.ts";
import { describePostgresReply, encodeLogin, encodeQuery, fillQuery, readPostgresReply } from "./postgres.ts";
import { encodeCommand, isStateless, readRedisReply } from "./redis.ts";

/** These commands only prepare a connection, so their success says nothing about the data. */
const PREPARING_COMMAND = /^(AUTH|SELECT|HELLO)$/i;
/** The same for the tags of SQL statements. */
const PREPARING_TAG = /^(BEGIN|START|SET|ROLLBACK)\b/;

/** An error of PostgreSQL, as the trace records it. */
export interface SqlFailure {
  readonly sqlState: string;
  readonly sqlError: string;
}

/** What a connection tells the call that has opened it. */
interface ConnectionListener {
  /** Called for all bytes. They are raw if they belong to the adapter's own protocol. */
  readonly onData: (direction: "sent" | "received", bytes: Buffer, isRaw: boolean) => void;
  readonly onRequest: (text: string) => void;
  /** A reply that only prepares the connection is not classified. */
  readonly onReply: (text: string, reply: ClassifiedReply | undefined, failure?: SqlFailure) => void;
  /** Called after a query that has certainly committed nothing. */
  readonly onUncommitted: () => void;
  /** Returns what the next request must wait for, if anything. */
  readonly beginRequest: () => Promise<void> | undefined;
  readonly watch: <Reply>(exchange: Promise<Reply>) => Promise<Reply>;
}

/** A connection of one call, for Redis's protocol, PostgreSQL's, or the adapter's own. */
export class CallConnection {
  /** What the adapter gets. */
  readonly server: ServerConnection;
  private readonly channel: BorrowedChannel;
  private readonly stream: ByteStream;
  private readonly write: ByteStream["write"];
  private readonly listener: ConnectionListener;
  private readonly login: PostgresLogin | undefined;
  private loginReply: PostgresReply | undefined;
  private isRaw = true;
  /** Whether the latest exchange has ended, and no transaction is open. */
  private isIdle = false;
  private isInTransaction = false;
  private isLikeNew = true;
  /** Whether the adapter has called `keep` since it has last sent anything. */
  private isKept = false;
  private awaitsRawReply = false;
  /** What the pieces of the latest request in the adapter's own protocol wait for. */
  private rawPause: Promise<void> | undefined;
  private previous: Promise<unknown> = Promise.resolve();

  constructor(channel: BorrowedChannel, login: PostgresLogin | undefined, listener: ConnectionListener) {
    this.channel = channel;
    this.login = login;
    this.listener = listener;
    this.stream = new ByteStream(channel, (direction, bytes) => {
      if (direction === "sent") this.isKept = false;
      else this.awaitsRawReply = false;
      listener.onData(direction, bytes, this.isRaw);
    });
    this.write = this.stream.write.bind(this.stream);
    const clients: Omit<ServerConnection, keyof ByteStream> = {
      isReused: channel.isReused === true,
      keep: () => {
        this.isKept = true;
      },
      redis: (...words) => this.enqueue(() => this.sendCommand(words)),
      postgres: (sql, ...values) => this.enqueue(() => this.sendQuery(fillQuery(sql, values))),
    };
    this.server = Object.assign(this.stream, clients, { write: (data: string | Uint8Array) => this.writeRaw(data) });
  }

  /** Leaves the connection to later calls, if they cannot tell it from a new one. */
  releaseIfLikeNew(): void {
    if (this.isLikeNew && this.isIdle && this.stream.isIdle) this.channel.release?.();
  }

  /** Leaves the connection to later calls, if the adapter has asked for that. */
  releaseIfKept(): void {
    if (this.isKept && this.stream.isIdle) this.channel.release?.();
  }

  /** Requests take turns, because two that read at once would each get parts of the other's reply. */
  private enqueue<Reply>(send: () => Promise<Reply>): Promise<Reply> {
    const reply = this.listener.watch(this.previous.then(() => this.listener.beginRequest()?.then(send) ?? send()));
    this.previous = reply.catch(() => undefined);
    return reply;
  }

  private writeRaw(data: string | Uint8Array): Promise<void> {
    if (!this.isRaw) return this.write(data);
    // An adapter may write one request in several pieces.
    if (!this.awaitsRawReply) this.rawPause = this.listener.beginRequest();
    this.awaitsRawReply = true;
    if (this.rawPause === undefined) return this.write(data);
    const bytes = Buffer.from(data);
    const sent = this.rawPause.then(() => this.write(bytes));
    // An adapter need not wait for a write, because its next read fails too.
    sent.catch(() => undefined);
    return sent;
  }

  private async sendCommand(words: readonly RedisWord[]): Promise<RedisReply> {
    const command = encodeCommand(words);
    this.listener.onRequest(words.map((word) => (word instanceof Uint8Array ? "…" : word)).join(" "));
    await this.beginExchange(command);
    const reply = await readRedisReply(this.stream);
    const { value, error } = reply;
    // Servers close the connection after some errors.
    this.endExchange({ isIdle: true, leavesState: error !== undefined || !isStateless(words) });
    const isPreparing = error === undefined && PREPARING_COMMAND.test(String(words[0]));
    const text = error === undefined ? JSON.stringify(value) : `-${error}`;
    this.listener.onReply(text, isPreparing ? undefined : classifyRedisReply(reply));
    return reply;
  }

  private async sendQuery(query: string): Promise<PostgresReply> {
    if (this.channel.isReused !== true) this.loginReply ??= await this.askPostgres(encodeLogin(this.login));
    let reply = this.loginReply;
    // A login is no request: if it fails, the operation has certainly not happened.
    if (reply?.error === undefined) {
      this.listener.onRequest(query);
      reply = await this.askPostgres(encodeQuery(query));
      if (this.hasCommittedNothing(query, reply)) this.listener.onUncommitted();
      this.isInTransaction = !this.isIdle;
    }
    const isPreparing = reply.error === undefined && reply.rows.length === 0 && PREPARING_TAG.test(reply.tag);
    const failure = reply.error === undefined ? undefined : { sqlState: reply.code ?? "", sqlError: reply.error };
    this.listener.onReply(
      describePostgresReply(reply),
      isPreparing ? undefined : classifyPostgresReply(reply),
      failure,
    );
    return reply;
  }

  private hasCommittedNothing(query: string, reply: PostgresReply): boolean {
    // A text with several statements may commit between them, and so may a procedure outside a transaction.
    if (/;\s*\S/.test(query)) return false;
    // After COMMIT AND CHAIN, a transaction is still open.
    if (reply.tag === "COMMIT") return false;
    if (reply.error === undefined) return !this.isIdle || PREPARING_TAG.test(reply.tag);
    const { code } = classifyPostgresReply(reply);
    return this.isInTransaction && (code === CONFLICT || code === ALREADY_ABORTED);
  }

  private async askPostgres(message: Buffer): Promise<PostgresReply> {
    await this.beginExchange(message);
    const response = await readPostgresReply(this.stream, this.login?.password);
    this.endExchange(response);
    return response.reply;
  }

  private beginExchange(request: Buffer): Promise<void> {
    this.isRaw = false;
    this.isIdle = false;
    return this.stream.write(request);
  }

  private endExchange({ isIdle, leavesState }: { isIdle: boolean; leavesState: boolean }): void {
    this.isRaw = true;
    this.isIdle = isIdle;
    this.isLikeNew &&= !leavesState;
  }
}
