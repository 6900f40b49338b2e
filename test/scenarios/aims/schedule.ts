import type { Mark } from "../../../host/mark.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace, type TraceRecord } from "../../../sim/trace.ts";

/** Whether a run has reached a state. Once that is true, it must stay true however the run goes on. */
export type Reached = (schedule: Schedule) => boolean;

interface Span {
  readonly from: number;
  readonly to: number;
}

/** What has happened in a run so far. */
class Schedule extends RetainedTrace {
  /** Empty until the run has ended. */
  faults: readonly FaultReport[] = [];
  private readonly byKind = new Map<string, TraceRecord[]>();

  override record(record: TraceRecord): void {
    const { kind } = record.data;
    // Messages and calls on disks are nearly all records, and no aim needs them.
    if (record.incarnation === 0 && !/^(fault|shard)-/.test(kind)) return;
    if (!this.byKind.has(kind)) this.byKind.set(kind, []);
    this.byKind.get(kind)?.push({ ...record, data: { ...record.data } });
  }

  override eventStarted(): void {}

  override linked(): void {}

  events(kind: string, fields: Omit<TraceEvent, "kind"> = {}): TraceRecord[] {
    const wanted = Object.entries(fields);
    return (this.byKind.get(kind) ?? []).filter(({ data }) => wanted.every(([name, value]) => data[name] === value));
  }

  marks({ event }: Mark): TraceRecord[] {
    return this.events(event.kind, event);
  }

  /** Returns when faults of a kind were in effect, for each host that they hit. */
  injected(fault: string): (Span & { readonly host: string })[] {
    const ends = this.events("fault-ended", { fault });
    return this.events("fault-began", { fault }).map(({ host, time, index }) => ({
      host,
      from: time,
      to: ends.find((end) => end.host === host && end.index > index)?.time ?? Infinity,
    }));
  }

  /** Returns the node that was elected or promoted last before a time. */
  leaderAt(time: number): string | undefined {
    return [...this.events("became-leader"), ...this.events("became-primary")].findLast((each) => each.time < time)
      ?.host;
  }
}

export const during =
  ({ from, to }: Span) =>
  ({ time }: TraceRecord): boolean =>
    time > from && time < to;

class Arrival extends Error {}

/** Runs a plan only until it has reached a state, and judges nothing: suites do that. */
export async function reaches(plan: Plan, isReached: Reached): Promise<boolean> {
  const trace = new Schedule();
  const onEvent = (events: number): void => {
    if (events % 1_000 === 0 && isReached(trace)) throw new Arrival();
  };
  try {
    ({ faults: trace.faults } = await runPlan(plan, { drain: new NodeDrain(), trace, answersOnly: true, onEvent }));
  } catch (error) {
    if (error instanceof Arrival) return true;
    throw error;
  }
  return isReached(trace);
}
