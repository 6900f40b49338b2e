import { createHash, X509Certificate } from "node:crypto";
import type { NodeProcess } from "../process/node-process.ts";
import { statusOf } from "./addresses.ts";
import { StreamHandle, type HandleRequest, type Status } from "./stream-handle.ts";
import { TcpHandle } from "./tcp-handle.ts";
import { chainOf, isTrusted, shownBy, versionsOf, type NativeContext } from "./tls-contexts.ts";
import { encodeRecord, sslError, takeRecord, type Alert, type Hello } from "./tls-records.ts";

/** What the handle needs of the `TLSSocket` that it stands behind. */
interface TlsOwner {
  readonly isServer: boolean;
  readonly context: NativeContext;
  /** Called just before the handshake is reported as done. @param insists whether a valid certificate is required */
  secured(insists: boolean): void;
  /** Closes what carries the connection. */
  close(closed: () => void): void;
}

/** Methods that Node passes on to the socket below. */
const PASSED_ON = ["ref", "unref", "bind", "bind6", "getsockname", "getpeername", "setNoDelay", "setKeepAlive"];

/** Methods about sessions, keys and tracing, none of which exist. */
const WITHOUT_EFFECT = `destroySSL enableKeylogCallback enableSessionCallbacks enableTrace getTLSTicket requestOCSP
  setKeyCert setOCSPResponse setSession writesIssuedByPrevListenerDone`.split(/\s+/);

const NEWEST = "TLSv1.3";
const CERTIFICATE_REQUIRED: Alert = "tlsv13 alert certificate required";

/**
 * Stands in for OpenSSL behind a `TLSSocket`. The handshake has the three messages of TLS 1.3, and agrees on the
 * version, the name of the server and the protocol. After it, bytes travel as they are. No certificate is rejected.
 */
export class TlsHandle extends StreamHandle {
  /** Node sets these. */
  onhandshakedone: (() => void) | undefined;
  onerror: ((error: Error) => void) | undefined;
  oncertcb: ((info: { readonly servername: string }) => void) | undefined;
  ALPNCallback: ((offered: Buffer) => number | undefined) | undefined;
  sni_context: NativeContext | undefined;

  readonly #below: StreamHandle;
  readonly #owner: TlsOwner;
  #state: "new" | "waiting" | "choosing" | "answered" | "secure" | "over";
  /** Bytes that have arrived, and have not been used yet. */
  #arrived: Buffer = Buffer.alloc(0);
  /** What has ended the stream below, until the socket has learned of it. */
  #ending: Status | undefined;
  #wantsData = false;
  /** Writes and the shutdown wait for the handshake. Each gets 0, or why it has failed. */
  readonly #waiting: ((status: Status) => void)[] = [];
  #hasWaitingWrite = false;
  /** In TLS 1.3, a client has finished its handshake before the server can refuse it. What arrives next is no data. */
  #expectsAlert = false;
  #protocols: Buffer | undefined;
  #asksForContext = false;
  #requestsCertificate = false;
  #requiresCertificate = false;
  #servername: string | undefined;
  #protocol: string | undefined;
  #version: string | undefined;
  #peerCertificates: readonly string[] = [];

