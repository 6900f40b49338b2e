/** What the page of a hunt shows of one run. It is small enough to stay in a page that has no room for the recording. */
import type { Machines } from "../../explain/facts/machines.ts";
import { isCrash } from "../../explain/facts/outages.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { decisiveStep, type Story } from "../../explain/story/story.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { isEvent } from "../../runs/events.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { SERVICES } from "../../topologies/definition/placement.ts";
import { layOutCase, type CaseLanes } from "./case-lanes.ts";

const MAX_LOG_LINES = 3000;

/** The lines of a source file that end with the line of a crash. */
export interface SourceExcerpt {
  readonly file: string;
  readonly line: number;
  readonly lines: readonly string[];
}

export interface ShownRun {
  /** The place of its finding among those of the hunt. Missing in the example of a hunt without findings. */
  readonly finding?: number;
  readonly plan: Plan;
  readonly story?: Story | undefined;
  /** The stack of a crash, innermost first. */
  readonly frames?: readonly string[];
  readonly source?: SourceExcerpt | undefined;
  /** Missing if the run was not recorded. */
  readonly overview?: RunOverview | undefined;
}

/** Something that lasts. Its times are true times, in nanoseconds. */
interface NamedSpan {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

export interface PlottedOperation extends NamedSpan, Pick<RecordedOperation, "outcome"> {}

export interface RunOverview {
  readonly machines: Machines;
  /** The size of the case, without services such as the coordinator, and without the final reads. */
  readonly size: { readonly nodes: number; readonly operations: number };
  readonly operations: readonly PlottedOperation[];
  /** The faults that made a difference, in the order of their beginnings. */
  readonly faults: readonly NamedSpan[];
  /** What the nodes printed, and when they started and ended. Empty if they printed nothing. */
  readonly log: readonly TraceRecord[];
  readonly omittedLines: number;
  /** Present for a small case, whose steps the page draws on lanes instead of in the plot. */
  readonly lanes?: CaseLanes | undefined;
}

export function overviewOf({ recording, plan, faults, time: end }: RunOutcome): RunOverview | undefined {
  if (recording === undefined) return undefined;
  const { operations, records, machines, story } = recording;
  const log = selectLog(records.filter(({ host }) => machines.nodes.includes(host)));
  const kept = keepAround(log, decisiveStep(story)?.time ?? end);
  return {
    machines,
    size: {
      nodes: machines.nodes.filter((node) => SERVICES.every((service) => service !== node)).length,
      operations: operations.filter(({ by }) => by === "client").length,
    },
    operations: operations
      .filter(({ by }) => by !== "preparation")
      .map(({ op, f, invoked, returned, outcome }) => ({
        name: op === "custom" ? f : op,
        from: invoked,
        to: returned?.time ?? end,
        outcome,
      })),
    faults: faults
      .flatMap(({ planned, fate, injection }) =>
        fate === "fired" && injection
          ? { name: planned.fault.kind, from: injection.from, to: Math.min(injection.to, end) }
          : [],
      )
      .sort((one, other) => one.from - other.from),
    log: kept,
    omittedLines: log.length - kept.length,
    lanes: layOutCase(recording, plan, faults),
  };
}

function selectLog(records: readonly TraceRecord[]): TraceRecord[] {
  if (!records.some(({ data }) => isEvent(data, "program-logged"))) return [];
  return records.filter((record) => isCrash(record) || isEvent(record.data, "program-logged", "host-started"));
}

/** Keeps the lines that lead to a moment, and later ones if there is room. */
function keepAround(log: readonly TraceRecord[], moment: number): TraceRecord[] {
  const first = Math.max(0, log.findLastIndex(({ time }) => time <= moment) + 1 - MAX_LOG_LINES);
  return log.slice(first, first + MAX_LOG_LINES);
}
