/** The facts about the values and states of nodes. */
import type { Holding, Replica } from "../../facts/lineage.ts";
import type { Fact, Reply } from "../fact.ts";

/** A replica's value of a key has changed. `isUndone` says that the new value is an older version than `before`. */
export type Stored = Replica &
  Readonly<{ kind: "stored"; key: string; value: string; before: string; how: Holding["how"]; isUndone: boolean }>;

/** Two replicas have different values: at the same entry, or else at the end of the run. They may be the same node. */
export type Differ = Replica &
  Readonly<{ kind: "differ"; other: string; key: string; value: string; otherValue: string; entry?: number }>;

export type StateFact =
  | Stored
  | Differ
  | Readonly<
      /** The outcome of a call is unknown. */
      | { kind: "unsure"; event: Fact; code: string; problem: Reply | undefined }
      /** Another client asked for an equal change at the same time. */
      | { kind: "beside-equal"; event: Fact; client: string; key: string }
      | { kind: "why-reordered"; host: string; other: string; key: string }
      /** A read has a change of several keys at `otherKey`, and lacks it at `key`. */
      | { kind: "why-torn" | "why-half-stored"; key: string; otherKey: string }
      | { kind: "why-twice"; host: string; key: string; value: string }
      | { kind: "why-refused-but-stored"; host: string; key: string; code: string }
      | { kind: "why-refused-but-read"; key: string; shown: string; code: string }
      | { kind: "why-changed-meanwhile"; client: string; key: string; shown: string; value: string }
    >;
