/** The ways in which a node of a cluster fails. Each begins at the present time of a schedule. */

import { MICROSECOND } from "../../../host/time.ts";
import { findRarestNeed, needOfKind, type Need } from "../../../runs/faults/needs.ts";
import { toleratesKind, type FaultKind } from "../../../topologies/definition/fault-model.ts";
import type { Duration, Fault, FaultSubject } from "../../kit.ts";
import { BETWEEN, FROM_NODES, KILL, POWER_LOSS, RESET } from "../../schedules/schedule.ts";
import type { Subject } from "../item.ts";
import type { ClusterPlan } from "./cluster-plan.ts";

export interface Failure {
  /** The kinds of faults that a design must tolerate. */
  readonly kinds: readonly FaultKind[];
  readonly inject: (cluster: ClusterPlan, on: FaultSubject, lasts: Duration) => void;
}

const HOUR_IN_MICROSECONDS = 3_600_000_000;
/** No sync of the items' disks takes less time. */
const FASTEST_SYNC: Duration = 15 * MICROSECOND;
const MAX_SLOWDOWN = 1_000_000;

function failBy(fault: Fault): Failure {
  return {
    kinds: [fault.kind],
    inject: (cluster, on, lasts) => cluster.builder.inject(cluster.builder.now, lasts, on, fault),
  };
}

function combine(...failures: readonly Failure[]): Failure {
  return {
    kinds: failures.flatMap(({ kinds }) => kinds),
    inject: (cluster, on, lasts) => failures.forEach(({ inject }) => inject(cluster, on, lasts)),
  };
}

/** The node is back before the others can replace it. */
function shorten({ kinds, inject }: Failure): Failure {
  return { kinds, inject: (cluster, on) => inject(cluster, on, measureRestart(cluster)) };
}

export function measureRestart({ subject, hop }: ClusterPlan): Duration {
  return subject.storage.downtime + hop;
}

/** Returns the fault under which each sync takes at least this long. */
export function slowSyncs(time: Duration): Fault {
  return { kind: "disk-slow", factor: Math.min(MAX_SLOWDOWN, Math.ceil(time / FASTEST_SYNC)) };
}

export const KILLED = failBy(KILL);
export const RESTARTED = shorten(KILLED);
export const STOPPED = failBy({ kind: "graceful-stop" });
export const PAUSED = failBy({ kind: "pause" });
export const DISK_STALLED = failBy({ kind: "disk-stall" });
/** What the node has sent meanwhile arrives at the end, over its old connections. */
export const CUT_OFF = failBy(FROM_NODES);
/** A leader that keeps a replica on its side is the harder case, because that replica confirms its writes. */
export const IN_MINORITY = failBy({ kind: "partition", shape: "halves" });
export const UNHEARD = failBy({ kind: "partition", shape: "outgoing" });
export const DEAF = failBy({ kind: "partition", shape: "incoming" });
/** The node's peers get errors at once, instead of timeouts. */
export const CONNECTIONS_BREAK: Failure = {
  ...failBy({ kind: "unreliable-messages", lost: 1_000_000 }),
  kinds: ["unreliable-messages", "connection-reset"],
};

/** What the node has sent meanwhile never arrives, but it keeps its memory. */
export const DISCONNECTED = combine(CUT_OFF, {
  kinds: [RESET.kind],
  inject: (cluster, on, lasts) => cluster.builder.inject(cluster.builder.now + lasts - 1, 0, on, RESET),
});

/** A lease that goes by the wall clock does not end. */
export const CUT_OFF_WITH_CLOCK_BACK = combine(
  CUT_OFF,
  failBy({ kind: "clock-skew", microseconds: -HOUR_IN_MICROSECONDS }),
);

/** The node hears the others in time, and they hear it after they have replaced it. */
export const HEARD_LATE: Failure = {
  kinds: ["slow-link"],
  inject(cluster, on, lasts) {
    const latency = Math.floor((2 * lasts) / 3);
    cluster.builder.inject(cluster.builder.now, latency, on, { kind: "slow-link", latency, to: "servers" });
  },
};

