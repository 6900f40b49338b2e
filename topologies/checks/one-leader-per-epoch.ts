import type { TraceEvent } from "../../host/trace.ts";
import { misuseError } from "../blocks/misuse.ts";
import type { CommonFields } from "../definition/fields.ts";
import type { StepInvariant } from "../definition/step-invariant.ts";
import { ReportWatch, type NodeReport, type ReportCheck } from "./report-invariant.ts";

/**
 * No two nodes ever lead the same epoch, not even one after the other. It reads `report({ role, epoch })`, in which the
 * role is "primary" or "leader". Nodes that report different values of `group` have separate epochs.
 */
export const oneLeaderPerEpoch: StepInvariant = {
  name: "one-leader-per-epoch",
  watch: () => new ReportWatch(new Leaders()),
};

class Leaders implements ReportCheck {
  /** The first report of a leader in each epoch. */
  private readonly first = new Map<string, Pick<NodeReport, "host" | "time">>();

  get hasObserved(): boolean {
    return this.first.size > 0;
  }

  reported({ host, role, fields, time }: NodeReport): TraceEvent | undefined {
    if (role !== "primary" && role !== "leader") return undefined;
    const { cluster = "", group = "", epoch } = fields as CommonFields;
    if (epoch === undefined) return undefined;
    if (typeof epoch !== "number" && typeof epoch !== "string")
      throw misuseError("oneLeaderPerEpoch", "a number or a string as the reported epoch", epoch);
    const name = `${cluster}/${group}/${epoch}`;
    const first = this.first.get(name);
    if (first === undefined) this.first.set(name, { host, time });
    if (first === undefined || first.host === host) return undefined;
    const since = first.time !== undefined && { otherTime: first.time };
    return { kind: "invariant-two-primaries", host, other: first.host, epoch, ...since };
  }
}
