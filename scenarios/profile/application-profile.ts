/** Observes which nodes are applications, and how many requests each kind of change sends to the database. */

import { isAwaited, REQUEST_SENT } from "../../runs/faults/trigger.ts";
import { keysText } from "../../topologies/operations/operation.ts";
import { toClientOperation } from "../../runs/plans/operation-table.ts";
import type { RunPlanOptions } from "../../runs/run.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { NodeState, Topology } from "../../topologies/definition/topology.ts";
import {
  ChangeSource,
  hasOwnPath,
  listChangeKinds,
  type ChangeKind,
  type ProfiledChange,
} from "../checklist/change-kinds.ts";
import { SECOND, type ClientPlan, type Duration } from "../kit.ts";
import type { NodeRoles } from "./node-roles.ts";
import { profileJobs, type RunChanges, type ProfiledJob } from "./worker-profile.ts";

export interface ApplicationProfile extends NodeRoles {
  readonly changes: readonly ProfiledChange[];
  /** Default none. */
  readonly jobs?: readonly ProfiledJob[];
  /** The longest time that an operation took. The first also opens a connection. */
  readonly longestOperation: Duration;
}

/** No scenario uses such keys; `survey-plan.ts` says why. */
const KEY_PREFIX = "survey";
/** The workloads take turns, so that each request belongs to the only operation in progress. */
const TURN: Duration = 2 * SECOND;

/** Returns undefined, mostly without a run, if the design has neither an application nor a client program. */
export async function profileApplication(design: Topology, run: RunChanges): Promise<ApplicationProfile | undefined> {
  const { mayHaveApplications = false, hasClientProgram = false } = realProgramOf(design) ?? {};
  if (!mayHaveApplications && !hasClientProgram) return undefined;
  const kinds = listChangeKinds(design);
  const { clients, measured } = planChanges(design, kinds);
  const watch = new RequestWatch();
  let states: ReadonlyMap<string, NodeState> = new Map();
  const { operations } = await run(
    { clients, limit: 300 * SECOND },
    { onStep: (inspect) => (states = inspect()), onStepTaken: watch.noteStep },
  );
  const roles = [...states.values()].map(({ role }) => role);
  const applications = [...states].flatMap(([node, { role }]) => (role === "application" ? node : []));
  if (applications.length === 0 && !hasClientProgram) return undefined;
  const changes = kinds
    .map((kind, place) => ({ ...kind, requests: watch.count(measured[place] as string) }))
    .filter(({ requests }) => requests > 0);
  const paths = applications.length === 0 ? [] : changes.filter((change) => hasOwnPath(change, changes));
  const jobs = paths.length === 0 ? [] : await profileJobs(design, paths, run);
  const times = operations.flatMap(({ outcome, invoked, completed }) => (outcome === "ok" ? completed - invoked : []));
  return {
    applications,
    replicas: Math.max(1, roles.filter((role) => role !== "application" && role !== "database").length),
    changes,
    ...(jobs.length > 0 && { jobs }),
    longestOperation: Math.max(0, ...times),
  };
}

/** @returns also the keys of the change of each kind whose requests count */
function planChanges(design: Topology, kinds: readonly ChangeKind[]): { clients: ClientPlan[]; measured: string[] } {
  let serial = 0;
  const rounds = kinds.map((kind, place) => {
    const source = new ChangeSource(design, kind, () => ++serial);
    const [key, spareKey] = [`${KEY_PREFIX}${2 * place}`, `${KEY_PREFIX}${2 * place + 1}`];
    return { workload: source.workload, before: source.prepare(key, spareKey), change: source.createChange(key) };
  });
  const clients = [...new Set(rounds.map(({ workload }) => workload))].map((workload, turn): ClientPlan => {
    const own = rounds.flatMap((round) => (round.workload === workload ? [...round.before, round.change] : []));
    const steps = own.map((operation) => ({ at: turn * TURN, wait: 0, operation }));
    return { name: `survey-${turn + 1}`, workload, steps };
  });
  return { clients, measured: rounds.map(({ change }) => keysText(toClientOperation(change))) };
}

/** Counts the requests of the latest stretch of operations on each key. A step of a workload may make several calls. */
class RequestWatch {
  private readonly counts = new Map<string, number>();
  private key = "";
  private isOpen = false;

  readonly noteStep: NonNullable<RunPlanOptions["onStepTaken"]> = (step) => {
    if (this.isOpen && isAwaited(step, REQUEST_SENT)) this.counts.set(this.key, this.count(this.key) + 1);
    if (!("event" in step)) return;
    if (step.event === "client-answered" || step.event === "client-refused") this.isOpen = false;
    if (step.event !== "client-invoked") return;
    const key = String(step.with?.["key"]);
    if (key !== this.key) this.counts.delete(key);
    this.key = key;
    this.isOpen = true;
  };

  count(key: string): number {
    return this.counts.get(key) ?? 0;
  }
}
