import type { Host } from "../../../host/host.ts";
import type { MessageCodec } from "../core/message-codec.ts";
import type { Message } from "../core/messages.ts";
import { hostOf } from "./members.ts";
import type { Mail } from "./transport.ts";

/** Receives messages. */
export interface MessageTaker {
  take(messages: readonly Message[]): void;
}

/** Encodes the messages of one Raft group, and decodes those that arrive. */
export class MessageMail implements Mail<Message> {
  private readonly host: Host;
  private readonly codec: MessageCodec;
  private readonly taker: MessageTaker;

  constructor(host: Host, codec: MessageCodec, taker: MessageTaker) {
    this.host = host;
    this.codec = codec;
    this.taker = taker;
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
      else this.host.trace({ kind: "message-dropped", from, reason: decoded.problem, detail: decoded.detail });
    }
    this.taker.take(messages);
  }
}
