/** The form in which each folder of `bench/protocols/` describes its design and the flaws to plant in it. */
import type { Replacement } from "../flaws/designs.ts";

export interface ProtocolFlaw {
  readonly name: string;
  /** The rule that the flaw breaks. */
  readonly rule: string;
  /** The address of the public report, if the flaw has one. */
  readonly source?: string;
  readonly changes: readonly Replacement[];
  /** A schedule of events that would show the flaw to clients, written down before any hunt of it. */
  readonly schedule?: string;
}

export interface Protocol {
  readonly name: string;
  /** The path of the correct design, from the root of the repository. It may import files from its own folder. */
  readonly design: string;
  /** Changes that leave the design correct, and apply to all flaws. */
  readonly variant?: readonly Replacement[];
  readonly flaws: readonly ProtocolFlaw[];
}
