/** Counts what one run has tested, from its operations, faults and findings. */

import type { AssertionOutcome } from "../../topologies/definition/assertion.ts";
import type { OutsideData } from "../../topologies/definition/compiled-program.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { listPerformedActions, type FaultReport } from "../faults/fault-report.ts";
import { programOfFault } from "../faults/program-faults.ts";
import type { UpgradeCount } from "../faults/upgrade-count.ts";
import type { Plan } from "../plans/plan.ts";
import { unsupportedSteps } from "../plans/supported-operations.ts";
import type { Finding } from "../scenario.ts";
import { countGoals, type RunWithGoals } from "./goals.ts";
import { addTested, findIdleInvariants, markUnstored, NOTHING_TESTED } from "./tested.ts";
import type {
  AssertionCount,
  InvariantCount,
  MessageCount,
  MissedFaults,
  MissReason,
  PromiseCount,
  Tested,
} from "./tested.ts";

/** What is known about a judged run. */
export interface JudgedRun extends RunWithGoals {
  readonly findings: readonly Finding[];
  /** The kinds of messages that were sent before the healing, if they were counted. */
  readonly sentKinds?: ReadonlySet<string> | undefined;
  /** Whether the data had a way to survive a crash; see storage-watch.ts. Default true. */
  readonly hasStored?: boolean;
  readonly outside?: OutsideData | undefined;
  readonly observations?: readonly InvariantCount[];
  readonly assertions?: readonly AssertionCount[];
  readonly builds?: UpgradeCount | undefined;
}

/** Collects what one run tested. */
export function testedBy(run: JudgedRun): Tested {
  const { topology, plan, promises, findings, operations, faults, sentKinds, outside, builds } = run;
  const { hasStored = true, observations = [], storage = [], assertions = [] } = run;
  const [reads, changes] = [new Map<string, Attempts>(), new Map<string, Attempts>()];
  const errors = new Map<string, number>();
  for (const { by, op: planned, f, readOnly, outcome, error } of operations) {
    if (by !== "client") continue;
    const op = planned === "custom" ? f : planned;
    const kinds = readOnly ? reads : changes;
    let attempts = kinds.get(op);
    if (attempts === undefined) kinds.set(op, (attempts = { attempted: 0, succeeded: 0 }));
    attempts.attempted++;
    if (outcome === "ok") attempts.succeeded++;
    else if (error !== undefined) errors.set(error, (errors.get(error) ?? 0) + 1);
  }
  const program = realProgramOf(topology);
  const performed = listPerformedActions(faults);
  return addTested(NOTHING_TESTED, {
    promises: withFindings(
      hasStored ? promises : promises.map((row) => markUnstored(row, program !== undefined)),
      findings,
    ),
    invariants: faults.some(({ beyond }) => beyond)
      ? 0
      : topology.invariants.length - findIdleInvariants({ observations }).length,
    observations,
    storage,
    outsideDisk: [
      ...(outside?.dataFolders ?? []).map((folder) => ({ folder, has: "data", count: 1 }) as const),
      ...(outside?.growingFolders ?? []).map((folder) => ({ folder, has: "growth", count: 1 }) as const),
    ],
    goals: program === undefined ? [] : countGoals(program, run),
    assertions,
    ...(builds && { builds }),
    operations: [
      ...[...reads].map(([op, attempts]) => ({ op, readOnly: true, ...attempts, skipped: 0 })),
      ...[...changes].map(([op, attempts]) => ({ op, readOnly: false, ...attempts, skipped: 0 })),
      ...unsupportedSteps(plan, topology).map((step) => ({ ...step, attempted: 0, succeeded: 0, skipped: 1 })),
    ],
    // A user's design is not type-checked, and reports must stay readable whatever it gave as a code.
    errors: [...errors].map(([code, count]) => ({ code: String(code as unknown), count })),
    missedFaults: faults.flatMap((fault) => missOf(fault, topology) ?? []),
    ...(topology.faultModel.allows && { allowedFaults: countAllowedFaults(faults, topology, plan) }),
    ...(hasFixedPrimary(topology, plan) && {
      writtenAt: operations.flatMap(({ readOnly, outcome, node }) =>
        !readOnly && outcome === "ok" ? (node ?? []) : [],
      ),
    }),
    ...(lacksNetwork(topology, plan) && { lacksNetwork: true }),
    ...(sentKinds && {
      messages: [...sentKinds].map((kind) => messageCount(kind, faults)),
      actions: topology.actions.map(({ name }) => ({
        name,
        count: Number(performed.includes(name)),
      })),
    }),
  });
}

