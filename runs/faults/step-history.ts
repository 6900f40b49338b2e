/** Remembers which kinds of steps the hosts have taken, for the faults that wait for an unusual one. */

import type { Duration } from "../../host/time.ts";
import type { Kernel } from "../../sim/kernel.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Step, UnusualSteps } from "./trigger.ts";

/** How usual a step was when a host took it. */
export interface StepUsage {
  readonly kind: string;
  /** The time since the host's previous step of that kind. */
  readonly quiet: Duration;
  /** The number of steps of that kind on all hosts, including this one. */
  readonly count: number;
}

export class StepHistory {
  private readonly kernel: Kernel;
  private readonly kinds = new Map<string, { count: number; readonly lastTimes: Map<string, number> }>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  note(step: Step, host: string): StepUsage {
    const { now } = this.kernel;
    const kind = nameKind(step);
    const seen = this.kinds.get(kind) ?? { count: 0, lastTimes: new Map<string, number>() };
    const quiet = now - (seen.lastTimes.get(host) ?? -Infinity);
    this.kinds.set(kind, seen);
    seen.lastTimes.set(host, now);
    return { kind, quiet, count: ++seen.count };
  }
}

export function isUnusual(
  usage: StepUsage,
  { quiet, maxCount = Infinity, oneIn = 1, salt = 0 }: UnusualSteps,
): boolean {
  return usage.quiet >= quiet && usage.count <= maxCount && new NamedStream(`${salt}/${usage.kind}`).chance(1, oneIn);
}

/** A word with a digit is mostly an id or a key, which would make every step the first of its kind. */
function nameKind(step: Step): string {
  if ("event" in step) return step.event;
  const name = "message" in step ? step.message : `${step.call} ${step.file ?? ""}`;
  return `${step.edge} ${name.replaceAll(/\b\w*\d\w*/g, "")}`;
}
