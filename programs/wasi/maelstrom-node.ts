import type { Host } from "../../host/host.ts";
import { MAX_DATAGRAM_BYTES, type Datagram, type DatagramSocket } from "../../host/network.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { decodeUtf8, encodeUtf8 } from "../../host/utf8.ts";
import { trace, type BlockEvent, type CommonEvent, type NumberingExhibit } from "../../topologies/events.ts";
import { isReadOnly, keysText, type ClientOperation } from "../../topologies/operation.ts";
import type { ClientReply } from "../../topologies/protocol.ts";
import { failed } from "../../topologies/refusal.ts";
import { sendRequest } from "../../topologies/send-request.ts";
import { serveClients } from "../../topologies/serve.ts";
import type { NodeState, Role, TopologyNode } from "../../topologies/topology.ts";
import { MalformedOutput, ProgramStopped } from "./limits.ts";
import { CLIENT_ID, excerpt, parseMessage, SERVICES, type Body, type Message } from "./maelstrom.ts";
import { WasiProcess } from "./process.ts";
import { ProgramLog } from "./program-log.ts";
import type { WasiRun } from "./wasi-run.ts";

/** Messages travel as datagrams. Those that are too long for one use a connection to the second port. */
export const PORTS = { datagrams: 7100, longMessages: 7101 } as const;

/** The same timeout as Maelstrom has for the answer to `init`. */
const INIT_TIMEOUT = 10 * SECOND;
/** After this time without an answered read, the run begins anyway, and the judges report the lack of progress. */
const FIRST_ELECTION = 15 * SECOND;
const PROBE_INTERVAL = 100 * MILLISECOND;

const ROLES = new Map<unknown, Role>([
  ["leader", "leader"],
  ["primary", "primary"],
  ["follower", "replica"],
  ["candidate", "replica"],
  ["replica", "replica"],
]);

const WITHOUT_CAS = ` (if it knows no cas, give wasiDesign the option operations: ["read", "write"])`;
const WITHOUT_INTEGERS = " (if it expects strings as keys and values, give wasiDesign the option strings: true)";

interface PendingRequest {
  readonly id: number;
  readonly type: unknown;
  readonly resolve: (reply: Body) => void;
}

/** One incarnation of a node: it runs the program, carries its messages, and passes it the operations of clients. */
export class MaelstromNode implements TopologyNode {
  readonly isTimeless = true;
  private readonly host: Host;
  private readonly shared: WasiRun;
  private readonly socket: DatagramSocket;
  private readonly process: WasiProcess;
  private readonly log: ProgramLog;
  /** The request that each client waits for. As in Maelstrom, a client has only one at a time. */
  private readonly pending = new Map<string, PendingRequest>();
  private readonly idleClients: string[] = [];
  private isReady = false;
  private role: Role;
  private epoch: number | undefined;

  constructor(host: Host, shared: WasiRun) {
    this.host = host;
    this.shared = shared;
    this.role = host.name === shared.settings.primary ? "primary" : "replica";
    this.socket = host.net.bind(PORTS.datagrams);
    this.log = new ProgramLog(host);
    this.process = new WasiProcess(host, host.fs(shared.settings.mount), {
      stdout: (line) => this.route(line),
      stderr: (line) => this.log.add(line),
      wroteFile: () => (shared.hasWrittenFile = true),
    });
  }

  inspect(): NodeState {
    const { isReady: ready, role, epoch } = this;
    return { ready, role: ready ? role : "none", fields: epoch === undefined ? {} : { epoch } };
  }

  async run(): Promise<void> {
    const { host } = this;
    host.spawn("program", () => this.stopOnMisuse(this.runProgram()));
    await this.stopOnMisuse(this.initialize());
    // Until now, messages have waited in the socket: many programs cannot handle one before they know their own id.
    host.spawn("receive", async () => {
      for (;;) this.receive(await this.socket.receive());
    });
    host.net.serve(PORTS.longMessages, (bytes, from) => {
      this.receive({ bytes, from });
      return Promise.resolve(new Uint8Array());
    });
    if (host.incarnation === 1) await this.awaitFirstAnswer();
    this.isReady = true;
    trace(host, { kind: "node-ready" });
    await serveClients(host, (operation) => this.stopOnMisuse(this.execute(operation)));
  }