/** The answers to the node's last messages reach it only after the others have replaced it, and before any news of that. */
export const ANSWERED_LATE: Failure = {
  kinds: ["held-messages", "slow-link"],
  inject(cluster, on, lasts) {
    const { builder, approach, subject } = cluster;
    const answers = (subject.messagePoints ?? []).filter(
      ({ edge, phase, role }) => edge === "delivered" && phase === "work" && role !== "replica",
    );
    for (const { message } of answers)
      cluster.builder.inject(builder.now - approach, lasts, on, { kind: "held-messages", message, only: "received" });
    // A partition of only this direction would also cut the node off from its clients.
    cluster.builder.inject(builder.now, lasts, on, { kind: "slow-link", latency: lasts, to: "servers" });
  },
};

/** The node stores changes that no other has, and crashes before anybody has replaced it. */
export const CUT_OFF_THEN_KILLED: Failure = {
  kinds: ["partition", "kill"],
  inject(cluster, on, lasts) {
    const delay = cluster.failovers(0.2);
    cluster.builder.inject(cluster.builder.now, delay + 1, on, FROM_NODES);
    cluster.builder.inject(cluster.builder.now + delay, lasts - delay, on, KILL);
  },
};

/** The node knows only from its disk which role it had, and nobody can tell it better. */
export const RESTARTED_WHILE_CUT_OFF = combine(CUT_OFF, {
  kinds: ["kill"],
  inject: (cluster, on) =>
    cluster.builder.inject(cluster.builder.now + cluster.failovers(0.2), measureRestart(cluster), on, KILL),
});

/**
 * The node loses all that it has sent, shown or acknowledged before its own sync. Its disk is slow and not stalled, because
 * a stall would hold up even the writes into the cache, and with them a server that has only one thread.
 */
export const POWER_LOST_BEFORE_SYNC: Failure = {
  kinds: ["disk-slow", "power-loss"],
  inject(cluster, on, lasts) {
    const { builder, approach } = cluster;
    cluster.builder.inject(builder.now - approach, approach + 1, on, slowSyncs(approach));
    cluster.builder.inject(builder.now, lasts, on, POWER_LOSS);
  },
};
export const RESTARTED_BEFORE_SYNC = shorten(POWER_LOST_BEFORE_SYNC);

/** Only the link to one other node fails, such as a coordinator or the likely successor. */
export function cutLinkTo(other: FaultSubject): Failure {
  return {
    kinds: ["partition"],
    inject: (cluster, on, lasts) => cluster.builder.inject(cluster.builder.now, lasts, { ...on, and: other }, BETWEEN),
  };
}

/** The node is killed, and at that moment all other replicas fail too. Those must know what it has acknowledged. */
export function killWithOthers(ofOthers: Failure): Failure {
  return {
    kinds: [...ofOthers.kinds, "kill"],
    inject(cluster, on, lasts) {
      const { replicas, servers } = cluster;
      const others: FaultSubject[] =
        on.role === "primary"
          ? [{ role: "replica", choice: 0, count: servers.length - 1 }]
          : replicas.map(({ subject }) => subject).filter((subject) => subject !== on);
      // The others fail first, because the roles are no longer known once the leader is down.
      for (const other of others) ofOthers.inject(cluster, other, lasts);
      KILLED.inject(cluster, on, lasts);
    },
  };
}

export function keepTolerated({ design }: Subject, failures: readonly Failure[]): Failure[] {
  return failures.filter(({ kinds }) => kinds.every((kind) => toleratesKind(design.faultModel, kind)));
}

/** Returns the failure after which a node is soonest back in the cluster; undefined if the design tolerates none. */
export function chooseAbsence(subject: Subject): Failure | undefined {
  return keepTolerated(subject, [KILLED, DISCONNECTED, CUT_OFF, PAUSED])[0];
}

export function needOfFailures(failures: readonly Failure[]): Need {
  return findRarestNeed(failures.flatMap(({ kinds }) => kinds.map(needOfKind)));
}
