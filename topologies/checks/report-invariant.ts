/** Invariants that see every report of a node, and not only the state that is left at the end of a step. */
import type { Statement } from "../../host/host.ts";
import type { TraceEvent, TraceValue } from "../../host/trace.ts";
import type { BlockStatement, LogStatement } from "../definition/events.ts";
import type { Speaker, StepInvariant, StepWatch } from "../definition/step-invariant.ts";
import type { NodeState } from "../definition/topology.ts";

/** One call of `report`. Each start of a node also counts as a report, with no fields. */
export interface NodeReport {
  readonly host: string;
  readonly role: NodeState["role"];
  /** All fields that the node has reported since it started. */
  readonly fields: Readonly<Record<string, TraceValue>>;
  /** The fields of this call. */
  readonly changes: Readonly<Record<string, TraceValue>>;
  /** True time; undefined in a design with its own `startNode`, whose states are read after each step instead. */
  readonly time: number | undefined;
}

/**
 * Returns an invariant that is checked at each call of `report`, and costs nothing in other steps.
 *
 * @param begin creates the check for one run, which returns a violation as a `kind` with plain fields, or undefined
 */
export function reportInvariant(
  name: string,
  begin: () => (report: NodeReport) => TraceEvent | undefined,
): StepInvariant {
  if (typeof (name as unknown) !== "string" || typeof (begin as unknown) !== "function")
    throw new TypeError("reportInvariant(name, begin) takes a name and a function that returns the check");
  return {
    name,
    watch() {
      const check = begin();
      if (typeof (check as unknown) !== "function")
        throw new TypeError(`the function of the invariant '${name}' must return the check: () => (report) => …`);
      return new ReportWatch({ reported: check });
    },
  };
}

/** The check of one run. */
export interface ReportCheck {
  reported(report: NodeReport): TraceEvent | undefined;
  logChanged?(change: LogStatement, speaker: Speaker): TraceEvent | undefined;
  /** See {@link StepWatch.hasObserved}. */
  readonly hasObserved?: boolean;
}

/** Passes reports to a check. If the nodes make none, it passes on each state that may have changed. */
export class ReportWatch implements StepWatch {
  skipsSteps = false;
  private readonly rule: ReportCheck;

  constructor(rule: ReportCheck) {
    this.rule = rule;
  }

  get hasObserved(): boolean | undefined {
    return this.rule.hasObserved;
  }

  check(nodes: ReadonlyMap<string, NodeState>, before?: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
    if (this.skipsSteps) return undefined;
    for (const [host, state] of nodes) {
      if (state === before?.get(host)) continue;
      const { role, fields } = state;
      const violation = this.rule.reported({ host, role, fields, changes: fields, time: undefined });
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  witness(statement: Statement, speaker: Speaker): TraceEvent | undefined {
    const said = statement as BlockStatement;
    switch (said.kind) {
      case "block-log":
        return this.rule.logChanged?.(said, speaker);
      case "block-report": {
        this.skipsSteps = true;
        const { role, fields, changes } = said;
        return this.rule.reported({ host: speaker.host, role, fields, changes, time: speaker.time });
      }
      default:
        return undefined;
    }
  }
}
