import { complexityOf } from "../../raft/checks/complexity.ts";
import type { Complexity } from "../../definition/topology.ts";
import type { ShardCommand } from "../command.ts";
import type { Ownership } from "../shard/ownership.ts";
import type { ReportRequest } from "../node-report.ts";
import type { ShardStep } from "../operator.ts";
import type { ShardedSettings } from "../settings.ts";
import type { Procedure } from "../coordinator/shard-map.ts";
import type { JoinRequest, SuccessorRequest } from "../shard-protocol.ts";
import type { ShardRead } from "../shard/shard-reads.ts";

type KeysOfEach<Union> = Union extends unknown ? keyof Union : never;
type PhaseOf<Kind extends Procedure["kind"]> = Extract<
  Procedure,
  { readonly kind: Kind; readonly phase: string }
>["phase"];

const COMMANDS: Readonly<Record<ShardCommand["do"], 1>> = {
  open: 1,
  change: 1,
  lock: 1,
  release: 1,
  settle: 1,
  forget: 1,
  divide: 1,
  unite: 1,
  track: 1,
  freeze: 1,
  expect: 1,
  fill: 1,
  "hand-over": 1,
  "call-off": 1,
  fence: 1,
};

type UnloggedRequest = ShardRead | JoinRequest | ReportRequest | SuccessorRequest;

/** The field that identifies each kind of request that is no command. */
const READS: Readonly<Record<Exclude<KeysOfEach<UnloggedRequest>, "epochs" | "routes" | "term">, 1>> = {
  read: 1,
  scan: 1,
  copy: 1,
  changes: 1,
  report: 1,
  successor: 1,
  middle: 1,
  join: 1,
};

const MOVING_RANGES: Readonly<Record<Extract<keyof Ownership, "leaving" | "arriving">, 1>> = {
  leaving: 1,
  arriving: 1,
};
const ONE_STEP: Readonly<Record<Exclude<Procedure["kind"], "move" | "relocate">, 1>> = { split: 1, merge: 1 };
const MOVE: Readonly<Record<PhaseOf<"move">, 1>> = { copying: 1, committed: 1, "called-off": 1 };
const RELOCATION: Readonly<Record<PhaseOf<"relocate">, 1>> = { planned: 1, joining: 1, withdrawing: 1 };

const SETTINGS: Readonly<Record<Exclude<keyof ShardedSettings, "raft">, 1>> = {
  shards: 1,
  copies: 1,
  coordinators: 1,
  fixedPrimary: 1,
  hashOverRanges: 1,
  naiveReads: 1,
  placement: 1,
  boundaries: 1,
  virtualNodes: 1,
  balanceLeaders: 1,
  balanceEvery: 1,
  hotAbove: 1,
  partBytes: 1,
  lockPatience: 1,
};

const STEPS: Readonly<Record<ShardStep, 1>> = {
  "split-shard": 1,
  "merge-shards": 1,
  "move-shard": 1,
  "move-replica": 1,
  "add-node": 1,
  "drain-node": 1,
  "transfer-leader": 1,
};

/**
 * Counts the messages, states, settings and operator steps of a sharded cluster: those of a Raft group plus those of
 * sharding.
 */
export function shardedComplexity(): Complexity {
  const group = complexityOf(false);
  const count = (...tables: readonly object[]): number =>
    tables.reduce((sum, table) => sum + Object.keys(table).length, 0);
  return {
    messages: group.messages + count(COMMANDS, READS),
    states: group.states + count(MOVING_RANGES, ONE_STEP, MOVE, RELOCATION),
    settings: group.settings + count(SETTINGS),
    steps: count(STEPS),
  };
}
