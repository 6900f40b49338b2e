import type { TraceEvent } from "../../../host/trace.ts";
import type { CoreInspection } from "../core/inspection.ts";

/**
 * The running cores. A core that has not changed since the last check may be the same object, which is then skipped
 * where that saves time: the invariants run after nearly every step.
 */
export type Cores = readonly CoreInspection[];

/**
 * Checks an invariant during one run. It remembers what it has seen, including the state of nodes that are down, and
 * examines only what is new.
 */
export interface CoreWatch {
  /** @returns the violation as a message id with its parameters; undefined if there is none */
  check(cores: Cores): TraceEvent | undefined;
}

/** A property that must hold for every cluster. */
export interface CoreInvariant {
  readonly name: string;
  watch(): CoreWatch;
}

/** Returns an invariant that compares each core with its own previous state. */
export function eachCore(
  name: string,
  checkCore: (core: CoreInspection, before: CoreInspection | undefined) => TraceEvent | undefined,
): CoreInvariant {
  return {
    name,
    watch() {
      const seen = new Map<string, CoreInspection>();
      let passed: Cores = [];
      return {
        check(cores) {
          for (let place = 0; place < cores.length; place++) {
            const core = cores[place] as CoreInspection;
            // A step changes one core at most, so the others need not even be looked up.
            if (passed[place] === core) continue;
            const before = seen.get(core.id);
            if (before === core) continue;
            const wrong = checkCore(core, before);
            if (wrong !== undefined) return wrong;
            seen.set(core.id, core);
          }
          passed = cores;
          return undefined;
        },
      };
    },
  };
}

/** Returns how many of these voters make a majority. */
export function majorityOf(voters: readonly string[]): number {
  return Math.floor(voters.length / 2) + 1;
}
