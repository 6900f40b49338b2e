import type { Kernel } from "../../sim/kernel.ts";
import type { HarnessEvent } from "../events.ts";
import type { CutExhibit, Effect } from "./effect.ts";
import type { Fault, PlannedFault } from "./fault.ts";
import type { InjectionReport } from "./fault-report.ts";
import { definitionOf } from "./fault-table.ts";
import { programOfFault } from "./program-faults.ts";

/** A fault that has been injected. */
export interface Injection {
  readonly planned: PlannedFault;
  readonly beyond: boolean;
  /** One for each host, where hosts are hit one by one. */
  readonly effects: readonly Effect[];
  readonly over: Set<Effect>;
  readonly hosts: readonly string[];
  readonly primary: boolean;
  readonly from: number;
  /** When the last of the effects ended; Infinity before. */
  to: number;
}

/** Records the faults that have been injected, and writes their beginnings and ends into the trace. */
export class InjectionLog {
  private readonly kernel: Kernel;
  private readonly byFault = new Map<PlannedFault, Injection>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  get count(): number {
    return this.byFault.size;
  }

  /** The earliest injection comes first. */
  get all(): readonly Injection[] {
    return [...this.byFault.values()];
  }

  find(planned: PlannedFault): Injection | undefined {
    return this.byFault.get(planned);
  }

  /** Whether a fault has an effect on a host now. */
  isAffected(host: string): boolean {
    return this.hasLastingEffect(({ hosts }) => hosts.includes(host));
  }

  /** Whether a fault lets nothing through on a link now. */
  isCut(from: string, to: string): boolean {
    return this.hasLastingEffect((effect) => effect.blocks?.(from, to) === true);
  }

  /** Call this before the fault is injected, so that the trace has the cause before its effects. */
  traceBeginning(planned: PlannedFault, hosts: readonly string[]): void {
    if (!this.isTraced(planned)) return;
    const { fault } = planned;
    const began = {
      kind: "fault-began",
      ...nameFault(fault),
      ...((fault.kind === "clock-skew" || fault.kind === "clock-step") && {
        clockStepNs: fault.microseconds * 1_000,
      }),
      ...(fault.kind === "clock-drift" && { ppm: fault.ppm }),
    } satisfies HarnessEvent;
    for (const host of hosts) this.kernel.traceWorld(host, began);
  }

  add(injection: Injection): void {
    this.byFault.set(injection.planned, injection);
    if (this.kernel.tracing) for (const effect of injection.effects) this.showCut(injection, effect);
  }

  recordEnd(injection: Injection, { hosts }: Effect, isLast: boolean): void {
    if (injection.to < Infinity) return;
    if (isLast) injection.to = this.kernel.now;
    if (!this.isTraced(injection.planned)) return;
    const ended = { kind: "fault-ended", ...nameFault(injection.planned.fault) } satisfies HarnessEvent;
    for (const host of hosts) this.kernel.traceWorld(host, ended);
  }

  private hasLastingEffect(matches: (effect: Effect) => boolean): boolean {
    return this.all.some(({ effects, over }) => effects.some((effect) => !over.has(effect) && matches(effect)));
  }

  /** Whether the trace gets the beginning and the end of a fault. */
  private isTraced({ fault }: PlannedFault): boolean {
    return this.kernel.tracing && definitionOf(fault.kind).tracesEffects !== true;
  }

  private showCut(injection: Injection, effect: Effect): void {
    if (effect.blocks === undefined) return;
    const cut: CutExhibit = { kind: "cut", blocks: effect.blocks, isOver: () => injection.over.has(effect) };
    this.kernel.show("", { ...cut, owner: effect, directory: "" });
  }
}

export function reportInjection({ hosts, primary, from, to, effects }: Injection): InjectionReport {
  const messages = effects[0]?.messages;
  const exits = effects.flatMap(({ shutdown }) => shutdown?.endedAt ?? []);
  const details = { ...(messages && { messages }), ...(exits.length > 0 && { stoppedAt: Math.max(...exits) }) };
  return { hosts, primary, from, to, ...details };
}

/** Returns the fields by which the trace pairs the beginning of a fault with its end. */
function nameFault(fault: Fault): { readonly fault: string; readonly program?: string } {
  const program = programOfFault(fault);
  return { fault: fault.kind, ...(program !== undefined && { program }) };
}
