import type { CommonFields } from "../definition/fields.ts";
import type { StepInvariant } from "../definition/step-invariant.ts";

/**
 * The position of a node that accepts writes never decreases. Visible writes are durable, so not even a crash can undo
 * them.
 */
export const positionsNeverRegress: StepInvariant = {
  name: "positions-never-regress",
  watch() {
    const highest = new Map<string, number>();
    return {
      check(nodes) {
        for (const [host, { role, fields }] of nodes) {
          const { sequence } = fields as CommonFields;
          if (role !== "primary" || typeof sequence !== "number") continue;
          const before = highest.get(host) ?? 0;
          if (sequence < before) return { kind: "invariant-position-regressed", host, before, now: sequence };
          highest.set(host, sequence);
        }
        return undefined;
      },
    };
  },
};
