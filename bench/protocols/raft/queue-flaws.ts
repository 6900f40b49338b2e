/**
 * Flaws of queues, from public reports. A language model chose them and wrote each schedule before any hunt, and
 * without having seen the workload's clients or its judge. The schedules have three nodes, of which A leads at first.
 */
import type { Protocol, ProtocolFlaw } from "../protocol.ts";

const FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "timeout-ignored",
    rule: "A delivered message becomes ready again when its timeout has passed.",
    source: "https://github.com/sivchari/kumo/issues/649",
    changes: [["due.add(sequence);", ""]],
    schedule: "A consumer receives a message and does not acknowledge it. The message never comes again.",
  },
  {
    name: "empty-queue-forgets-sequence",
    rule: "A queue keeps its last sequence number through a restart, even if it holds no message.",
    source: "https://github.com/nats-io/nats-server/pull/2753",
    changes: [
      [
        "{ lastStored, lastDelivered, messages: new",
        "{ lastStored: messages.length === 0 ? 0 : lastStored, lastDelivered, messages: new",
      ],
    ],
    schedule:
      "Consumers acknowledge all messages of a queue, and B takes a snapshot. B restarts from it, and becomes the " +
      "leader. The next message gets the number 1, which counts as delivered, so no consumer ever receives it.",
  },
  {
    name: "ack-skips-messages",
    rule: "An acknowledgement of a delivery that the leader does not know says nothing about earlier messages.",
    source: "https://github.com/nats-io/nats-server/pull/6469",
    changes: [
      ["acksInProgress++;", "$& dispatchOf(key).lastDelivered = Math.max(dispatchOf(key).lastDelivered, sequence);"],
    ],
    schedule:
      "A is cut off from the other nodes, and delivers messages 1 and 2. B takes over, and knows of neither delivery. " +
      "Before anybody receives from B, a consumer acknowledges message 2 there. Nobody acknowledges message 1, and B " +
      "never delivers it.",
  },
  {
    name: "receipts-start-again",
    rule: "A receipt names the same message under every leader.",
    source: "https://github.com/rabbitmq/rabbitmq-server/pull/4305",
    changes: [
      ["readonly due: Set<number>;", "$& readonly deliveries: number[];"],
      ["due: new Set() }", "due: new Set(), deliveries: [] }"],
      ["receipt: sequence", "receipt: dispatch.deliveries.push(sequence)"],
      ["operation.receipt as number", "dispatchOf(key).deliveries[(operation.receipt as number) - 1] ?? 0"],
    ],
    schedule:
      "A slow consumer receives a message from A, as A's first delivery. B takes over, and its first delivery is " +
      "another message, whose consumer does not acknowledge it. The slow consumer's acknowledgement reaches B, and " +
      "removes that other message.",
  },
  {
    name: "dropped-ack-stops-redelivery",
    rule: "A leader that steps down also forgets how many acknowledgements were in progress.",
    source: "https://github.com/nats-io/nats-server/pull/6387",
    changes: [[/dispatches\.clear\(\);\s+acksInProgress = 0;/, "dispatches.clear();"]],
    schedule:
      "A loses the lead while an acknowledgement waits for its commit. Without a restart, A becomes the leader again, " +
      "and stays it. A message that a consumer has not acknowledged never comes again.",
  },
];

export const QUEUE: Protocol = { name: "queue", design: "bench/protocols/raft/queue.ts", flaws: FLAWS };
