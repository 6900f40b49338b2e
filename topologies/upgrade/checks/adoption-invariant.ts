import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { UpgradeFields } from "../events.ts";

/** The first epoch of WAL streaming begins with every write that the single node has shown. */
export const adoptionKeepsWrites: StepInvariant = {
  name: "adoption-keeps-writes",
  watch() {
    let place = 0;
    return {
      check(nodes) {
        for (const [host, { fields }] of nodes) {
          const { sequence, start: kept, epoch: later } = fields as UpgradeFields;
          if (typeof sequence === "number") place = Math.max(place, sequence);
          if (typeof kept === "number" && kept < place)
            return { kind: "invariant-acknowledged-dropped", host, epoch: 0, place, later, kept };
        }
        return undefined;
      },
    };
  },
};
