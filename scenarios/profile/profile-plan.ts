/** The plans with which a design is profiled. */

import { sparingOwnSettings } from "../../runs/fit-to-design.ts";
import { PLAN_SCHEMA } from "../../runs/plans/plan.ts";
import { allowPreparedDisks } from "../../runs/plans/prepared-start.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";
import { fitClients } from "../../runs/workloads/fit-plan.ts";
import { addSharedSteps, hasTransactions } from "../../runs/workloads/fit-transactions.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { machines, MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, Duration, Fault, FaultSubject, Plan, WorkloadKind } from "../kit.ts";
import { inject } from "../schedules/schedule.ts";

/** The time to take over depends on these, so plans that are paced by a profile must have them too. */
export const PROFILED = {
  settings: { leaseTerm: 3 * SECOND, leaseInterval: SECOND, leasePatience: SECOND },
  onCall: { reaction: 200 * MILLISECOND },
} as const;

/** With these limits, Faultline's engine flushes and compacts within the profile of a design's storage. */
export const SMALL_ENGINE = { writeBufferBytes: 4096, level0CompactionTrigger: 2, manifestBytes: 512 } as const;

/** What the plans of a profile name as their scenario. No command can draw them from a seed. */
export const PROFILE_SCENARIO = "survey";

/** The time without faults before the first outage, and after each. */
export const FAULT_FREE: Duration = SECOND;
export const OUTAGE: Duration = 4 * SECOND;
export const WRITES_PER_OUTAGE = 16;
/**
 * No scenario uses this key. Every thread runs the profile, so if a design leaked a shared key through a module
 * variable, the leak would look like a reproducible finding. The digit prevents the key from becoming part of a
 * message's kind.
 */
const KEY = "survey1";

/** Returns a plan with a few operations and no fault. */
export function faultFreePlan(design: Topology): Plan {
  return profilePlan(design, [], OUTAGE);
}

/** Returns a plan in which one client goes on working while each victim in turn has an outage. */
export function profilePlan(design: Topology, victims: readonly FaultSubject[], outage: Duration): Plan {
  const end = FAULT_FREE + victims.length * (outage + FAULT_FREE);
  // A node that was cut off takes other steps than one that restarts, so the profile has both.
  const candidates: Fault[] = [{ kind: "partition", shape: "isolate" }, { kind: "power-loss" }, { kind: "kill" }];
  const tolerated = candidates.filter(({ kind }) => design.faultModel.within.has(kind));
  const plan: Plan = {
    schema: PLAN_SCHEMA,
    scenario: PROFILE_SCENARIO,
    topology: design.id,
    seed: 0,
    cluster: sparingOwnSettings({ replicas: 2, engine: {}, settings: PROFILED.settings }, design),
    ...machines("nvme"),
    ...allowPreparedDisks(design),
    clients: [profileClient(supportedWorkloads(design)[0] ?? "register", end, Math.ceil(outage / WRITES_PER_OUTAGE))],
    faults: victims.map((on, place) =>
      inject(
        FAULT_FREE + place * (outage + FAULT_FREE),
        outage,
        on,
        tolerated[place % tolerated.length] ?? { kind: "pause" },
      ),
    ),
    onCall: PROFILED.onCall,
    limit: end + 60 * SECOND,
  };
  return withWorkload(plan, design);
}

/** Gives the clients of a plan the design's own workload, or its transactions. */
export function withWorkload(plan: Plan, design: Topology): Plan {
  const random = new NamedStream("survey/workload");
  const clients = fitClients(plan.clients, design, random);
  // The scenarios pace their transactions by what the profile has measured, so its own must be as long.
  return { ...plan, clients: hasTransactions(design) ? addSharedSteps(clients, random) : clients };
}

function profileClient(workload: WorkloadKind, end: Duration, period: Duration): ClientPlan {
  const { change, read } = keyedOperations(workload);
  const steps = Array.from({ length: Math.ceil(end / period) }, (_, step) => ({
    wait: 0,
    at: FAULT_FREE / 2.5 + step * period,
    operation: step % 4 === 1 ? read(KEY) : change(KEY),
  }));
  return { name: "survey", workload, patience: period, steps };
}
