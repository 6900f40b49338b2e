import { warnings } from "../../../host/warnings.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import type { CallRecord } from "./call-record.ts";

/** Fewer may come from an election. Clients avoid a node after an unknown outcome, so a small share is much already. */
const MANY = { count: 5, share: 0.1 } as const;

/** Counts the clients' operations of a run that end before its first fault. A checker learns little from unknown ones. */
export class UnknownOutcomes {
  private readonly counts = new Map<string, { all: number; unknown: number; example: string }>();

  add(op: string, reply: ClientReply, call: CallRecord): void {
    const count = this.counts.get(op) ?? { all: 0, unknown: 0, example: "" };
    this.counts.set(op, count);
    count.all++;
    if (reply.ok || reply.outcome !== "unknown") return;
    count.unknown++;
    count.example = call.describe();
  }

  /** Says for each operation whether few of its outcomes were unknown. Those with too few calls to tell are left out. */
  judge(): Map<string, boolean> {
    const judged = new Map<string, boolean>();
    for (const [op, { all, unknown }] of this.counts) {
      const areFew = unknown < MANY.share * all;
      if ((areFew ? all : unknown) >= MANY.count) judged.set(op, areFew);
    }
    return judged;
  }

  warn(program: string): void {
    const judged = this.judge();
    for (const [op, { example }] of this.counts)
      if (judged.get(op) === false)
        warnings.add({ kind: "unknown-outcomes", where: program, key: op, known: [example] });
  }
}
