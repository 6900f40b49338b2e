/** Finds out which of the ready-made invariants would fit a user's design, by trying them in the runs of its profile. */
import type { TraceEvent } from "../../host/trace.ts";
import { oneEntryPerIndex } from "../../topologies/checks/one-entry-per-index.ts";
import { oneLeaderPerEpoch } from "../../topologies/checks/one-leader-per-epoch.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { StepInvariant, StepWatch } from "../../topologies/definition/step-invariant.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** By the names under which "faultline/topologies" exports them. */
const READY_MADE = { oneLeaderPerEpoch, oneEntryPerIndex };

/** Watches runs like an invariant, but only notes the result, so that no run fails or ends because of it. */
export class CandidateInvariant implements StepInvariant {
  readonly name: string;
  private readonly invariant: StepInvariant;
  private readonly watches: StepWatch[] = [];
  private hasFailed = false;

  /** @param name the name under which the invariant is exported */
  constructor(name: string, invariant: StepInvariant) {
    this.name = name;
    this.invariant = invariant;
  }

  /** Whether the nodes have reported what the invariant reads, and it has held. */
  get fits(): boolean {
    return !this.hasFailed && this.watches.some(({ hasObserved }) => hasObserved === true);
  }

  watch(): StepWatch {
    const watch = this.invariant.watch();
    this.watches.push(watch);
    return {
      check: (nodes, before) => this.note(() => watch.check(nodes, before)),
      witness: (statement, speaker) => this.note(() => watch.witness?.(statement, speaker)),
    };
  }

  private note(check: () => TraceEvent | undefined): undefined {
    try {
      this.hasFailed ||= check() !== undefined;
    } catch {
      // The design reports something else under a name that the invariant reads, as it is free to do.
      this.hasFailed = true;
    }
  }
}

/** Returns a candidate for each ready-made invariant that a design lacks. Only users' designs define `failover`. */
export function listCandidateInvariants(design: Topology): CandidateInvariant[] {
  const { failover, invariants } = design;
  // The design of a program has no option for invariants.
  if (failover === undefined || realProgramOf(design) !== undefined) return [];
  return Object.entries(READY_MADE)
    .filter(([, { name }]) => !invariants.some((own) => own.name === name))
    .map(([exported, invariant]) => new CandidateInvariant(exported, invariant));
}
