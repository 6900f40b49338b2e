/** The fault "unreliable-messages", which loses, delays and repeats single messages between servers. */

import { isOfKind, messageKind } from "../../host/message-name.ts";
import type { RandomStream } from "../../host/random.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { DepartingMessage, MessageFate, MessageRule } from "../../sim/network/message-fate.ts";
import type { Effect, SingleMessage, TargetMessage } from "./effect.ts";
import type { InjectionContext } from "./fault-definition.ts";

const MILLION = 1_000_000;
const DEFAULT_RATES = { lost: 100_000, late: 100_000, repeated: 100_000 };

/** The settings of the fault. Each rate says how many of a million messages are hit. Without any, all are 10 %. */
interface UnreliableMessages {
  /** The kind of the messages. Default all kinds. */
  readonly message?: string | undefined;
  readonly lost?: number | undefined;
  readonly late?: number | undefined;
  readonly repeated?: number | undefined;
  /** The longest delay of a late message, and of the copy of a repeated one. Default 1 s. */
  readonly maxDelay?: Duration | undefined;
  /** Faults with the same salt draw the same numbers for the messages of a kind on a link. Default none. */
  readonly salt?: number | undefined;
  /** Hits only this message. The rates then mean nothing. */
  readonly only?: SingleMessage | undefined;
  /** Hits only this reply. All other settings then mean nothing. */
  readonly reply?: SingleReply | undefined;
}

/** The next message that comes back on the connection of a request. */
interface SingleReply extends Pick<MessageFate, "lost" | "delay"> {
  /** The request's place among all that the hosts send during the fault, counted from 1. See `REQUEST_SENT`. */
  readonly nth: number;
}

/** Hits the messages that some hosts exchange with each other and with other servers. */
export function disturbMessages(
  hosts: readonly string[],
  settings: UnreliableMessages,
  context: InjectionContext,
): Effect {
  if (settings.reply !== undefined) return disturbReply(hosts, settings.reply, context);
  const rule = new UnreliableMessageRule(hosts, settings, context);
  const guard = context.simulation.network.addMessageRule(rule);
  return { hosts, fired: () => rule.injected.length > 0, messages: rule.injected, end: () => guard.remove() };
}

/** Other connections keep working, so a program that tries again gets its answer. */
function disturbReply(hosts: readonly string[], { nth, ...fate }: SingleReply, context: InjectionContext): Effect {
  const { kernel, network } = context.simulation;
  const isAllowed = fate.lost !== true || context.tolerates("connection-reset");
  let requests = 0;
  let awaited: object | undefined;
  const injected: TargetMessage[] = [];
  const guard = network.addMessageRule({
    decide({ name, from, to, packet, connection, isRequest }, isDecided) {
      const isOutgoing = hosts.includes(from);
      if (isOutgoing && isRequest && ++requests === nth) awaited = connection;
      if (isOutgoing || awaited === undefined || connection !== awaited) return undefined;
      awaited = undefined;
      if (!isAllowed || isDecided) return undefined;
      injected.push({ message: messageKind(name), packet, since: kernel.now, only: { from, to, nth: 1, ...fate } });
      return fate;
    },
  });
  return { hosts, fired: () => injected.length > 0, messages: injected, end: () => guard.remove() };
}

/** The messages of one kind on one link. */
interface Flow {
  readonly random: RandomStream;
  count: number;
  /** The true time at which the last one was sent. */
  lastAt: number;
  /** A time between the last two moments at which any were sent, and the number of messages before it. */
  gap: { readonly at: number; readonly count: number };
}

class UnreliableMessageRule implements MessageRule {
  readonly injected: TargetMessage[] = [];
  private readonly kernel: Kernel;
  private readonly hosts: readonly string[];
  private readonly servers: readonly string[];
  private readonly settings: UnreliableMessages;
  private readonly began: number;
  private readonly flows = new Map<string, Flow>();
  /** A design gets only those parts of the fault whose counterparts for packets it tolerates. */
  private readonly allows: Readonly<Record<"loss" | "reset" | "delay" | "repetition", boolean>>;

