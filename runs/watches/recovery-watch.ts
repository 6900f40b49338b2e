import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { Cluster } from "../cluster.ts";
import type { FaultReport } from "../faults/fault-report.ts";
import type { Nemesis } from "../faults/nemesis.ts";
import type { PlanClock } from "../plan-clock.ts";

const POLL: Duration = 25 * MILLISECOND;
/** A change that began later than this before the end of a wait could still be under way at the next fault. */
const MARGIN: Duration = 200 * MILLISECOND;

/** What tells whether a cluster has recovered. */
interface Watched {
  readonly cluster: Cluster;
  readonly nemesis: Nemesis;
  readonly clock: PlanClock;
  readonly operations: readonly RecordedOperation[];
  /** Returns the time from which those of the plan count. */
  readonly faultsFrom: () => number;
}

/**
 * Serves the steps with the aim "recovered", which cut a wait of the plan short. A cluster has recovered once a change has
 * succeeded, and has reached the disk of every replica that no fault affects. A node that only seems ready, but has not
 * rejoined, therefore gets the whole wait.
 */
export class RecoveryWatch {
  private readonly watched: Watched;
  /** The ends of the present wait and of the one before it. */
  private ends = { present: 0, previous: 0 };
  /** What had happened when the latest change began. */
  private before = { operations: 0, writes: new Map<string, number>() };

  constructor(watched: Watched) {
    this.watched = watched;
  }

  /** Waits until a change may succeed, and returns the node to ask first. Returns undefined if the wait ends before. */
  async awaitReady(until: Duration, machine: Machine): Promise<string | undefined> {
    if (until !== this.ends.present) this.ends = { present: until, previous: this.ends.present };
    if (!(await this.poll(machine, () => this.findServing() !== undefined))) return undefined;
    const writes = new Map(this.listReplicas().map((node) => [node, this.countWrites(node)]));
    this.before = { operations: this.watched.operations.length, writes };
    return this.findServing();
  }

  /** Call this after the change. Ends the wait as soon as all replicas have it. */
  async endWait(machine: Machine): Promise<void> {
    const { operations, clock, faultsFrom } = this.watched;
    const { operations: first, writes } = this.before;
    if (!operations.slice(first).some(({ readOnly, outcome }) => !readOnly && outcome === "ok")) return;
    const hasSpread = (): boolean =>
      [...writes].every(([node, count]) => this.countWrites(node) > count) &&
      operations.every(({ returned }) => returned !== undefined) &&
      this.findServing() !== undefined;
    if (await this.poll(machine, hasSpread)) clock.jumpTo(faultsFrom() + this.ends.present);
  }

  /** The plan's time, counted like the times of its faults. */
  private get now(): Duration {
    return this.watched.clock.now - this.watched.faultsFrom();
  }

  private async poll(machine: Machine, isReached: () => boolean): Promise<boolean> {
    while (this.now < this.ends.present - MARGIN) {
      if (isReached()) return true;
      await new Promise<void>((resolve) => machine.alarm(resolve)(POLL));
    }
    return false;
  }

  /** Returns the leader, or any replica if the design shows none. Returns undefined unless the cluster seems to work. */
  private findServing(): string | undefined {
    const { cluster, nemesis } = this.watched;
    const states = cluster.inspect();
    const isBack = (node: string): boolean => states.get(node)?.ready === true || !nemesis.isUnharmed(node);
    if (![...cluster.machines.keys()].every(isBack) || nemesis.reports().some((fault) => this.isPending(fault)))
      return undefined;
    const replicas = this.listReplicas();
    const leaders = cluster.topology.roles.find(({ role }) => role === "primary")?.holders(states) ?? replicas;
    return leaders.find((node) => replicas.includes(node));
  }

  /** A fault that waits for a step gets one whole wait for it. One that has hit must be over, or outlast the wait. */
  private isPending({ planned: { at, lasts, fault }, fate, injection }: FaultReport): boolean {
    if (injection === undefined) return fate === "not-due" && at >= this.ends.previous && at <= this.now;
    return injection.to === Infinity && (fault.kind === "operator" || at + lasts < this.ends.present);
  }

  /** The nodes that clients do not ask, such as coordinators, store no changes. */
  private listReplicas(): string[] {
    const { cluster, nemesis } = this.watched;
    const asked = realProgramOf(cluster.topology)?.clientNodes ?? [];
    return [...cluster.machines.keys()].filter(
      (node) => cluster.servesClients(node) && (asked.length <= 1 || asked.includes(node)) && nemesis.isUnharmed(node),
    );
  }

  private countWrites(node: string): number {
    return this.watched.cluster.localDisks.get(node)?.counters.writes ?? 0;
  }
}