function countAllowedFaults(faults: readonly FaultReport[], topology: Topology, { cluster }: Plan): number {
  const { nodes } = topology.place(cluster);
  return faults
    .filter(({ planned, fate, beyond }) => fate === "fired" && !beyond && planned.fault.kind !== "operator")
    .filter(({ injection }) => nodes.some(({ name }) => injection?.hosts.includes(name))).length;
}

/** Counts a broken promise as judged. If a row of its property is judged already, the finding belongs to that row. */
function withFindings(promises: readonly PromiseCount[], findings: readonly Finding[]): PromiseCount[] {
  const broken = new Set<string | undefined>(findings.map(({ promise }) => promise));
  for (const { property, status } of promises) if (status === "judged") broken.delete(property);
  return promises.map((row) =>
    broken.has(row.property) && row.status !== "beyond-model"
      ? { ...row, status: "judged", brokenDespite: row.status }
      : row,
  );
}

/** Counts the assertions of one run. */
export function countAssertions(outcomes: readonly AssertionOutcome[], findings: readonly Finding[]): AssertionCount[] {
  const found = new Set(findings.map(({ message }) => message.params["assertion"]));
  return outcomes.map(({ assertion, isReached, hasHeld, hasBroken }) => ({
    ...assertion,
    reached: Number(isReached),
    held: Number(hasHeld),
    excused: Number(hasBroken && !found.has(assertion.id)),
  }));
}

/** Whether a user's design has several nodes and one fixed primary. Built-in designs leave `failover` undefined. */
function hasFixedPrimary(topology: Topology, { cluster }: Plan): boolean {
  return topology.failover === false && topology.leaderless !== true && topology.place(cluster).nodes.length > 1;
}

function lacksNetwork(topology: Topology, { cluster }: Plan): boolean {
  return realProgramOf(topology)?.takesInput === true && topology.place(cluster).nodes.length === 1;
}

function messageCount(kind: string, faults: readonly FaultReport[]): MessageCount {
  const isHeld = faults.some(
    ({ planned: { fault }, fate }) => fate === "fired" && fault.kind === "held-messages" && fault.message === kind,
  );
  return { kind, sent: 1, held: Number(isHeld) };
}

interface Attempts {
  attempted: number;
  succeeded: number;
}

function missOf({ planned, fate, injection }: FaultReport, design: Topology): MissedFaults | undefined {
  if (fate === "fired" || planned.optional === true) return undefined;
  const { fault, on } = planned;
  const { roles, actions } = design;
  const missed = (reason: MissReason, lacks = ""): MissedFaults => ({ class: fault.kind, reason, lacks, count: 1 });
  const program = programOfFault(fault);
  if (fate === "vain" && injection === undefined && program !== undefined) return missed("no-program", program);
  if (fate !== "inapplicable") return missed(fate);
  if (realProgramOf(design)?.unsupportedFaults?.includes(fault.kind) === true) return missed("unsupported");
  if (fault.kind === "operator" && !actions.some(({ name }) => name === fault.action)) {
    return missed("no-action", fault.action);
  }
  const hasRole =
    on.role === "node" ||
    on.role === "shared-disk" ||
    on.role === "client" ||
    on.role === "another-machine" ||
    roles.some(({ role }) => role === on.role);
  return hasRole ? missed("no-target") : missed("no-role", on.role);
}
