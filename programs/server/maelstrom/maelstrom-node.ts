import type { Host } from "../../../host/host.ts";
import { MAX_DATAGRAM_BYTES, type Datagram, type DatagramSocket } from "../../../host/network.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { decodeUtf8, encodeUtf8 } from "../../../host/utf8.ts";
import type { NumberingExhibit } from "../../../topologies/definition/events.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { sendRequest } from "../../../topologies/clients/send-request.ts";
import type { Role } from "../../../topologies/definition/topology.ts";
import { ProgramStopped } from "../../program.ts";
import { ProgramNode } from "../program-node.ts";
import type { MaelstromCluster } from "./maelstrom-cluster.ts";
import { CLIENT_ID, excerpt, parseMessage, SERVICES, type Body, type Message } from "./protocol.ts";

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

const DEFAULT_ERRORS = ["mismatch", "unavailable", "timeout"];

const WITHOUT_ADAPTER = "listens on a port and does not answer init; a server needs an adapter (docs/servers.md)";
const WITHOUT_CAS = ` (if it knows no cas, give wasiDesign the option operations: ["read", "write"])`;
const WITHOUT_INTEGERS = " (if it expects strings as keys and values, give wasiDesign the option strings: true)";

interface PendingRequest {
  readonly id: number;
  readonly type: unknown;
  readonly resolve: (reply: Body) => void;
}

/** One incarnation of a node: it runs the program, carries its messages, and passes it the operations of clients. */
export class MaelstromNode extends ProgramNode<MaelstromCluster> {
  private readonly socket: DatagramSocket;
  /** The request that each client waits for. As in Maelstrom, a client has only one at a time. */
  private readonly pending = new Map<string, PendingRequest>();
  private readonly idleClients: string[] = [];

  constructor(host: Host, shared: MaelstromCluster) {
    super(host, shared);
    this.socket = host.net.bind(PORTS.datagrams);
  }

  async run(): Promise<void> {
    const { host } = this;
    this.startProgram({ ...this.shared.given, files: new Map(), ...this.shared.findKeptState(host.name) });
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
    await this.serve((operation) => this.execute(operation));
  }

  /** Names the option that may help a program which has ended at a kind of request that it never answered. */
  protected suggestOption(): string {
    const { answered, strings } = this.shared;
    const isAtFirst = (op: string): boolean =>
      !answered.has(op) && [...this.pending.values()].some(({ type }) => type === op);
    if (this.process.hasMetDiskError) return "";
    if (isAtFirst("read") && this.host.incarnation === 1 && !strings) return WITHOUT_INTEGERS;
    return isAtFirst("cas") ? WITHOUT_CAS : "";
  }

  private async initialize(): Promise<void> {
    const { host } = this;
    const isFirst = host.incarnation === 1;
    const silence = `did not answer init within ${INIT_TIMEOUT / SECOND} s; print init_ok with in_reply_to and a newline, and flush`;
    const giveUp = (): void => {
      if (!this.process.isWaitingForDisk && !this.process.hasMetDiskError)
        this.shared.stop(host.name, this.process.ports.length > 0 ? WITHOUT_ADAPTER : silence);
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
    const noteReply = shared.watchOperation(this.host.name, operation, this.host.recorder);
    const reply = shared.workload.decodeReply(operation.op, await this.request(body));
    noteReply(reply);
    if (!reply.ok && !DEFAULT_ERRORS.includes(reply.code) && !this.process.hasMetDiskError)
      shared.firstError ??= reply.message || reply.code;
    return reply;
  }

  /** Never settles if the program does not answer. The simulated client has a timeout of its own. */
  private request(body: Body): Promise<Body> {
    const { host, shared } = this;
    const [src, id] = [this.idleClients.pop() ?? shared.addClient(host.name), shared.nextId()];
    this.writeLine(JSON.stringify({ id, src, dest: host.name, body: { ...body, msg_id: id } }));
    return new Promise((resolve) => void this.pending.set(src, { id, type: body["type"], resolve }));
  }

  private settle({ dest, body }: Message): void {
    const request = this.pending.get(dest);
    if (request === undefined || request.id !== body["in_reply_to"]) return;
    this.pending.delete(dest);
    this.idleClients.push(dest);
    request.resolve(body);
  }

  protected takeOutput(line: string): void {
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
    this.writeLine(message.id === undefined ? `{"id":${this.shared.nextId()},${line.slice(1)}` : line);
  }

  private writeLine(line: string): void {
    this.process.writeInput(`${line}\n`);
  }

  private report(body: Body): void {
    const role = body["type"] === "report" ? ROLES.get(body["role"]) : undefined;
    if (role === undefined) {
      const roles = [...ROLES.keys()].join(", ");
      throw new ProgramStopped(
        `reported ${excerpt(JSON.stringify(body), 80)}; use the type report, and a role among ${roles}`,
      );
    }
    this.takeRole(role, typeof body["epoch"] === "number" ? body["epoch"] : undefined);
  }
}
