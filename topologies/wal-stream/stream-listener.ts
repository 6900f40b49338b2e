import { isNetworkError } from "../../host/network-error.ts";
import type { Connection, Listener } from "../../host/network.ts";
import type { MonotonicTime } from "../../host/time.ts";
import { acceptConnections } from "../serving/accept-connections.ts";
import { trace } from "./events.ts";
import { FrameError } from "./frames.ts";
import type { NodeContext } from "./node-context.ts";
import type { Primary } from "./primary.ts";
import { decodeMessage, encodeMessage, STREAM_PORT, type ReceivedMessage } from "./stream-protocol.ts";

/** What the stream listener needs from a node. */
export interface StreamingNode {
  readonly context: NodeContext;
  /** Undefined unless the node is the primary. */
  readonly primary: Primary | undefined;
}

/** Accepts replicas' connections until it is closed, and passes each to the primary after its hello. */
export class StreamListener {
  private readonly node: StreamingNode;
  private readonly listener: Listener;
  /** The connections without a hello, and when they began. */
  private readonly silent = new Map<Connection, MonotonicTime>();

  constructor(node: StreamingNode) {
    const { host } = node.context;
    this.node = node;
    this.listener = acceptConnections(host, STREAM_PORT, "accept replicas", (connection) => {
      host.spawn(`stream to ${connection.peer.host}`, () => this.welcome(connection));
    });
  }

  /**
   * Ends connections without a hello after a while: the replica may have lost power, and nothing else would show that.
   */
  tick(now: MonotonicTime): void {
    const { copySilence } = this.node.context.settings;
    for (const [connection, since] of this.silent) if (now - since > copySilence) connection.reset();
  }

  /** Accepts no more connections. */
  close(): void {
    this.listener.close();
  }

  private async welcome(connection: Connection): Promise<void> {
    const { host } = this.node.context;
    try {
      const bytes = await this.firstMessage(connection);
      if (bytes === undefined) connection.close();
      else await this.passOn(connection, decodeMessage(bytes));
    } catch (error) {
      connection.reset();
      if (error instanceof FrameError) {
        const from = connection.peer.host;
        trace(host, { kind: "frame-refused", from, fault: error.fault, reason: error.message });
      } else if (!isNetworkError(error)) {
        throw error;
      }
    }
  }

  private async firstMessage(connection: Connection): Promise<Uint8Array | undefined> {
    this.silent.set(connection, this.node.context.host.clock.monotonic());
    try {
      return await connection.receive();
    } finally {
      this.silent.delete(connection);
    }
  }

  /** @throws FrameError if the message is no hello */
  private async passOn(connection: Connection, { cluster, message }: ReceivedMessage): Promise<void> {
    const { primary, context } = this.node;
    const { host, nodes, metadata, frames } = context;
    const refuse = async (code: string, reason: string): Promise<void> => {
      trace(host, { kind: "replica-refused", replica: connection.peer.host, code, reason });
      await connection.send(encodeMessage(frames, metadata.current?.cluster ?? 0, { kind: "refused", code, reason }));
      connection.close();
    };
    if (message.kind !== "hello") throw new FrameError("foreign", `a frame '${message.kind}' before the introduction`);
    if (primary === undefined) return refuse("not-primary", `${host.name} is not the primary`);
    // A node without data belongs to no cluster yet. A node with the data of another cluster must not be overwritten.
    if (cluster !== 0 && cluster !== primary.cluster) {
      return refuse("foreign-cluster", `${message.node} belongs to cluster ${cluster}, not to ${primary.cluster}`);
    }
    if (message.node === host.name || !nodes.includes(message.node)) {
      return refuse("unknown-node", `${message.node} is not a replica of this cluster`);
    }
    await primary.accept(connection, message);
  }
}
