import type { FileEdit } from "../contents/file-journal.ts";
import type { DatabaseConnection } from "../contents/statement-journal.ts";
import type { Experiment, ExperimentOutcome } from "../experiments/experiment.ts";
import type { SampledRun } from "../facts/find-copies.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { recordsIn, type StoryRecord } from "../facts/events.ts";
import type { MessageFacts } from "../facts/exchanges.ts";
import type { FieldChange } from "../facts/field-history.ts";
import type { TracedFacts } from "../facts/run-facts.ts";

/** The input of every story: a run's trace, operations, machines and faults, and functions that run its plan again with a change. */
export interface ToldRun extends TracedFacts, MessageFacts {
  /** The place that threw the error of a crash, as FILE:LINE:COLUMN. */
  readonly thrownAt?: string | undefined;
  /** Whether the nodes run a design or a program of the user's. */
  readonly isOwn: boolean;
  /** Whether the nodes run a compiled program, whose stores and decisions the trace does not show. */
  readonly isCompiled: boolean;
  /** The nodes that clients ask, if the nodes run servers behind an adapter. */
  readonly askedNodes?: readonly string[] | undefined;
  /** Whether the values of registers reach the nodes with their padding, by which they are recognised in any format. */
  readonly padsValues: boolean;
  /** The folder in which a compiled program sees its disk. */
  readonly mountPoint?: string | undefined;
  /** How the files have changed that a user's code writes itself; undefined if they were not all recorded. */
  readonly fileEdits?: readonly FileEdit[] | undefined;
  /** The statements that programs have sent over the network; undefined if contents were not recorded. */
  readonly databaseConnections?: readonly DatabaseConnection[] | undefined;
  readonly faults: readonly FaultReport[];
  /** The fault that takes the primary away, if the story is about that hazard. It gets a step even if it is not needed. */
  readonly hazardFault?: FaultReport | undefined;
  /** Whether a node has traced an event that Faultline does not know, such as one of a user's design. */
  isUsersEvent(record: StoryRecord): boolean;
  /** Returns how the nodes' states changed up to a kernel event. Anything but the roles may need a further run. */
  fieldsUntil(event: number, only?: "roles"): Promise<readonly FieldChange[]>;
  /** Returns the samples of the nodes' logs and databases, at least up to a kernel event. */
  sampledUntil(event: number): Promise<SampledRun>;
  /** Runs the plan with only these faults. Returns undefined if the events for such runs are used up. */
  recursWith(faults: readonly FaultReport[], finding: Finding): Promise<"same" | "alike" | "no" | undefined>;
  /** Runs another plan. It shares its budget of events with {@link recursWith}. */
  runChanged(plan: Plan): Promise<RunReport | undefined>;
  /** Repeats the run with one thing different. @param change the change that the finding misses, if there is one */
  experiment(
    experiment: Experiment,
    finding: Finding,
    change: RecordedOperation | undefined,
  ): Promise<ExperimentOutcome>;
}

/** Returns the last record up to a time, on one of the hosts if any of them has one. */
export function lastRecord(run: ToldRun, time: number, hosts: readonly string[]): StoryRecord | undefined {
  const past = recordsIn(run, 0, time);
  const isOwn = ({ host }: StoryRecord): boolean => hosts.includes(host);
  const last = past.at(-1);
  return last !== undefined && last.time === time
    ? (past.findLast((record) => record.time === time && isOwn(record)) ?? last)
    : (past.findLast(isOwn) ?? last);
}
