/** Declares the facts about injected faults and clients' operations, and about the files, logs and SQL statements of programs. */
import type { Content, EventFact, Fact } from "../fact.ts";
import type { FileFact } from "../files/facts.ts";
import type { StatementFact } from "../statements/facts.ts";

/** The beginning of a fault. Each of the optional fields is present only if the run shows it. */
export type FaultFact = Readonly<{
  kind: "fault";
  event: Fact;
  /** The shape of a partition, or what else the plan says about the fault. */
  detail?: string | undefined;
  side?: readonly string[];
  otherSide?: readonly string[];
  lasted?: number | undefined;
  /** Whether `lasted` is the time for which its machines were down. */
  isDown?: boolean;
  /** How many further messages it has hit. */
  others?: number;
}>;

export type ProgramFact =
  | FileFact
  | StatementFact
  | FaultFact
  | Readonly<
      /** A fault has hit one program, and has spared the others of its machines. */
      | { kind: "program-injected"; hosts: readonly string[]; program: string; isKilled: boolean }
      /** The first of several such events. `lasted` is present if they form a loop. */
      | { kind: "recurring"; event: Fact; count: number; lasted?: number }
      | { kind: "pending"; event: EventFact }
      /** An operation that began `lasted` before its answer, and before the step with the number `step`. */
      | { kind: "overlaps"; event: Fact; step: number; lasted: number }
      | { kind: "message-content"; event: EventFact; content: Content }
      | { kind: "message-resent"; event: Fact; age: number }
    >;
