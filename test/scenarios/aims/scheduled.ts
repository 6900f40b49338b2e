import { ENGINE_MARKS } from "../../../engine/marks.ts";
import { SECOND } from "../../../host/time.ts";
import { clocksAtTheirLimit } from "../../../scenarios/schedules/clocks-at-their-limit.ts";
import { idleClients } from "../../../scenarios/schedules/idle-clients.ts";
import { interruptedProcedure } from "../../../scenarios/schedules/interrupted-procedure.ts";
import { outgrownLog } from "../../../scenarios/schedules/outgrown-log.ts";
import { partialOutage } from "../../../scenarios/schedules/partial-outage.ts";
import type { Schedule } from "../../../scenarios/schedules/schedule.ts";
import { slowDiskCall } from "../../../scenarios/schedules/slow-disk-call.ts";
import { stretchedProcedure } from "../../../scenarios/schedules/stretched-procedure.ts";
import { tornWrites } from "../../../scenarios/schedules/torn-writes.ts";
import { RAFT_MARKS } from "../../../topologies/raft/core/marks.ts";
import { SHARDED_MARKS } from "../../../topologies/sharded/marks.ts";
import { during, type Reached } from "./schedule.ts";
import { aim, type Aim } from "./directed.ts";

const of = (schedule: Schedule, ...aims: Aim[]) => aims.map((each) => ({ ...each, schedule }));

const outlastsTakeover =
  (kind: string, takeover: string): Reached =>
  (run) =>
    run.faults.some(({ planned: { fault, lasts }, fate, injection }) => {
      if (fault.kind !== kind || fate !== "fired" || injection?.primary !== true) return false;
      const to = injection.from + ("delay" in fault ? fault.delay : lasts);
      return run.events(takeover).some(during({ from: injection.from, to }));
    });

/** Each aim names a scenario that draws the schedule, whose cluster and clients it then has. */
export const SCHEDULED_AIMS: readonly (Aim & { readonly schedule: Schedule })[] = [
  ...of(
    clocksAtTheirLimit,
    aim("raft-chaos", "raft:lease", "a leader answers under its lease after late answers have ceased", (run) =>
      run
        .injected("partition")
        .some((cut) => run.events("lease-read").some((read) => read.host === cut.host && during(cut)(read))),
    ),
    aim(
      "ranked-failover",
      "wal-stream:async",
      "a replica that is cut off answers, and then finds itself too stale",
      (run) =>
        run.injected("partition").some((cut) => {
          const has = (kind: string, fields = {}) =>
            run
              .events(kind, { node: cut.host, ...fields })
              .some((read) => read.host.startsWith("timed-reader") && during(cut)(read));
          return has("client-answered") && has("client-refused", { code: "too-stale" });
        }),
    ),
  ),
  ...of(
    idleClients,
    aim("ranked-failover", "wal-stream:semi", "an idle client asks a primary that was replaced", (run) =>
      [...run.events("client-answered"), ...run.events("client-refused")].some(
        ({ host, time, data }) =>
          host.startsWith("idle") && data["node"] === "node-1" && run.leaderAt(time) !== "node-1",
      ),
    ),
    aim("shard-chaos", "sharded:lease", "an idle client acts after a range has moved", (run) => {
      const [move] = run.events("shard-map-changed", { phase: "committed" });
      return run
        .events("client-answered")
        .some(({ host, time }) => host.startsWith("idle") && time > (move?.time ?? Infinity));
    }),
  ),
  ...of(
    interruptedProcedure,
    aim("upgrade-chaos", "upgrade:async", "a replica is promoted between two steps of an upgrade", (run) => {
      const [[frozen], [converted]] = [run.events("node-frozen"), run.events("protocol-changed")];
      return run
        .events("became-primary")
        .some(during({ from: frozen?.time ?? Infinity, to: converted?.time ?? Infinity }));
    }),
  ),
  ...of(
    outgrownLog,
    aim("left-behind", "raft:read-index", RAFT_MARKS.snapshotAtLongerLog),
    aim("left-behind", "raft:read-index", RAFT_MARKS.outdatedSnapshot),
  ),
  ...of(
    partialOutage,
    aim("shard-chaos", "sharded:read-index", SHARDED_MARKS.abandonedLock),
    aim("long-outages", "wal-stream:semi", "a node fails again before it is repaired", (run) =>
      run.faults.some(
        ({ planned, fate }) => planned.at > 10 * SECOND && planned.moment !== undefined && fate === "fired",
      ),
    ),
  ),
  ...of(
    slowDiskCall,
    aim(
      "raft-chaos",
      "raft:read-index",
      "a call outlasts an election",
      outlastsTakeover("disk-stall", "became-leader"),
    ),
    aim(
      "ranked-failover",
      "wal-stream:semi",
      "a call outlasts a promotion",
      outlastsTakeover("disk-stall", "became-primary"),
    ),
    aim(
      "ranked-failover",
      "shared-disk:careful",
      "a call outlasts an epoch",
      outlastsTakeover("late-packets", "epoch-claimed"),
    ),
  ),
  ...of(
    stretchedProcedure,
    aim(
      "shard-chaos",
      "sharded:read-index",
      "a coordinator resumes what its successor has taken up and not finished",
      (run) =>
        run.injected("pause").some((pause) =>
          run
            .events("shard-change-began")
            .filter(during(pause))
            .some(
              ({ data: { procedure } }) =>
                run.events("shard-change-began", { procedure }).some(({ time }) => time < pause.from) &&
                run.events("shard-map-changed", { procedure }).some(({ time }) => time > pause.to),
            ),
        ),
    ),
    aim("upgrade-chaos", "upgrade:semi", "two operators take turns at the steps of one upgrade", (run) =>
      /(operator-\d+) (?:\1 )*(?!\1 )\S+ .*\1 /.test(
        run
          .events("operator-step")
          .map(({ host }) => `${host} `)
          .join(""),
      ),
    ),
  ),
  ...of(tornWrites, aim("blackouts", "wal-stream:async", ENGINE_MARKS.tornManifest)),
];
