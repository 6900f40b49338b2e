/** A general scenario takes every careful mode, but a suite has no time for all pairs. This file chooses among them. */
import { findFamily } from "../../topologies/families.ts";
import { scenarios } from "../catalogue.ts";

/** Changes to a sample of each family's default mode, or of all its modes if it has no default. A name is a mode or a family. */
interface Sample {
  readonly also?: readonly string[];
  readonly skip?: readonly string[];
}

const SUPERVISED = ["wal-stream:semi:supervised", "wal-stream:async:supervised"];
const ON_COMMON_STORAGE = ["shared-disk", "object-store"];

/** A scenario that is not listed runs on all its modes. */
const SAMPLES: Readonly<Record<string, Sample>> = {
  register: { also: ["raft", "sharded"], skip: [...ON_COMMON_STORAGE, "wal-stream", "raft:stale-reads"] },
  counter: { skip: [...ON_COMMON_STORAGE, "wal-stream"] },
  set: { also: ["wal-stream:async"], skip: [...ON_COMMON_STORAGE, "wal-stream:semi"] },
  bank: { skip: ON_COMMON_STORAGE },
  "list-append": { also: ["wal-stream:full"], skip: [...ON_COMMON_STORAGE, "wal-stream:semi"] },
  "hot-key": { also: ["raft:lease"], skip: ON_COMMON_STORAGE },
  "steady-load": { also: ["wal-stream:async", "wal-stream:full", "raft:lease", "raft:leader", "sharded"] },
  "broken-disk": {},
  "hard-failover": {
    also: ["wal-stream"],
    skip: ["single", "shared-disk", "wal-stream:full", "sharded", "object-store:backup"],
  },
  "repeated-failovers": { also: ["wal-stream:async", ...SUPERVISED, "raft:lease"], skip: ["object-store"] },
  "interrupted-reactions": { skip: ["single", "object-store:backup"] },
  "overlapping-faults": { skip: ["single", "object-store:backup"] },
  "broken-procedures": { skip: ["single", "object-store:backup"] },
  sweep: {},
  "storage-faults": { skip: ["sharded", "object-store:writer"] },
  "tolerated-faults": {},
  "busy-clients": { skip: ["sharded", "object-store"] },
  contention: { skip: [...ON_COMMON_STORAGE, "wal-stream", "sharded"] },
  "stalled-disk": { skip: ["sharded", "object-store"] },
  "paused-reads": { also: ["raft:lease"], skip: ["single", "sharded", "object-store"] },
  "dense-faults": { skip: ["single"] },
  "competing-operations": { skip: [...ON_COMMON_STORAGE, "single", "wal-stream", "sharded"] },
  "operator-actions": {},
  "long-outages": { also: ["wal-stream", "raft:lease", "raft:stale-reads"], skip: ["single"] },
  "stopped-clock": {
    also: [...SUPERVISED, "wal-stream:standby", "raft:lease", "sharded"],
    skip: ["single", "object-store:backup"],
  },
  blackouts: { also: ["wal-stream", "sharded:wal-stream"], skip: ["single", "shared-disk"] },
  "calm-requests": {
    also: ["wal-stream", "raft", "sharded"],
    skip: ["single", "shared-disk", "wal-stream:standby", "raft:stale-reads"],
  },
  "calm-steps": { also: ["wal-stream", "sharded:wal-stream"], skip: ["wal-stream:full"] },
};

/** Returns the modes on which suites run a scenario. A mode that is expected to break a promise is always among them. */
export function sampledModes(scenario: string): string[] {
  const sample = SAMPLES[scenario];
  return [...(scenarios.get(scenario)?.expectations ?? [])].flatMap(([mode, { kind }]) =>
    sample === undefined || kind === "violates" || isInSample(mode, sample) ? mode : [],
  );
}

function isInSample(mode: string, { also = [], skip = [] }: Sample): boolean {
  const family = findFamily(mode);
  const isNamed = (name: string): boolean => name === mode || name === family?.name;
  return (mode === (family?.defaultMode?.id ?? mode) || also.some(isNamed)) && !skip.some(isNamed);
}
