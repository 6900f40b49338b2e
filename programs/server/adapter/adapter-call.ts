import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import { SECOND, type Duration } from "../../../host/time.ts";
import { StrictModeError } from "../../../sim/strict-mode.ts";
import type { CommonEvent } from "../../../topologies/events.ts";
import { previewValue } from "../../../topologies/preview-value.ts";
import type { ClientReply } from "../../../topologies/protocol.ts";
import { failed, uncertain } from "../../../topologies/refusal.ts";
import { firstBytes } from "../../node/traffic/message-text.ts";
import { ipOfHost } from "../../process/sockets/addresses.ts";
import { ProgramStopped, type ByteChannel } from "../../program.ts";
import { excerpt } from "../maelstrom/protocol.ts";
import type { HttpReply, RedisReply, RedisWord, ServerClient, ServerConnection } from "./adapter.ts";
import { ByteStream, NoReplyError } from "./byte-stream.ts";
import type { BorrowedChannel, ConnectionPool, Protocol } from "./connection-pool.ts";
import {
  createRequest,
  decodeReply,
  encodeRequest,
  finishExchange,
  readReply,
  redirectRequest,
  type HttpRequest,
} from "./http.ts";
import { encodeCommand, isStateless, readRedisReply } from "./redis.ts";

const MAX_REDIRECTS = 10;
const HTTP_PORT = 80;
/** With this status, a server promises nothing yet. */
const ACCEPTED = 202;
const LOOPBACK = /^(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/;
/** The statuses with which a server says that it cannot serve for now. A read may get them without any bug. */
const BUSY_STATUSES = [429, 503];
/** The same for Redis's protocol, in which the first word of an error is its code. */
const BUSY_ERROR = /^(LOADING|BUSY|TRYAGAIN|MASTERDOWN|CLUSTERDOWN)\b/;

/** These commands only prepare a connection, so their success says nothing about the data. */
const PREPARING_COMMAND = /^(AUTH|SELECT|HELLO)$/i;

/** The server of a node, as its adapter reaches it. */
export interface ServerAccess {
  readonly host: Host;
  readonly nodes: readonly string[];
  /** Undefined if the adapter gives the node no port. */
  readonly port: number | undefined;
  readonly callId: number;
  /** Connects within the machine. Returns undefined if nothing listens. */
  readonly connect: (port: number) => ByteChannel | undefined;
  /** Takes the place of `connect` if connections are kept. */
  readonly pool?: ConnectionPool | undefined;
}

/** Returns the error that ends a run without a verdict, because of a mistake in the adapter's `method`. */
export function blameAdapter(method: string, deed: string): ProgramStopped {
  return new ProgramStopped(`cannot be tested: the adapter's '${method}' ${deed}`);
}

/** Returns the error for an adapter's `method` that has thrown. */
export function blameThrow(method: string, error: unknown, exchange?: string): ProgramStopped {
  // The advice in this error is for a design that has a host.
  if (error instanceof StrictModeError)
    return blameAdapter(
      method,
      `used ${error.what}; an adapter may use nothing but its arguments, which have callId for a unique number`,
    );
  return blameAdapter(method, `threw ${excerpt(String(error))}${exchange === undefined ? "" : ` (${exchange})`}`);
}

/** An error with which a server has said nothing about the data, unless the trial shows that it means "missing". */
export interface ServerError {
  /** The status, or the first word of an error in Redis's protocol. */
  readonly name: string;
  /** Whether it says that the server cannot serve for now. */
  readonly isBusy: boolean;
}

/** What a reply says by the rules of its protocol. */
interface ClassifiedReply {
  /** A reply of the kind "other" is neither a success nor an error, or its protocol is not known. */
  readonly kind: "success" | "error" | "other" | "missing";
  readonly serverError?: ServerError;
}

const MISSING_REPLY: ClassifiedReply = { kind: "missing", serverError: { name: "no reply", isBusy: true } };

function classifyHttpReply({ status }: HttpReply): ClassifiedReply {
  const isBusy = BUSY_STATUSES.includes(status);
  if (isBusy || status >= 500) return { kind: "error", serverError: { name: String(status), isBusy } };
  if (status >= 400) return { kind: "error" };
  return { kind: status < 300 && status !== ACCEPTED ? "success" : "other" };
}

function classifyRedisReply({ error }: RedisReply): ClassifiedReply {
  if (error === undefined) return { kind: "success" };
  return { kind: "error", serverError: { name: error.replace(/ .*/s, ""), isBusy: BUSY_ERROR.test(error) } };
}

function quoteMessage(head: string, bytes: Buffer): string {
  return excerpt(`${head} ${firstBytes(bytes)}`.replaceAll(/\s+/g, " ").replaceAll(/\.{4,}/g, "…"), 160);
}

/** One call of an adapter's method, with the connections that it opens. */
export class AdapterCall {
  /** Whether a request got no reply after a connection was reused. The server may have closed it just then. */
  hasReuseFailed = false;
  /** The replies in HTTP and in Redis's protocol, without redirects and those that only prepare a connection. */
  private readonly replies: ClassifiedReply[] = [];
  /** The reply to the latest request, in any protocol. Undefined while it may still come. */
  private latest: ClassifiedReply | undefined;
  private readonly access: ServerAccess;
  private readonly timeout: Duration;
  private readonly channels: BorrowedChannel[] = [];
  /** Releases the connection of `redis`, if it is as good as new. */
  private releaseRedis: (() => void) | undefined;
  /** The nodes whose servers have replied with more than a redirect. */
  private readonly answering = new Set<string | undefined>();
  /** What servers have sent since the latest request. */
  private received: Buffer[] = [];
  private openRequests = 0;
  private isOver = false;
  private request: string | undefined;
  /** The reply to `request`, or why there is none. */
  private answer = "";
  private code = "unclassified";

  constructor(access: ServerAccess, timeout: Duration) {
    this.access = access;
    this.timeout = timeout;
  }

  get hasSent(): boolean {
    return this.request !== undefined;
  }

  /** Whether the adapter has got replies in HTTP or in Redis's protocol, and all of them were errors. */
  get hasOnlyErrors(): boolean {
    return this.replies.length > 0 && this.replies.every(({ kind }) => kind === "error");
  }

  /** Whether one of those replies was no {@link ServerError}, so that the adapter may have its result from that one. */
  get hasAnswer(): boolean {
    return this.replies.some(({ serverError }) => serverError === undefined);
  }

  /** What the reply to the latest request says. */
  get lastReply(): ClassifiedReply["kind"] {
    return this.latest?.kind ?? "missing";
  }

  /** Undefined unless that reply is such an error. */
  get serverError(): ServerError | undefined {
    return this.latest?.serverError;
  }

  /** Returns what the method returns, or undefined if it got no reply in time. @throws ProgramStopped if it throws */
  async run(method: string, call: (client: ServerClient) => unknown): Promise<unknown> {
    let own: Promise<ServerConnection> | undefined;
    const client: ServerClient = {
      http: (...request) => this.fetch(...request),
      connect: (address) => this.connect("raw", address),
      redis: (...words) => this.watchRequest((own ??= this.connect("redis")).then((server) => server.redis(...words))),
      callId: this.access.callId,
    };
    let result: unknown;
    let timer: { cancel(): void } | undefined;
    const expiry = new Promise<void>((resolve) => {
      timer = this.access.host.clock.timer(this.timeout, () => {
        this.noteFailure("timeout", `nothing came for ${this.timeout / SECOND} s`);
        resolve();
      });
    });
    try {
      result = await Promise.race([call(client), expiry]);
    } catch (error) {
      if (!(error instanceof NoReplyError)) throw blameThrow(method, error, this.describe());
      this.noteFailure("no-reply", error.message);
      return undefined;
    } finally {
      this.isOver = true;
      timer?.cancel();
      if (this.openRequests === 0) this.releaseRedis?.();
      for (const channel of this.channels) channel.close();
    }
    if (this.openRequests > 0 && this.answer === "")
      throw blameAdapter(method, "returned before the server replied; is an await missing?");
    if (result !== undefined) this.noteRelay();
    return result;
  }

  /** Returns the reply for an operation that the adapter has not classified. It may have happened, if anything was sent. */
  replyUnclassified(): ClientReply {
    return this.hasSent ? uncertain(this.code, this.answer) : failed("unavailable", this.answer);
  }

  /** Describes the last request and its reply. */
  describe(): string {
    if (this.request === undefined)
      return this.answer || (this.openRequests > 0 ? "is an await missing?" : "it sent no request");
    return `${this.request} → ${this.answer || "no reply yet"}`;
  }

  /** Whether the reply to the latest request contains a text. */
  hasReceived(text: string): boolean {
    return Buffer.concat(this.received).includes(text);
  }

  /** Records the server's reply together with the result that the method has made of it, for stories. */
  traceResult(result: unknown, client: string): void {
    const { recorder } = this.access.host;
    if (recorder === undefined) return;
    const call = { client, callId: this.access.callId, exchange: this.describe() };
    const event: CommonEvent =
      result === undefined
        ? { kind: "adapter-undecided", ...call }
        : { kind: "adapter-returned", ...call, returned: excerpt(previewValue(result).replaceAll(/\.{4,}…?/g, "…")) };
    recorder.trace(event);
  }

  private fetch(...[method, target, body, headers]: Parameters<ServerClient["http"]>): Promise<HttpReply> {
    if (!/^[A-Z]+$/.test(method) || typeof target !== "string")
      throw new TypeError(
        `http takes a method and a path, such as "GET" and "/key", not ${previewValue([method, target])}`,
      );
    const request = createRequest(method, this.resolve(target), body ?? "", headers);
    return this.watchRequest(this.exchange(request, MAX_REDIRECTS));
  }

  private async connect(protocol: Protocol, address?: string): Promise<ServerConnection> {
    const url = this.resolve(address === undefined ? "/" : `//${address}`);
    let isRaw = true;
    let isReusable = protocol === "redis";
    const channel = await this.open(url, protocol);
    const stream = new ByteStream(channel, (direction, bytes) => {
      if (direction === "received") this.answering.add(this.findNode(url));
      if (isRaw) this.note(url, direction, "", bytes);
      else if (direction === "received") this.received.push(bytes);
    });
    if (isReusable)
      this.releaseRedis = () => {
        if (isReusable && stream.isIdle) channel.release?.();
      };
    const send = async (words: readonly RedisWord[]): Promise<RedisReply> => {
      const command = encodeCommand(words);
      const staysReusable = isReusable && isStateless(words);
      isReusable = false;
      isRaw = false;
      this.note(url, "sent", words.map((word) => (word instanceof Uint8Array ? "…" : word)).join(" "));
      await stream.write(command);
      const reply = await readRedisReply(stream);
      isRaw = true;
      const { value, error } = reply;
      // Servers close the connection after some errors.
      isReusable = staysReusable && error === undefined;
      this.note(url, "received", error === undefined ? JSON.stringify(value) : `-${error}`);
      this.code = error === undefined ? "unclassified" : BUSY_ERROR.test(error) ? "unavailable" : "redis-error";
      if (error !== undefined || !PREPARING_COMMAND.test(String(words[0]))) this.addReply(classifyRedisReply(reply));
      return reply;
    };
    // Commands take turns, because two that read at once would each get parts of the other's reply.
    let previous: Promise<unknown> = Promise.resolve();
    const redis = (...words: readonly RedisWord[]): Promise<RedisReply> => {
      const reply = this.watchRequest(previous.then(() => send(words)));
      previous = reply.catch(() => undefined);
      return reply;
    };
    return Object.assign(stream, { redis });
  }

  private watchRequest<Reply>(exchange: Promise<Reply>): Promise<Reply> {
    this.openRequests++;
    const reply = exchange.finally(() => this.openRequests--);
    // If the adapter forgets to wait, `run` says so. An unhandled rejection would end the run before that.
    reply.catch((error: unknown) => {
      if (!(error instanceof NoReplyError)) return;
      this.latest = MISSING_REPLY;
      this.hasReuseFailed = !this.isOver && this.channels.some(({ isReused }) => isReused);
    });
    return reply;
  }

  private async exchange(request: HttpRequest, redirects: number): Promise<HttpReply> {
    const { method, url } = request;
    const channel = await this.open(url, "http");
    const stream = new ByteStream(channel);
    const place = this.findNode(url) === this.access.host.name ? "" : url.origin;
    this.note(url, "sent", `${method} ${place}${url.pathname}${url.search}`, request.body);
    await stream.write(encodeRequest(request, channel.release !== undefined));
    const { isPersistent, ...sent } = await readReply(stream, method);
    if (channel.release !== undefined) {
      if (isPersistent && finishExchange(stream, request, sent)) channel.release();
      else channel.close();
    }
    const next = redirects > 0 ? redirectRequest(request, sent) : undefined;
    // Nobody reads the body of a redirect that is followed, so damage to it does not matter.
    const reply = next === undefined ? decodeReply(sent) : sent;
    this.note(url, "received", String(reply.status), Buffer.from(reply.bytes));
    this.code = BUSY_STATUSES.includes(reply.status) ? "unavailable" : `http-${reply.status}`;
    if (next !== undefined) return this.exchange(next, redirects - 1);
    this.answering.add(this.findNode(url));
    this.addReply(classifyHttpReply(reply));
    return reply;
  }

  private addReply(reply: ClassifiedReply): void {
    this.replies.push(reply);
    this.latest = reply;
  }

  private resolve(target: string): URL {
    const { host, port } = this.access;
    if (port === undefined && !/^(\w+:)?\/\//.test(target))
      throw new TypeError(`'port' gives ${host.name} no port, so it needs a whole address`);
    const url = new URL(target, `http://${host.name}:${port ?? HTTP_PORT}`);
    if (url.protocol !== "http:") throw new TypeError(`${previewValue(target)} must begin with "/" or "http://"`);
    return url;
  }

  private findNode({ hostname }: URL): string | undefined {
    const { host, nodes } = this.access;
    if (LOOPBACK.test(hostname)) return host.name;
    return nodes.find((node) => hostname === node.toLowerCase() || hostname === ipOfHost(nodes, node));
  }

  private async open(url: URL, protocol: Protocol): Promise<BorrowedChannel> {
    const { host, connect, pool } = this.access;
    const node = this.findNode(url);
    if (node === undefined) throw new NoReplyError(`${url.hostname} is no node`);
    const port = Number(url.port || HTTP_PORT);
    let channel: BorrowedChannel | undefined;
    try {
      if (node !== host.name) channel = await host.net.connect({ host: node, port });
      else channel = pool === undefined ? connect(port) : pool.borrow(port, protocol);
    } catch (error) {
      if (!isNetworkError(error)) throw error;
    }
    // The client may already have been told that nothing was sent.
    if (this.isOver) channel?.close();
    if (channel === undefined || this.isOver) throw new NoReplyError(`cannot connect to ${node}:${port}`);
    this.channels.push(channel);
    return channel;
  }

  private note(url: URL, direction: "sent" | "received", head: string, bytes: Buffer = Buffer.alloc(0)): void {
    const text = quoteMessage(head, bytes);
    if (direction === "sent") [this.request, this.received] = [text, []];
    else this.received.push(bytes);
    this.latest = direction === "sent" ? undefined : { kind: "other" };
    if (direction === "sent") this.answer = "";
    // A reply in the adapter's own protocol has no head, and may come in several pieces.
    else this.answer = head === "" ? quoteMessage("", Buffer.concat(this.received)) || "an empty line" : text;
    // The network traces what goes to another node.
    if (this.findNode(url) !== this.access.host.name) return;
    const request = excerpt(this.request?.split(" ", 2).join(" ") ?? "SYN", 60);
    const event: CommonEvent = { kind: direction === "sent" ? "server-asked" : "server-replied", request, text };
    this.access.host.recorder?.trace(event);
  }

  /** If several servers have replied, only the adapter knows whose reply counts. */
  private noteRelay(): void {
    const { host, callId } = this.access;
    const [node] = this.answering;
    if (this.answering.size === 1 && node !== undefined && node !== host.name)
      host.recorder?.trace({ kind: "answer-relayed", node, callId } satisfies CommonEvent);
  }

  private noteFailure(code: string, words: string): void {
    this.code = code;
    this.answer = this.answer === "" ? words : `${this.answer}, then ${words}`;
  }
}
