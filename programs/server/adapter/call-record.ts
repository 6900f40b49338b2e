import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import type { ClassifiedReply, ServerError } from "./classify-reply.ts";

/** What Faultline has seen of one attempt at an operation, by a method of the adapter or by its client program. */
export interface CallRecord {
  readonly hasSent: boolean;
  /** Whether there were replies in a protocol that we know, and all of them were errors. */
  readonly hasOnlyErrors: boolean;
  /** Whether one of those replies was no {@link ServerError}, so that the result may come from that one. */
  readonly hasAnswer: boolean;
  /** Whether the server has aborted the latest transaction because of a concurrent one. */
  readonly hasConflict: boolean;
  /** What the reply to the latest request says. */
  readonly lastReply: ClassifiedReply["kind"];
  /** Undefined unless that reply is such an error. */
  readonly serverError: ServerError | undefined;
  /** Whether the reply to the latest request contains a text. */
  hasReceived(text: string): boolean;
  /** Describes the last request and its reply. */
  describe(): string;
  /** Returns the reply for an operation without a result. It may have happened, if anything was sent. */
  replyUnclassified(): ClientReply;
  /** Returns the error that ends a run without a verdict, because of a mistake in the code that has made this call. */
  blame(op: string, userAction: string): Error;
}

export interface Exchange {
  readonly reply: ClientReply;
  readonly call: CallRecord;
}
