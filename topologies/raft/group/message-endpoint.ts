import type { Host } from "../../../host/host.ts";
import type { MessageCodec } from "../core/message-codec.ts";
import type { Message } from "../core/messages.ts";
import { trace } from "../events.ts";
import { hostOf } from "./members.ts";
import type { MessageEndpoint } from "./transport.ts";

/** Receives messages. */
export interface MessageHandler {
  take(messages: readonly Message[]): void;
}

/** Encodes the messages of one Raft group, and decodes those that arrive. */
export class RaftEndpoint implements MessageEndpoint<Message> {
  private readonly host: Host;
  private readonly codec: MessageCodec;
  private readonly handler: MessageHandler;

  constructor(host: Host, codec: MessageCodec, handler: MessageHandler) {
    this.host = host;
    this.codec = codec;
    this.handler = handler;
  }

  hostOf({ to }: Message): string {
    return hostOf(to);
  }

  encode(message: Message): Uint8Array {
    return this.codec.encode(message);
  }

  take(from: string, frame: readonly Uint8Array[]): void {
    const messages: Message[] = [];
    for (const each of frame) {
      const decoded = this.codec.decode(each);
      if (decoded.ok) messages.push(decoded.message);
      else trace(this.host, { kind: "message-dropped", from, reason: decoded.problem, detail: decoded.detail });
    }
    this.handler.take(messages);
  }
}
