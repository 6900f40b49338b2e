/**
 * A replicated queue with at-least-once delivery, shaped like a work queue of NATS JetStream, into which
 * `queue-flaws.ts` plants mistakes. Raft replicates the messages, and which of them have been delivered. The leader
 * delivers a message without waiting for that record's commit, so a failover may deliver it again. Published figures
 * were measured on this model, so keep its messages, files and timing as they are.
 */
import { defineDesign, every, MILLISECOND, SECOND } from "faultline/topologies";
import { queueWorkload } from "faultline/workloads";
import { type Reply, startRaft } from "./design.ts";

type Change =
  | { readonly op: "enqueue"; readonly key: string; readonly value: string }
  | { readonly op: "delivered" | "ack"; readonly key: string; readonly sequence: number };

/** The replicated state of one queue. Its messages have the sequence numbers 1, 2 and so on. */
interface Queue {
  lastStored: number;
  lastDelivered: number;
  /** The messages that nobody has acknowledged, in their order. */
  readonly messages: Map<number, string>;
  /** Those of them that have been delivered. */
  readonly pending: Set<number>;
}

interface SavedQueue {
  readonly key: string;
  readonly lastStored: number;
  readonly lastDelivered: number;
  readonly messages: readonly (readonly [sequence: number, value: string])[];
  readonly pending: readonly number[];
}

/** What only the leader knows about one queue, for one term. */
interface Dispatch {
  /** This is ahead of the queue's own field while deliveries wait for their commit. */
  lastDelivered: number;
  /** When each delivered message is due again. */
  readonly deadlines: Map<number, number>;
  readonly due: Set<number>;
}

const ACK_TIMEOUT = 2 * SECOND;

/** The state machine: all queues by their keys. */
class Queues {
  private queues = new Map<string, Queue>();

  get(key: string): Queue {
    const queue = this.queues.get(key) ?? { lastStored: 0, lastDelivered: 0, messages: new Map(), pending: new Set() };
    this.queues.set(key, queue);
    return queue;
  }

  keys(): Iterable<string> {
    return this.queues.keys();
  }

  apply(change: Change): null {
    const queue = this.get(change.key);
    if (change.op === "enqueue") {
      queue.messages.set(++queue.lastStored, change.value);
    } else if (change.op === "delivered") {
      queue.lastDelivered = Math.max(queue.lastDelivered, change.sequence);
      if (queue.messages.has(change.sequence)) queue.pending.add(change.sequence);
    } else {
      queue.messages.delete(change.sequence);
      queue.pending.delete(change.sequence);
    }
    return null;
  }

  save(): SavedQueue[] {
    return [...this.queues].map(([key, queue]) => ({
      ...queue,
      key,
      messages: [...queue.messages],
      pending: [...queue.pending],
    }));
  }

  restore(saved: SavedQueue[]): void {
    this.queues = new Map();
    for (const { key, lastStored, lastDelivered, messages, pending } of saved)
      this.queues.set(key, { lastStored, lastDelivered, messages: new Map(messages), pending: new Set(pending) });
  }
}

export default defineDesign({
  // A new leader starts each timeout afresh, and its clock may be slow.
  workload: queueWorkload({ redelivery: 2 * ACK_TIMEOUT }),
  failover: true,
  async serve(host, config, report) {
    const queues = new Queues();
    const raft = await startRaft(host, config, report, queues);
    const dispatches = new Map<string, Dispatch>();
    let ledTerm: number | undefined;
    let acksInProgress = 0;

    /** Returns whether this node leads, and forgets what it knew as the leader of another term. */
    function checkLeadership(): boolean {
      if (raft.readyTerm() !== ledTerm) {
        ledTerm = raft.readyTerm();
        dispatches.clear();
        acksInProgress = 0;
      }
      return ledTerm !== undefined;
    }

    function dispatchOf(key: string): Dispatch {
      const known = dispatches.get(key);
      if (known !== undefined) return known;
      const { lastDelivered, pending } = queues.get(key);
      const deadlines = new Map([...pending].map((sequence) => [sequence, host.clock.monotonic() + ACK_TIMEOUT]));
      const dispatch: Dispatch = { lastDelivered, deadlines, due: new Set() };
      dispatches.set(key, dispatch);
      return dispatch;
    }

    function checkDeadlines(): void {
      // An acknowledgement that is in progress may make a redelivery needless.
      if (!checkLeadership() || acksInProgress > 0) return;
      for (const key of queues.keys()) {
        const { deadlines, due } = dispatchOf(key);
        for (const [sequence, deadline] of deadlines) {
          if (host.clock.monotonic() < deadline) continue;
          deadlines.delete(sequence);
          due.add(sequence);
        }
      }
    }

    async function receive(key: string): Promise<Reply> {
      const dispatch = dispatchOf(key);
      const next = [...queues.get(key).messages].find(
        ([sequence]) => dispatch.due.has(sequence) || sequence > dispatch.lastDelivered,
      );
      if (next === undefined) return { ok: true, value: null };
      const [sequence, value] = next;
      dispatch.due.delete(sequence);
      dispatch.deadlines.set(sequence, host.clock.monotonic() + ACK_TIMEOUT);
      if (sequence > dispatch.lastDelivered) {
        dispatch.lastDelivered = sequence;
        if ((await raft.append({ op: "delivered", key, sequence })) === undefined) return raft.redirect();
      }
      return { ok: true, value: { value, receipt: sequence } };
    }

    async function acknowledge(key: string, sequence: number): Promise<Reply> {
      const term = ledTerm;
      acksInProgress++;
      const reply = await raft.submit({ op: "ack", key, sequence });
      if (raft.readyTerm() === term) acksInProgress--;
      return reply;
    }

    every(host, "redeliver", 100 * MILLISECOND, checkDeadlines);

    return async (operation) => {
      if (!checkLeadership()) return raft.redirect();
      const { key } = operation;
      if (operation.op === "enqueue") return raft.submit({ op: "enqueue", key, value: operation.value });
      if (operation.op === "receive") return receive(key);
      return acknowledge(key, operation.receipt as number);
    };
  },
});
