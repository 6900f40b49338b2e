/** What the hazards and a short hunt have shown about a design with the settings of a system. */

import * as v from "valibot";
import { natural } from "../../runs/plans/basic-schemas.ts";
import { FINDING_KINDS } from "../../runs/scenario.ts";
import shipped from "./verdicts.json" with { type: "json" };

export const verdictSchema = v.object({
  /** The design as the figures name it. */
  design: v.string(),
  /** The variant that was tested, whose name has the settings of the system. */
  variant: v.string(),
  /** "undecided": nothing was found, but the runs do not show that they would have noticed a violation. */
  is: v.picklist(["held", "broken", "undecided"]),
  hazardRuns: natural,
  huntRuns: natural,
  /** The first seed of the hunt. */
  seed: natural,
  finding: v.exactOptional(
    v.object({
      kind: v.picklist(FINDING_KINDS),
      /** What happened to the data, if that says more than the kind. */
      name: v.optional(v.string()),
      /** The words that follow `faultline replay`. */
      replay: v.array(v.string()),
    }),
  ),
});

export type Verdict = v.InferOutput<typeof verdictSchema>;

/** The verdicts of the main designs on the standard systems. `npm run renew` writes them. */
export const SHIPPED_VERDICTS: readonly Verdict[] = v.parse(v.array(verdictSchema), shipped);
