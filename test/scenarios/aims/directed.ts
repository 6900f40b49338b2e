import { ENGINE_MARKS } from "../../../engine/marks.ts";
import type { Mark } from "../../../host/mark.ts";
import { RAFT_MARKS as RAFT } from "../../../topologies/raft/core/marks.ts";
import { SHARDED_MARKS as SHARDED } from "../../../topologies/sharded/marks.ts";
import { SHARED_DISK_MARKS as SHARED_DISK } from "../../../topologies/shared-disk/marks.ts";
import { WAL_STREAM_MARKS as WAL_STREAM } from "../../../topologies/wal-stream/marks.ts";
import { during, type Reached } from "./schedule.ts";

/** The state that a scenario or a schedule exists to reach. */
export interface Aim {
  readonly scenario: string;
  readonly topology: string;
  readonly state: string;
  readonly isReached: Reached;
}

/** Returns an aim that is a declared mark, or a state that only several events together show. */
export function aim(scenario: string, topology: string, ...goal: [Mark] | [state: string, isReached: Reached]): Aim {
  if (goal.length === 2) return { scenario, topology, state: goal[0], isReached: goal[1] };
  const [mark] = goal;
  return { scenario, topology, state: mark.name, isReached: (run) => run.marks(mark).length > 0 };
}

const traces =
  (kind: string, fields = {}): Reached =>
  (run) =>
    run.events(kind, fields).length > 0;

const tracesDuring =
  (kind: string, fault: string): Reached =>
  (run) =>
    run.injected(fault).some((span) => run.events(kind).some(during(span)));

/** Whether two nodes besides the first primary were promoted. */
const promotesTwo: Reached = (run) =>
  new Set(["node-1", ...run.events("became-primary").map(({ host }) => host)]).size > 2;

const raft = "raft:read-index";
const RAFT_AIMS = [
  aim("bridged-leader", raft, "a leader is elected across the bridge", tracesDuring("became-leader", "partition")),
  aim("cut-handover", raft, "a node is cut off between the start of a hand-over and its end", (run) =>
    run.marks(RAFT.transfer).some(({ time }) => {
      const end = run.events("became-leader").find((each) => each.time > time)?.time;
      return end !== undefined && run.injected("partition").some(({ from, to }) => from < end && to > time);
    }),
  ),
  aim("expired-sessions", raft, "a session expires", traces("client-refused", { code: "session-expired" })),
  aim("left-behind", raft, "a node installs a copy", traces("full-sync-installed")),
  aim("power-losses", raft, RAFT.voteAfterRestart),
  aim("removed-leader", raft, RAFT.leaderRemoved),
  aim("returning-leader", raft, RAFT.suffixTruncated),
  aim("rotten-log", raft, "a node finds its data damaged", traces("data-damaged")),
  aim("undone-change", raft, RAFT.configurationRolledBack),
];

const sharded = "sharded:read-index";
const SHARDED_AIMS = [
  aim("cut-transfers", sharded, "a transfer is given up for its client", traces("shard-give-up")),
  aim("divided-members", sharded, "a group has a learner while nodes are cut off", (run) =>
    run.events("membership-changed").some(({ time, data: { learners, group } }) => {
      const end = run.events("membership-changed", { group }).find((each) => each.time > time)?.time;
      return (
        learners !== "" &&
        end !== undefined &&
        run.injected("partition").some(({ from, to }) => from < end && to > time)
      );
    }),
  ),
  aim("failing-coordinator", sharded, "a second coordinator takes up a procedure", (run) =>
    run
      .events("shard-change-began")
      .some(({ host, data: { procedure } }) =>
        run.events("shard-change-began", { procedure }).some((each) => each.host !== host),
      ),
  ),
  aim("lost-answers", sharded, "a client asks one group about a change that another has carried out", (run) =>
    run
      .events("shard-settle")
      .some(({ data: { change, group } }) =>
        run.events("shard-change", { change }).some(({ data }) => data["group"] !== group),
      ),
  ),
  aim("moving-accounts", sharded, SHARDED.move),
  aim("skewed-load", "sharded:lease", SHARDED.hotKey),
  aim(
    "slow-replicas",
    sharded,
    "a range is handed over while a disk stalls",
    tracesDuring("shard-hand-over", "disk-stall"),
  ),
  aim("wide-reads", sharded, "a group hands a range over while a reader holds a lock there", (run) =>
    run.events("shard-hand-over").some(({ time, data: { group, owner } }) => {
      const before = (kind: string, fields: object) =>
        run.events(kind, { group, ...fields }).filter((each) => each.time < time);
      const released = new Set(before("shard-release", {}).map(({ data }) => data["change"]));
      return (
        group !== owner &&
        before("shard-lock", { purpose: "reading" }).some(({ data }) => !released.has(data["change"]))
      );
    }),
  ),
];

const [async, semi] = ["wal-stream:async", "wal-stream:semi"];
const OTHER_AIMS = [
  aim("alternating-outages", "wal-stream:standby", "each node accepts writes while the other is away", (run) => {
    const outages = ["kill", "power-loss", "pause", "partition"].flatMap((fault) => run.injected(fault));
    const writes = run.events("client-answered", { op: "write" });
    const served = outages.filter((away) =>
      writes.some((write) => write.data["node"] !== away.host && during(away)(write)),
    );
    return new Set(served.map(({ host }) => host)).size === 2;
  }),
  aim(
    "restored-backup",
    "object-store:backup",
    "a backup is restored from a checkpoint twice",
    (run) => run.events("full-sync-installed").length >= 2,
  ),
  aim(
    "absent-writer",
    "object-store:writer",
    "a node finds that the log after its data has been deleted",
    (run) => run.events("full-sync-installed").length > 0,
  ),
  aim("double-failover", async, "two replicas are promoted in turn", promotesTwo),
  aim("interrupted-copies", semi, "a copy is begun and not installed", (run) =>
    run.events("full-sync-began").some(({ time, data: { replica } }) => {
      const next = run.events("full-sync-began", { replica }).find((each) => each.time > time);
      const installed = run.events("full-sync-installed").filter(({ host }) => host === replica);
      return next !== undefined && !installed.some(during({ from: time, to: next.time }));
    }),
  ),
  aim("interrupted-rewind", async, WAL_STREAM.unfinishedRewind),
  aim(
    "late-renewals",
    "wal-stream:semi:supervised",
    "a primary gives up because its lease runs out",
    traces("demoted"),
  ),
  aim("renewed-replicas", async, "a replica replaces its data", traces("copy-renewal-began")),
  aim("restarted-primary", async, WAL_STREAM.restartedCutOff),
  aim("returning-primary", semi, WAL_STREAM.diverged),
  aim("torn-manifest", "shared-disk:as-written", ENGINE_MARKS.incompleteManifest),
  aim("rival-promotions", "shared-disk:careful", SHARED_DISK.claimLost),
];

export const DIRECTED_AIMS: readonly Aim[] = [...RAFT_AIMS, ...SHARDED_AIMS, ...OTHER_AIMS];