  constructor(node: NodeProcess, below: StreamHandle, owner: TlsOwner) {
    super(node);
    this.#below = below;
    this.#owner = owner;
    this.#state = owner.isServer ? "waiting" : "new";
    below.redirect((result) => (typeof result === "number" ? this.#ended(result) : this.receive(result)));
    if (owner.isServer) process.nextTick(() => this.#regulate());
  }

  static {
    for (const name of PASSED_ON) {
      Reflect.set(this.prototype, name, function (this: TlsHandle, ...args: unknown[]) {
        const method = Reflect.get(this.#below, name) as ((...args: unknown[]) => unknown) | undefined;
        return method?.apply(this.#below, args);
      });
    }
    for (const name of WITHOUT_EFFECT) Reflect.set(this.prototype, name, () => undefined);
  }

  get writeQueueSize(): number {
    return this.#below.writeQueueSize;
  }

  connect(request: HandleRequest, address: string, port: number): Status {
    if (!(this.#below instanceof TcpHandle)) return statusOf("EISCONN");
    // Node finds the socket through the handle that it is given back.
    const oncomplete = (status: Status, _: unknown, __: unknown, ...rest: unknown[]): void =>
      request.oncomplete?.(status, this, request, ...rest);
    return this.#below.connect({ oncomplete }, address, port);
  }

  connect6(request: HandleRequest, address: string, port: number): Status {
    return this.connect(request, address, port);
  }

  send(bytes: Buffer, done: (status: Status) => void): Status | undefined {
    if (this.#state === "secure") return this.#below.send(bytes, done);
    // Without tls.connect(), the first write begins the handshake.
    this.start();
    this.#hasWaitingWrite = true;
    this.#waiting.push((failure) => {
      const status = failure || this.#below.send(bytes, done);
      if (status !== undefined) this.later(() => done(status));
    });
    return undefined;
  }

  end(done: (status: Status) => void): void {
    // After the peer has ended the stream, there will be no handshake to wait for.
    if (this.#state === "secure" || this.#state === "over") this.#below.end(done);
    else this.#waiting.push((failure) => (failure === 0 ? this.#below.end(done) : this.later(() => done(0))));
  }

  readStart(): Status {
    this.#wantsData = true;
    this.#regulate();
    if (this.#arrived.length > 0 || this.#ending !== undefined) this.#passOnSoon();
    return 0;
  }

  readStop(): Status {
    this.#wantsData = false;
    this.#regulate();
    return 0;
  }

  close(closed?: () => void): void {
    this.#state = "over";
    this.#wantsData = false;
    for (const cancel of this.#waiting.splice(0)) cancel(statusOf("ECANCELED"));
    this.#owner.close(() => closed?.());
  }

  /** Begins the handshake of a client. */
  start(): void {
    if (this.#state !== "new") return;
    this.#state = "waiting";
    const versions = versionsOf(this.#owner.context);
    this.#sendRecord({ servername: this.#servername, protocols: protocolsIn(this.#protocols), versions });
    this.#regulate();
  }

  /** Takes bytes from below. Node also passes those that the plain socket had read before it was upgraded. */
  receive(bytes: Buffer): void {
    this.#arrived = this.#arrived.length === 0 ? bytes : Buffer.concat([this.#arrived, bytes]);
    if (this.#state === "secure") this.#passOn();
    else this.#shakeHands();
  }

  /** Answers a client's hello. Node calls this when the server's `SNICallback` has answered. */
  certCbDone(): void {
    if (this.#state !== "choosing") return;
    this.#state = "answered";
    this.#sendRecord({
      protocol: this.#protocol,
      version: this.#version,
      certificates: this.#ownCertificates(),
      requestsCertificate: this.#requestsCertificate,
      requiresCertificate: this.#requiresCertificate || undefined,
    });
  }

  enableCertCb(): void {
    this.#asksForContext = true;
  }

  /** Node has set {@link ALPNCallback} by now. */
  enableALPNCb(): void {}

  setALPNProtocols(protocols: Buffer): void {
    this.#protocols = protocols;
  }

  getALPNNegotiatedProtocol(): string | false {
    return this.#protocol ?? false;
  }

  setServername(name: string): void {
    this.#servername = name;
  }

  getServername(): string | false {
    return this.#servername ?? false;
  }

  setVerifyMode(requests: boolean, rejectsUnauthorized: boolean): void {
    this.#requestsCertificate = requests;
    this.#requiresCertificate = requests && rejectsUnauthorized;
  }

  /** Accepts any certificate if an error would end the connection. Otherwise, reports whether `ca` has signed it. */
  verifyError(): Error | null {
    if (this.#requiresCertificate || isTrusted(this.chainOf("peer"), this.#context)) return null;
    return Object.assign(new Error("certificates are not checked in a simulation"), { code: "CERT_NOT_CHECKED" });
  }

  hasPeerCertificate(): boolean {
    return this.#peerCertificates.length > 0;
  }

  /** Returns the certificate of one side, followed by those of its issuers. */
  chainOf(side: "peer" | "own"): X509Certificate[] {
    if (side === "own") return shownBy(this.#context);
    const shown = this.#peerCertificates.map((base64) => new X509Certificate(Buffer.from(base64, "base64")));
    return chainOf(shown, this.#context);
  }

  getProtocol(): string {
    return this.#version ?? NEWEST;
  }

  getFinished(): Buffer | undefined {
    return this.#placeholder(this.#owner.isServer ? "server" : "client");
  }

  getPeerFinished(): Buffer | undefined {
    return this.#placeholder(this.#owner.isServer ? "client" : "server");
  }

  getSession(): Buffer | undefined {
    return this.#placeholder("session");
  }

  getCipher(): object {
    return { name: "NULL", standardName: "TLS_NULL_WITH_NULL_NULL", version: this.getProtocol() };
  }

  getEphemeralKeyInfo(): object | null {
    return this.#owner.isServer ? null : {};
  }

  getSharedSigalgs(): string[] {
    return [];
  }

  isSessionReused(): boolean {
    return false;
  }

  setMaxSendFragment(): number {
    return 1;
  }

  /** TLS 1.3 has no renegotiation. */
  renegotiate(): never {
    if (this.getProtocol() !== NEWEST) this.node.refuse("called renegotiate() of a TLS socket");
    throw sslError("wrong ssl version");
  }

  exportKeyingMaterial(): never {
    return this.node.refuse("exported the keys of a TLS connection");
  }

  #shakeHands(): void {
    if (this.#state !== "waiting" && this.#state !== "answered") return;
    const taken = takeRecord(this.#arrived);
    if (taken === undefined) return;
    if (taken instanceof Error) return this.#fail(taken);
    const { record, rest } = taken;
    this.#arrived = rest;
    if (record.alert !== undefined) return this.#fail(sslError(record.alert));
    if (this.#owner.isServer && this.#state === "waiting") return this.#greet(record);
    this.#peerCertificates = record.certificates ?? [];
    if (!this.#owner.isServer) {
      this.#protocol = record.protocol;
      this.#version = record.version;
      const certificates = record.requestsCertificate === true ? this.#ownCertificates() : [];
      this.#expectsAlert = record.requiresCertificate === true && certificates.length === 0;
      this.#sendRecord({ certificates });
    } else if (this.#requiresCertificate && !this.hasPeerCertificate()) {
      return this.#fail(sslError("peer did not return a certificate"), CERTIFICATE_REQUIRED);
    }
    this.#state = "secure";
    this.#owner.secured(this.#requiresCertificate);
    this.#regulate();
    this.#passOnSoon();
    // Send the waiting writes only after the listener has run, because it may still reject the connection.
    try {
      this.onhandshakedone?.();
    } finally {
      for (const resume of this.#waiting.splice(0)) resume(0);
    }
  }

  #greet({ servername, protocols: offered = [], versions = [] }: Hello): void {
    this.#state = "choosing";
    this.#servername = servername;
    this.#version = versionsOf(this.#owner.context).find((version) => versions.includes(version));
    if (this.#version === undefined)
      return this.#fail(sslError("unsupported protocol"), "tlsv1 alert protocol version");
    if (offered.length > 0 && (this.ALPNCallback !== undefined || this.#protocols?.length)) {
      this.#protocol = this.#chooseProtocol(offered);
      if (this.#protocol === undefined) {
        return this.#fail(sslError("no application protocol"), "tlsv1 alert no application protocol");
      }
    }
    if (this.#asksForContext) this.oncertcb?.({ servername: servername ?? "" });
    else this.certCbDone();
  }

  #chooseProtocol(offered: readonly string[]): string | undefined {
    if (this.ALPNCallback === undefined) return protocolsIn(this.#protocols).find((name) => offered.includes(name));
    const list = Buffer.from(offered.map((name) => String.fromCharCode(name.length) + name).join(""), "latin1");
    const offset = this.ALPNCallback(list);
    return offset === undefined ? undefined : protocolsIn(list.subarray(offset))[0];
  }

  get #context(): NativeContext {
    return this.sni_context ?? this.#owner.context;
  }

  #ownCertificates(): string[] {
    return this.chainOf("own").map(({ raw }) => raw.toString("base64"));
  }

  /** Returns bytes in the place of a secret of the handshake. Both ends get the same, as channel binding expects. */
  #placeholder(name: string): Buffer | undefined {
    if (this.#state !== "secure") return undefined;
    return createHash("sha384")
      .update(name)
      .digest()
      .subarray(0, this.#version === NEWEST ? 48 : 12);
  }

  #sendRecord(record: Hello): void {
    // A broken connection shows when it is read.
    this.#below.send(encodeRecord(record), () => undefined);
  }

  #fail(error: Error, alert?: Alert): void {
    if (alert !== undefined) this.#sendRecord({ alert });
    const failsWrite = this.#hasWaitingWrite && this.#state !== "secure";
    this.#state = "over";
    this.#arrived = Buffer.alloc(0);
    this.node.world.journal.note(this.node.name, `fails in the handshake of TLS: ${error.message}`);
    if (!failsWrite) return this.onerror?.(error);
    // OpenSSL runs the handshake within a write that waits, so Node reports the failure as that of the write. The end
    // of the stream must not overtake it.
    this.#below.readStop();
    for (const fail of this.#waiting.splice(0)) fail(statusOf("EPROTO"));
  }

  #ended(status: Status): void {
    if (this.#state === "secure") {
      this.#ending = status;
      return this.#passOn();
    }
    this.#state = "over";
    this.deliver(status);
  }

  /** The handshake reads whether or not the program does. */
  #regulate(): void {
    if (this.#state === "new" || this.#state === "over") return;
    if (this.#wantsData || this.#state !== "secure") this.#below.readStart();
    else this.#below.readStop();
  }

  #passOnSoon(): void {
    this.node.job(() => this.#passOn());
  }

  #passOn(): void {
    if (this.#state !== "secure" || !this.#wantsData) return;
    if (this.#expectsAlert && this.#arrived.length > 0) return this.#fail(sslError(CERTIFICATE_REQUIRED));
    const result = this.#arrived.length > 0 ? this.#arrived.subarray(0, this.readLimit) : this.#ending;
    if (result === undefined) return;
    if (typeof result === "number") this.#ending = undefined;
    else this.#arrived = this.#arrived.subarray(result.length);
    if (this.#arrived.length > 0 || this.#ending !== undefined) this.#passOnSoon();
    this.deliver(result);
  }
}

/** Reads a list of ALPN, in which each name follows its length. */
function protocolsIn(list: Buffer | undefined): string[] {
  const length = list?.[0];
  if (list === undefined || length === undefined) return [];
  return [list.toString("latin1", 1, 1 + length), ...protocolsIn(list.subarray(1 + length))];
}
