import type { Timer } from "../../host/clock.ts";
import type { DatagramSocket } from "../../host/network.ts";
import { ProtocolError } from "../serving/protocol.ts";
import { trace } from "./events.ts";
import type { NodeContext } from "./node-context.ts";
import { NOTICE_PORT, type Notice } from "./peer-protocol.ts";

/**
 * Sends notices of changes to the other nodes. They are datagrams without acknowledgement, so they can be lost, delayed
 * or duplicated.
 */
export class Notices {
  private readonly context: NodeContext;
  private readonly socket: DatagramSocket;
  private pending: Timer | undefined;
  private listener: (notice: Notice) => void = () => undefined;

  /** Starts to receive notices. */
  constructor(context: NodeContext) {
    this.context = context;
    this.socket = context.host.net.bind(NOTICE_PORT);
    context.host.spawn("receive-notices", () => this.receive());
  }

  /** Sets the function that receives notices. */
  listen(listener: (notice: Notice) => void): void {
    this.listener = listener;
  }

  /**
   * Notifies the other nodes after a short delay. Changes in quick succession share a notice.
   *
   * @param latest called when the notice is sent
   */
  announce(latest: () => Notice | undefined): void {
    if (this.pending !== undefined) return;
    const { host, settings } = this.context;
    this.pending = host.clock.timer(settings.noticeGap, () => {
      this.pending = undefined;
      const notice = latest();
      if (notice !== undefined) this.send(notice);
    });
  }

  private send(notice: Notice): void {
    const { context } = this;
    trace(context.host, { kind: "notice-sent", ...notice });
    const bytes = context.protocol.encode(notice);
    for (const peer of context.peers) this.socket.send({ host: peer, port: NOTICE_PORT }, bytes);
  }

  private async receive(): Promise<void> {
    for (;;) {
      const { bytes } = await this.socket.receive();
      try {
        this.listener(this.context.protocol.decodeNotice(bytes));
      } catch (error) {
        // Ignore datagrams that are not notices.
        if (!(error instanceof ProtocolError)) throw error;
        trace(this.context.host, { kind: "control-refused", reason: error.message });
      }
    }
  }
}
