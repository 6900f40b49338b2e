/**
 * Control requests: what nodes and operators ask a node about itself or tell it to do. Each design describes its
 * messages with schemas in its `control-protocol.ts`, and sends them with a {@link ControlCaller}.
 */
import * as v from "valibot";
import { Codec, CodecError } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { isNatural } from "../serving/protocol.ts";
import { sendRequest } from "../clients/send-request.ts";
import { timeoutFor } from "../definition/cluster-settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { SurveyAnswer } from "./local-disks.ts";

/**
 * Returns how long a caller waits for an answer that a node can give at once. A first request takes two round trips,
 * with the handshake. If the timeout were shorter than that, no request would ever succeed, because a timeout discards
 * the connection.
 */
export function statusTimeoutOf(config: ClusterConfig): Duration {
  return timeoutFor(config, 300 * MILLISECOND, 4);
}

/** Checks a decoded message, and drops the fields that it does not know. */
export type MessageSchema<Message> = v.GenericSchema<unknown, Message>;

export const natural: MessageSchema<number> = v.custom<number>(isNatural);

export const surveySchema: MessageSchema<SurveyAnswer> = v.object({
  busy: v.boolean(),
  position: natural,
  digest: v.string(),
  outside: v.optional(v.boolean(), false),
});

/** @returns undefined if the bytes are not a message that fits the schema */
export function decodeMessage<Message>(
  codec: Codec,
  schema: MessageSchema<Message>,
  bytes: Uint8Array,
): Message | undefined {
  try {
    const result = v.safeParse(schema, codec.decode(bytes));
    return result.success ? result.output : undefined;
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** What a caller must know about the control protocol of a design. */
export interface ControlProtocol<Status, Answer> {
  readonly port: number;
  readonly status: MessageSchema<Status>;
  readonly answer: MessageSchema<Answer>;
  /** Fields that are added to every request. */
  readonly envelope?: object;
}

/**
 * Sends control requests. The result is undefined if no valid answer arrives: the request may still have been carried
 * out.
 */
export class ControlCaller<Request extends object, Status, Answer> {
  protected readonly statusTimeout: Duration;
  private readonly host: Host;
  private readonly protocol: ControlProtocol<Status, Answer>;
  private readonly codec = new Codec();

  constructor(host: Host, config: ClusterConfig, protocol: ControlProtocol<Status, Answer>) {
    this.statusTimeout = statusTimeoutOf(config);
    this.host = host;
    this.protocol = protocol;
  }

  status(node: string): Promise<Status | undefined> {
    return this.ask(node, { ask: "status" }, this.protocol.status, this.statusTimeout);
  }

  /** Returns the status of every node that answers, in the order of `nodes`. */
  async statuses(nodes: readonly string[]): Promise<Status[]> {
    return [...(await this.statusByNode(nodes)).values()];
  }

  async statusByNode(nodes: readonly string[]): Promise<ReadonlyMap<string, Status>> {
    const answers = await Promise.all(nodes.map((node) => this.status(node)));
    const found = new Map<string, Status>();
    for (const [at, answer] of answers.entries()) if (answer !== undefined) found.set(nodes[at] as string, answer);
    return found;
  }

  command(node: string, request: Request, timeout = this.statusTimeout): Promise<Answer | undefined> {
    return this.ask(node, request, this.protocol.answer, timeout);
  }

  /** Has a node read all its data, to report the digest. */
  survey(node: string, timeout: Duration): Promise<SurveyAnswer | undefined> {
    return this.ask(node, { ask: "survey" }, surveySchema, timeout);
  }

  protected async ask<Reply>(
    node: string,
    request: object,
    schema: MessageSchema<Reply>,
    timeout: Duration,
  ): Promise<Reply | undefined> {
    const { host, codec, protocol } = this;
    const bytes = await askNode(host, node, protocol.port, codec.encode({ ...request, ...protocol.envelope }), timeout);
    return bytes === undefined ? undefined : decodeMessage(codec, schema, bytes);
  }
}

/** Sends a request to a node. @returns undefined if no answer arrived: the request may still have been carried out */
export async function askNode(
  host: Host,
  node: string,
  port: number,
  request: Uint8Array,
  timeout: Duration,
): Promise<Uint8Array | undefined> {
  const reply = await sendRequest(host, { host: node, port }, request, timeout);
  return reply instanceof Uint8Array ? reply : undefined;
}
