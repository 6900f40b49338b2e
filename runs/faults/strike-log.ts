import type { Kernel } from "../../sim/kernel.ts";
import type { HarnessEvent } from "../events.ts";
import type { CutExhibit, Effect } from "./effect.ts";
import type { Fault, PlannedFault } from "./fault.ts";
import type { StrikeReport } from "./fault-report.ts";
import { definitionOf } from "./fault-table.ts";
import { programOfFault } from "./program-faults.ts";

/** A fault that has struck. */
export interface Strike {
  readonly planned: PlannedFault;
  readonly beyond: boolean;
  /** One for each host, where hosts are struck one by one. */
  readonly effects: readonly Effect[];
  readonly over: Set<Effect>;
  readonly hosts: readonly string[];
  readonly primary: boolean;
  readonly from: number;
  /** When the last of the effects ended; Infinity before. */
  to: number;
}

/** Records the faults that have struck, and writes their beginnings and ends into the trace. */
export class StrikeLog {
  private readonly kernel: Kernel;
  private readonly byFault = new Map<PlannedFault, Strike>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  get count(): number {
    return this.byFault.size;
  }

  /** The earliest strike comes first. */
  get all(): readonly Strike[] {
    return [...this.byFault.values()];
  }

  find(planned: PlannedFault): Strike | undefined {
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

  /** Call this before the fault strikes, so that the trace has the cause before its effects. */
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

  add(strike: Strike): void {
    this.byFault.set(strike.planned, strike);
    if (this.kernel.tracing) for (const effect of strike.effects) this.showCut(strike, effect);
  }

  recordEnd(strike: Strike, { hosts }: Effect, isLast: boolean): void {
    if (strike.to < Infinity) return;
    if (isLast) strike.to = this.kernel.now;
    if (!this.isTraced(strike.planned)) return;
    const ended = { kind: "fault-ended", ...nameFault(strike.planned.fault) } satisfies HarnessEvent;
    for (const host of hosts) this.kernel.traceWorld(host, ended);
  }

  private hasLastingEffect(matches: (effect: Effect) => boolean): boolean {
    return this.all.some(({ effects, over }) => effects.some((effect) => !over.has(effect) && matches(effect)));
  }

  /** Whether the trace gets the beginning and the end of a fault. */
  private isTraced({ fault }: PlannedFault): boolean {
    return this.kernel.tracing && definitionOf(fault.kind).tracesEffects !== true;
  }

  private showCut(strike: Strike, effect: Effect): void {
    if (effect.blocks === undefined) return;
    const cut: CutExhibit = { kind: "cut", blocks: effect.blocks, isOver: () => strike.over.has(effect) };
    this.kernel.show("", { ...cut, owner: effect, directory: "" });
  }
}

export function reportStrike({ hosts, primary, from, to, effects }: Strike): StrikeReport {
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
