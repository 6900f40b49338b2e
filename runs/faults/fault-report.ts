import type { TargetMessage } from "./effect.ts";
import type { PlannedFault } from "./fault.ts";

/**
 * The outcome of a planned fault:
 *
 * - `fired`: it made a difference.
 * - `vain`: it hit and made no difference, or there was no host to hit.
 * - `withheld`: it would have gone beyond the fault model.
 * - `not-due`: the run ended before its time, or the step that it waits for, came.
 * - `inapplicable`: this topology has nothing that it could hit.
 */
export type FaultFate = "fired" | "vain" | "withheld" | "not-due" | "inapplicable";

/** When a fault was injected, and which hosts. */
export interface InjectionReport {
  readonly hosts: readonly string[];
  /** Whether one of them held the role of a primary or leader at that moment. */
  readonly primary: boolean;
  /** True time, in nanoseconds. */
  readonly from: number;
  /** When the last of its effects ended; Infinity if the run ended before. */
  readonly to: number;
  /** For a graceful stop: the true time at which the last of its processes ended, or Infinity. */
  readonly stoppedAt?: number;
  /** For a fault of single messages: those that it hit. */
  readonly messages?: readonly TargetMessage[];
}

export interface FaultReport {
  readonly planned: PlannedFault;
  readonly fate: FaultFate;
  /** Undefined for a fault that was never injected. */
  readonly injection: InjectionReport | undefined;
  /** Whether it hit beyond the fault model. */
  readonly beyond: boolean;
  /** Whether the nodes had to keep their data all the same. They were free to stop, even for good. */
  readonly testsOnlyData?: true;
}

/** How many faults of a class were planned, and how many made a difference. */
export interface FaultActivation {
  readonly class: string;
  readonly planned: number;
  readonly fired: number;
}

/**
 * Counts how many faults of each kind were planned, and how many made a difference. Faults that mean nothing on the
 * topology or were withheld do not count as planned for it.
 */
export function activationsOf(reports: readonly FaultReport[]): FaultActivation[] {
  const kinds = new Map<string, { planned: number; fired: number }>();
  for (const { planned, fate } of reports) {
    if (fate === "inapplicable" || fate === "withheld") continue;
    const counts = kinds.get(planned.fault.kind) ?? { planned: 0, fired: 0 };
    kinds.set(planned.fault.kind, counts);
    counts.planned++;
    if (fate === "fired") counts.fired++;
  }
  return [...kinds].map(([kind, counts]) => ({ class: kind, ...counts }));
}

/** Returns the name of each action that an operator of the plan carried out to its end. */
export function listPerformedActions(reports: readonly FaultReport[]): string[] {
  return reports.flatMap(({ planned: { fault }, fate }) =>
    fate === "fired" && fault.kind === "operator" ? fault.action : [],
  );
}
