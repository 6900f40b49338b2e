import type { RunResult } from "../../sim/simulation.ts";
import { toleratedAs } from "../../topologies/definition/fault-model.ts";
import { excuseOf } from "../faults/excuse.ts";
import type { Fault } from "../faults/fault.ts";
import type { FaultReport } from "../faults/fault-report.ts";
import { definitionOf } from "../faults/fault-table.ts";
import { clientsOf } from "../plans/machine-names.ts";
import type { Plan } from "../plans/plan.ts";
import { limitOf } from "../recovery-time.ts";
import type { World } from "../world.ts";
import type { Evidence } from "./evidence.ts";
import { loneOutage } from "./availability/lone-outage.ts";
import type { CheckBudget } from "./consistency/order.ts";
import { undisturbedSteps } from "./availability/refused-steps.ts";
import { hasInvalidStep } from "./errors/unread-messages.ts";

export interface EndedRun extends Required<Pick<Evidence, "topology" | "completions" | "observed" | "broken">> {
  readonly plan: Plan;
  readonly world: World;
  readonly result: RunResult;
}

/** Collects all that the judge needs to know about a run, so that the judge depends on no simulation. */
export function collectEvidence(run: EndedRun, budget: CheckBudget | undefined): Evidence {
  const { topology, plan, world, result, completions, observed, broken } = run;
  const { cluster, operations, verification } = world;
  const faults = world.nemesis.reports();
  const healedAt = world.healedAt();
  const stops = world.nemesis.restarts.stops.map(
    ({ host, time }) => ({ kind: "kill", hosts: [host], from: time, to: time }) as const,
  );
  return {
    topology,
    nodes: [...cluster.machines.keys()],
    groups: cluster.groups,
    excuse: excuseOf(faults, topology.faultModel),
    operations,
    observed,
    crashes: result.crashes,
    findDiskError: ({ host, incarnation, time }) =>
      cluster.machines
        .get(host)
        ?.diskErrors.get(incarnation)
        ?.findLast((at) => at <= time),
    broken,
    clientsPaused: faults.some(
      ({ planned, injection }) =>
        definitionOf(planned.fault.kind).freezes === true &&
        injection?.hosts.some((host) => !cluster.machines.has(host)) === true,
    ),
    suspended: faults.some(
      ({ planned, injection }) =>
        planned.fault.kind === "suspend" && injection?.hosts.some((host) => cluster.machines.has(host)) === true,
    ),
    drift: Math.max(
      0,
      ...faults.map(({ planned: { fault }, injection }) => (injection && "ppm" in fault ? fault.ppm / 1e6 : 0)),
    ),
    patience: plan.clients.map(({ patience }) => patience),
    faultFreeUntil: firstInjection(faults),
    beyondModelFrom: firstInjection(faults.filter(({ beyond }) => beyond)),
    injections: [...injectionsOnCluster(faults, plan), ...stops],
    outage: loneOutage(topology, plan, faults),
    isSlowed: plan.priorities === true,
    steps: undisturbedSteps(faults),
    completions,
    damageFrom: firstInjection(faults.filter(({ planned }) => definitionOf(planned.fault.kind).damage !== undefined)),
    nonsenseFrom: () =>
      hasInvalidStep(plan)
        ? 0
        : firstInjection(faults.filter(({ planned }) => planned.fault.kind === "foreign-messages")),
    healing: healedAt === undefined || verification === undefined ? undefined : { ...verification, at: healedAt },
    survivorDelay: world.nemesis.restarts.survivorDelay,
    clientsFinished: world.clientsFinished(),
    finished: result.end === "done",
    time: result.time,
    limit: limitOf(topology, plan),
    budget,
  };
}

/** True time at which the first of these faults hit; Infinity if none did. */
function firstInjection(faults: readonly FaultReport[]): number {
  return faults.reduce((first, { injection }) => Math.min(first, injection?.from ?? Infinity), Infinity);
}

/** Leaves out the faults that hit only clients. */
function injectionsOnCluster(faults: readonly FaultReport[], plan: Plan): NonNullable<Evidence["injections"]> {
  const clients = clientsOf(plan);
  return faults.flatMap(({ planned, injection }) =>
    injection === undefined || (injection.hosts.length > 0 && injection.hosts.every((host) => clients.includes(host)))
      ? []
      : {
          kind: judgedKindOf(planned.fault),
          hosts: injection.hosts,
          from: injection.from,
          to: injection.to,
          // The other programs of the node may be killed at the end of the fault.
          stoppedAt: planned.fault.kind === "kill-process" ? injection.to : injection.stoppedAt,
        },
  );
}

/**
 * A shutdown may end in a kill, so a promise that lets a kill lose changes lets it lose them too. The fault of one program
 * counts as that of its node.
 */
function judgedKindOf({ kind }: Fault): Fault["kind"] {
  const { shutsDown, injections } = definitionOf(kind);
  return shutsDown === true || injections === "program" ? toleratedAs(kind) : kind;
}
