/**
 * The second part of the adapter check, which writes a long value, overwrites it and deletes it. A correct server may
 * refuse each of these, and a wrong result may be the server's bug, which the checkers must report. So the adapter is
 * blamed only if the server's replies contradict it.
 */
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import { ADAPTER_CHECK_KEYS } from "../../../topologies/definition/real-program.ts";
import { ProgramStopped } from "../../program.ts";
import type { CallRecord, Exchange } from "./call-record.ts";
import { describeReply } from "./adapter-check.ts";

/**
 * Only one node uses these keys, and it makes one call at a time. A single odd result may come from an election, so a
 * change is then tried again with the next key.
 */
export const CHANGED_KEYS = ADAPTER_CHECK_KEYS.slice(1);

const SHORT = 16;
/** The longest values of the scenarios for any cluster. They need more than one TCP segment. */
const LONG = 2_000;

interface Change {
  readonly op: "write" | "delete";
  /** What the operation is about, in words that follow "for". */
  readonly subject: string;
  readonly bytes: number;
  readonly needsKey: boolean;
}

const CHANGES: readonly Change[] = [
  { op: "write", subject: `a new key with a value of ${LONG} bytes`, bytes: LONG, needsKey: false },
  { op: "write", subject: "a key that exists", bytes: SHORT, needsKey: true },
  { op: "delete", subject: "a key that exists", bytes: 0, needsKey: true },
];

/** The node that makes the changes. */
export interface CheckNode {
  readonly operations: readonly string[];
  readonly execute: (operation: ClientOperation) => Promise<Exchange>;
  /** Repeats an attempt for a while, and returns whether it has succeeded. */
  readonly retry: (attempt: () => Promise<boolean>) => Promise<boolean>;
  /** Called with each read whose result is right. */
  readonly learnError: (call: CallRecord) => void;
  /** Whether a fault or a panic may explain a wrong result. */
  readonly isDisturbed: () => boolean;
  readonly warn: (kind: "unknown-outcomes" | "change-not-shown", op: string, exchange: string) => void;
}

/** Reports a wrong result, by a warning or by throwing. */
type Complaint = () => void;

function blame(call: CallRecord, method: string, userAction: string): Complaint {
  return () => {
    throw call.blame(method, userAction);
  };
}

export class CheckOfChanges {
  private readonly node: CheckNode;
  /** The keys that had a value when they were last read. */
  private readonly present = new Set<string>();
  private values = 0;

  constructor(node: CheckNode) {
    this.node = node;
  }

  /** @throws ProgramStopped at a mistake of the adapter */
  async run(): Promise<void> {
    for (const change of CHANGES.filter(({ op }) => this.node.operations.includes(op))) {
      const complaint = await this.findLastingComplaint(change).catch((error: unknown) => {
        // An adapter need not expect a value that its server does not take. It is blamed if a client has such a value.
        if (change.bytes === LONG && error instanceof ProgramStopped) return undefined;
        throw error;
      });
      complaint?.();
    }
  }

  private async findLastingComplaint(change: Change): Promise<Complaint | undefined> {
    const { node, present } = this;
    let complaint: Complaint | undefined;
    for (const key of CHANGED_KEYS) {
      if (node.isDisturbed()) return undefined;
      if (change.needsKey && !present.has(key)) await this.tryChange({ ...change, op: "write", bytes: SHORT }, key);
      if (change.needsKey && !present.has(key)) return undefined;
      complaint = await this.tryChange(change, key);
      if (complaint === undefined) return undefined;
    }
    return node.isDisturbed() ? undefined : complaint;
  }

  private async tryChange({ op, subject, bytes }: Change, key: string): Promise<Complaint | undefined> {
    const { node } = this;
    // The value has the form of a scenario's, so that `shortValues` leaves out its padding.
    const value = op === "delete" ? null : `trial${++this.values}|${bytes}|`.padEnd(bytes, ".");
    const { reply, call } = await node.execute(value === null ? { op: "delete", key } : { op: "write", key, value });
    if (!reply.ok && (call.lastReply === "missing" || call.hasOnlyErrors)) return undefined;
    const { read, isShown } = await this.readBack(key, value, reply.ok);
    if (reply.ok === isShown) return undefined;
    const gave = `gave ${describeReply(reply)} for ${subject}, without any fault (${call.describe()})`;
    if (!reply.ok) {
      if (call.lastReply === "success")
        return blame(call, op, `${gave}, although the change was made; return { ok: true }`);
      return reply.outcome === "unknown" ? () => node.warn("unknown-outcomes", op, call.describe()) : undefined;
    }
    if (read.reply.ok && (call.hasOnlyErrors || !call.hasSent))
      return blame(call, op, `${gave}, but the change was not made; check the request and the status of its reply`);
    if (value !== null && read.call.hasReceived(value))
      return blame(
        read.call,
        "read",
        `gave ${describeReply(read.reply)} for ${subject}, although the reply has all of the value (${read.call.describe()})`,
      );
    return () => node.warn("change-not-shown", op, `${call.describe()}; ${read.call.describe()}`);
  }

  /** A read is repeated after an acknowledgement, because a server may give that before its reads show the change. */
  private async readBack(
    key: string,
    value: string | null,
    isAcknowledged: boolean,
  ): Promise<{ read: Exchange; isShown: boolean }> {
    const { node } = this;
    let read!: Exchange;
    const attempt = async (): Promise<boolean> => {
      read = await node.execute({ op: "read", key });
      if (!read.reply.ok) return false;
      this.present[read.reply.value === null ? "delete" : "add"](key);
      return read.reply.value === value;
    };
    const isShown = await (isAcknowledged ? node.retry(attempt) : attempt());
    if (isShown) node.learnError(read.call);
    return { read, isShown };
  }
}