  /**
   * Ends the whole run without a verdict if the program exceeds a limit or does not know the protocol. A program that
   * has answered a client properly does know it, so its malformed output is a bug, and crashes the node.
   */
  private async stopOnMisuse<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (error) {
      const { answered } = this.shared;
      if (error instanceof MalformedOutput && (error.op === undefined ? answered.size > 0 : answered.has(error.op)))
        throw new Error(`the program ${error.deed}`, { cause: error });
      if (error instanceof ProgramStopped) this.shared.stop(this.host.name, error.message);
      throw error;
    }
  }

  private async runProgram(): Promise<void> {
    const { host, shared } = this;
    // Programs often seed their election timeouts from the clock. If all started at the same instant, no vote would
    // succeed.
    await host.clock.sleep(host.random("start of the program").below(MILLISECOND));
    const ending = await this.process.run(shared.threadOf(host.name), shared.settings.command);
    throw this.createFailure(this.log.reportEnd(ending) + this.suggestOption());
  }

  /** A program that fails before any client or fault has reached it was not tested. A later failure is a crash. */
  private createFailure(words: string): Error {
    const isUntested = this.host.incarnation === 1 && !this.isReady && !this.process.hasMetDiskError;
    return isUntested ? new ProgramStopped(words) : new Error(`the program ${words}`);
  }

  /** Names the option that may help a program which has ended at a kind of request that it never answered. */
  private suggestOption(): string {
    const { answered, settings } = this.shared;
    const isAtFirst = (op: string): boolean =>
      !answered.has(op) && [...this.pending.values()].some(({ type }) => type === op);
    if (this.process.hasMetDiskError) return "";
    if (isAtFirst("read") && this.host.incarnation === 1 && !settings.strings) return WITHOUT_INTEGERS;
    return isAtFirst("cas") ? WITHOUT_CAS : "";
  }

  private async initialize(): Promise<void> {
    const { host } = this;
    const isFirst = host.incarnation === 1;
    const silence = `did not answer init within ${INIT_TIMEOUT / SECOND} s; print init_ok with in_reply_to and a newline, and flush`;
    const giveUp = (): void => {
      if (!this.process.isWaitingForDisk && !this.process.hasMetDiskError) this.shared.stop(host.name, silence);
    };
    // The timeout applies only to the first start. After a restart, a fault may delay the answer indefinitely.
    const timer = isFirst ? host.clock.timer(INIT_TIMEOUT, giveUp) : undefined;
    const reply = await this.request({ type: "init", node_id: host.name, node_ids: this.shared.settings.nodes });
    timer?.cancel();
    if (reply["type"] === "init_ok") return;
    throw this.createFailure(`answered init with ${excerpt(JSON.stringify(reply))} instead of init_ok`);
  }

  /**
   * Reads an unused key until some node answers. A short scenario would otherwise be over before the first election.
   */
  private async awaitFirstAnswer(): Promise<void> {
    const { host, shared } = this;
    while (!shared.answered.has("read") && host.clock.monotonic() < FIRST_ELECTION) {
      host.spawn(
        "probe",
        async () => void (await this.stopOnMisuse(this.execute({ op: "read", key: "faultline-ready" }))),
      );
      await host.clock.sleep(PROBE_INTERVAL);
    }
  }

  private async execute(operation: ClientOperation): Promise<ClientReply> {
    const { shared } = this;
    const body = shared.workload.encodeRequest(operation);
    if (body === undefined) return failed("bad-request", "Maelstrom's lin-kv has no such request");
    const numbering: NumberingExhibit = { kind: "numbering", operation, request: body };
    this.host.recorder?.show({ ...numbering, owner: this, directory: "" });
    const guessLeader = shared.guess?.watchOperation(this.host.name);
    const reply = shared.workload.decodeReply(operation.op, await this.request(body));
    // A follower may answer reads locally, so use reads to guess the leader only while there is no guess yet.
    if (reply.ok && (!isReadOnly(operation) || shared.likelyLeader === undefined)) guessLeader?.();
    if (reply.ok) shared.answered.add(operation.op);
    else if (reply.code !== "mismatch") this.noteError(operation, reply.code, reply.message);
    return reply;
  }

  private noteError(operation: ClientOperation, code: string, text: string): void {
    if (code !== "unavailable" && code !== "timeout" && !this.process.hasMetDiskError)
      this.shared.firstError ??= text || code;
    if (text === "") return;
    const event: CommonEvent = { kind: "program-erred", op: operation.op, key: keysText(operation), text };
    this.host.recorder?.trace(event);
  }

  /** Never settles if the program does not answer. The simulated client has a timeout of its own. */
  private request(body: Body): Promise<Body> {
    const { host, shared } = this;
    const [src, id] = [this.idleClients.pop() ?? shared.addClient(host.name), shared.nextId()];
    this.process.writeLine(JSON.stringify({ id, src, dest: host.name, body: { ...body, msg_id: id } }));
    return new Promise((resolve) => void this.pending.set(src, { id, type: body["type"], resolve }));
  }

  private settle({ dest, body }: Message): void {
    const request = this.pending.get(dest);
    if (request === undefined || request.id !== body["in_reply_to"]) return;
    this.pending.delete(dest);
    this.idleClients.push(dest);
    request.resolve(body);
  }

  private route(line: string): void {
    const { host, shared } = this;
    const message = parseMessage(line);
    const { dest } = message;
    if (dest === "faultline") return this.report(message.body);
    if (shared.settings.nodes.includes(dest)) return this.send(dest, line);
    if (SERVICES.includes(dest))
      throw new ProgramStopped(
        `called Maelstrom's service ${dest}, which Faultline does not offer; the nodes must keep the data themselves`,
      );
    // Programs often forward to a leader that they do not know yet. That loses a message, which any network may do.
    if (!CLIENT_ID.test(dest)) shared.unknownNode ??= excerpt(dest, 40);
    // Any node may answer a client. The answer then travels to the node that was asked.
    const asked = shared.nodeOfClient.get(dest);
    if (asked === host.name) this.settle(message);
    else if (asked !== undefined) this.send(asked, line);
  }

  private send(node: string, line: string): void {
    const { host } = this;
    this.shared.guess?.countSent(host.name);
    const bytes = encodeUtf8(line.trim());
    if (bytes.length <= MAX_DATAGRAM_BYTES) return this.socket.send({ host: node, port: PORTS.datagrams }, bytes);
    host.spawn(
      "send",
      async () => void (await sendRequest(host, { host: node, port: PORTS.longMessages }, bytes, 10 * SECOND)),
    );
  }

  private receive({ bytes, from }: Datagram): void {
    if (!this.shared.settings.nodes.includes(from.host)) return;
    this.shared.guess?.countReceived(this.host.name);
    const line = decodeUtf8(bytes);
    const message = parseMessage(line);
    if (message.dest !== this.host.name) return this.settle(message);
    // Maelstrom gives each message an id, and some programs require it. Insert the id into the text, because parsing
    // and encoding the JSON again would round large integers.
    this.process.writeLine(message.id === undefined ? `{"id":${this.shared.nextId()},${line.slice(1)}` : line);
  }

  private report(body: Body): void {
    const role = body["type"] === "report" ? ROLES.get(body["role"]) : undefined;
    if (role === undefined) {
      const roles = [...ROLES.keys()].join(", ");
      throw new ProgramStopped(
        `reported ${excerpt(JSON.stringify(body), 80)}; use the type report, and a role among ${roles}`,
      );
    }
    this.shared.guess = undefined;
    const epoch = typeof body["epoch"] === "number" ? body["epoch"] : this.epoch;
    const isNew = role !== this.role || epoch !== this.epoch;
    if (isNew) this.host.recorder?.trace({ kind: "state-reported" } satisfies BlockEvent, { role, epoch });
    if (role !== "replica" && isNew) trace(this.host, { kind: "epoch-began", epoch });
    [this.role, this.epoch] = [role, epoch];
  }
}