  constructor(hosts: readonly string[], settings: UnreliableMessages, context: InjectionContext) {
    const { simulation, tolerates } = context;
    this.kernel = simulation.kernel;
    this.hosts = hosts;
    this.servers = context.hosts.servers;
    const hasRates = (settings.lost ?? settings.late ?? settings.repeated) !== undefined;
    this.settings = hasRates ? settings : { ...settings, ...DEFAULT_RATES };
    this.began = this.kernel.now;
    const { isOrdered } = simulation.network;
    this.allows = {
      loss: tolerates("packet-loss"),
      reset: tolerates("connection-reset"),
      delay: isOrdered || tolerates("reordering"),
      repetition: !isOrdered && tolerates("reordering") && tolerates("duplication"),
    };
  }

  decide({ name, from, to, isDatagram, packet }: DepartingMessage, isDecided: boolean): MessageFate | undefined {
    const { message: wanted, only } = this.settings;
    if (!this.selects(from, to)) return undefined;
    const message = messageKind(name);
    if (wanted !== undefined && !isOfKind(message, wanted)) return undefined;
    const flow = this.count(`${message}/${from}/${to}`);
    const planned = only === undefined ? this.draw(flow.random) : flow.count === only.nth ? only : undefined;
    const fate = planned === undefined || isDecided ? undefined : this.limit(planned, isDatagram);
    if (fate === undefined) return undefined;
    // Counting from the middle of the pause before it, a fault finds the message even if shrinking has moved it.
    const nth = flow.count - flow.gap.count;
    this.injected.push({ message, packet, since: flow.gap.at, only: { from, to, nth, ...fate } });
    return fate;
  }

  private selects(from: string, to: string): boolean {
    const { hosts, servers } = this;
    const { only } = this.settings;
    if (only !== undefined && (from !== only.from || to !== only.to)) return false;
    return (hosts.includes(from) && servers.includes(to)) || (hosts.includes(to) && servers.includes(from));
  }

  /** Each flow has its own random stream, so that a further message shifts the fates of few others. */
  private count(name: string): Flow {
    const { kernel, began } = this;
    let flow = this.flows.get(name);
    if (flow === undefined) {
      const { salt } = this.settings;
      const random = kernel.random(`unreliable-messages/${name}${salt === undefined ? "" : `/${salt}`}`);
      flow = { random, count: 0, lastAt: began, gap: { at: began, count: 0 } };
      this.flows.set(name, flow);
    }
    if (kernel.now > flow.lastAt + 1) flow.gap = { at: Math.floor((flow.lastAt + kernel.now) / 2), count: flow.count };
    flow.lastAt = kernel.now;
    flow.count++;
    return flow;
  }

  private draw(random: RandomStream): MessageFate {
    const { lost = 0, late = 0, repeated = 0, maxDelay = SECOND } = this.settings;
    const [isLost, isLate, isRepeated] = [lost, late, repeated].map((rate) => random.chance(rate, MILLION));
    const delay = random.between(0, maxDelay);
    const repeatedAfter = random.between(0, maxDelay);
    return isLost === true ? { lost: true } : { ...(isLate && { delay }), ...(isRepeated && { repeatedAfter }) };
  }

  /** Returns what the transport and the fault model leave of a fate; undefined if that is nothing. */
  private limit({ lost, delay = 0, repeatedAfter }: MessageFate, isDatagram: boolean): MessageFate | undefined {
    const { allows } = this;
    if (lost === true) return (isDatagram ? allows.loss : allows.reset) ? { lost } : undefined;
    const isRepeated = repeatedAfter !== undefined && isDatagram && allows.repetition;
    const isLate = delay > 0 && allows.delay;
    if (!isLate && !isRepeated) return undefined;
    return { ...(isLate && { delay }), ...(isRepeated && { repeatedAfter }) };
  }
}
