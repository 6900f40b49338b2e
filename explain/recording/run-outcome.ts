import type { Message } from "../../host/text/message.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import type { DataOutcome } from "../../runs/judge/data-outcome.ts";
import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { Plan } from "../../runs/plan.ts";
import type { Verdict } from "../../runs/run.ts";
import type { FindingKind } from "../../runs/scenario.ts";
import type { Tested } from "../../runs/tested.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Contents } from "../contents/contents.ts";
import type { Insides } from "../picture/insides.ts";
import type { Story } from "../story/story.ts";
import type { CausalGraph } from "../timeline/causality.ts";
import type { Machines } from "../timeline/lanes.ts";
import type { StateChange } from "../timeline/state-change.ts";

export type RunPhase = "running" | "judging";

/** A finding of a run, ready to display. */
export interface OutcomeFinding {
  readonly kind: FindingKind;
  readonly claim: string | undefined;
  readonly host: string;
  readonly time: number;
  readonly title: Message;
  readonly message: Message;
}

/** The result of a run as plain data. */
export interface RunOutcome {
  readonly build: string;
  readonly plan: Plan;
  readonly data: DataOutcome;
  readonly verdict: Verdict;
  readonly fingerprint: string;
  readonly events: number;
  /** True time at the end, in nanoseconds. */
  readonly time: number;
  /** The real time that the run took, in milliseconds. */
  readonly elapsed: number;
  readonly findings: readonly OutcomeFinding[];
  readonly undecided: readonly Message[];
  /** What was checked. */
  readonly tested: Tested;
  /** The planned faults and what became of each. */
  readonly faults: readonly FaultReport[];
  /** True time from which the times of planned faults count. */
  readonly faultsFrom: number;
  /** True time after which no more faults strike; undefined if they can strike until the end. */
  readonly healedAt: number | undefined;
  /** True time of the first answer to a read of a key whose write had been acknowledged. */
  readonly firstReadBack?: number | undefined;
  /** The reason why the run could not be judged, if any. */
  readonly failure: string | undefined;
  /** The plan of the recording, if the problem shows only without some of the faults. */
  readonly shownBy?: Plan | undefined;
  /** undefined if only the verdict was requested. */
  readonly recording: Recording | undefined;
}

/** Everything that the screens need to show a run. */
export interface Recording {
  /** The whole trace. The `index` of a record is its position in this list. */
  readonly records: readonly TraceRecord[];
  readonly causes: CausalGraph;
  readonly machines: Machines;
  /** The changes of node states, in order. */
  readonly states: readonly StateChange[];
  /** What the picture shows of memory, logs, tables and the network. */
  readonly insides: Insides;
  /** What messages said and nodes stored. A run that an older version saved has none. */
  readonly contents?: Contents;
  /** Whether each node may apply writes in an order of its own, as those of a user's design may. */
  readonly hasUnrelatedLogs?: boolean;
  readonly isLeaderless?: boolean;
  /** The operations of clients and of the verifier, ordered by invocation. */
  readonly operations: readonly RecordedOperation[];
  /** The story of a finding; undefined if there is nothing to explain. */
  readonly story: Story | undefined;
  readonly summary: RunSummary;
  readonly metrics: RunMetrics;
}

/** What clients noticed of a run, whether or not it broke a promise. */
export interface RunSummary {
  /** The longest time in which no write succeeded although clients tried. */
  readonly outage: { readonly from: number; readonly to: number } | undefined;
  /** The stalest read: how long ago its value had been overwritten, and the index of the answer's trace record. */
  readonly oldest: { readonly age: number; readonly answer: number | undefined } | undefined;
}
