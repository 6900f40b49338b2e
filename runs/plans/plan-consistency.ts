/** Checks a plan that has the right shape for what no schema can find, such as fields that contradict each other. */

import { resolveOptions, type EngineOptions } from "../../engine/base/options.ts";
import { InvalidOptionError } from "../../engine/index.ts";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { OPERATION_LIMITS } from "../../topologies/operations/operation-fields.ts";
import { loadProblem } from "../load/load-schema.ts";
import { impossibleObjectTail } from "../services/object-store.ts";
import { impossibleTail } from "./hardware.ts";
import { definitionOfOperation, isDecodable, PLANNED_NAMES } from "./operation-table.ts";
import { clientsByMachine, type ClientPlan, type ClientWorkload, type Plan, type PlannedOperation } from "./plan.ts";

export function* inconsistencies({ cluster, clients, disks, limit, load, objectStore }: Plan): Generator<Translatable> {
  yield* engineProblems(cluster.engine);
  for (const place of ["local", "shared"] as const) {
    const tail = impossibleTail(disks[place]);
    if (tail !== undefined) yield msg`disks.${place}.${tail}: is less than the median`;
  }
  const objectTail = impossibleObjectTail(objectStore);
  if (objectTail !== undefined) yield msg`objectStore.${objectTail}: is less than the median`;
  const names = new Set(clients.map((each) => each.name));
  if (names.size < clients.length) yield msg`clients: two have the same name`;
  for (const [machine, sharing] of clientsByMachine({ clients })) {
    // Clients on one machine share a connection, and a connection has only one timeout.
    const timeouts = new Set(sharing.map(([, each]) => each.patience));
    if (timeouts.size > 1) yield msg`clients: those on machine '${machine}' differ in their patience`;
  }
  if (clients.length === 0 && load === undefined) yield msg`clients: there is none, and no load`;
  if (clients.length > 0 && load !== undefined) {
    yield msg`clients: a plan with a load lists no clients; put the load into a plan of its own`;
  }
  const overload = load === undefined ? undefined : loadProblem(load, limit);
  if (overload !== undefined) yield overload;
  const idle = clients.find(
    ({ steps }) => steps.reduce((sum, { wait, at = 0 }) => Math.max(sum, at) + wait, 0) >= limit,
  );
  // Such a client cannot finish in time, and the design would be blamed for it.
  if (idle !== undefined) yield msg`clients: the waits of '${idle.name}' alone exceed the limit`;
  const problem = problemOf(clients);
  if (problem !== undefined) yield problem;
}

function* engineProblems(engine: Partial<EngineOptions>): Generator<Translatable> {
  const known = Object.keys(resolveOptions());
  const unknown = Object.keys(engine).filter((option) => !known.includes(option));
  for (const option of unknown) yield msg`cluster.engine: there is no option '${option}'`;
  if (unknown.length > 0) return;
  try {
    resolveOptions(engine);
  } catch (error) {
    if (!(error instanceof InvalidOptionError)) throw error;
    yield msg`cluster.engine: ${error.message}`;
  }
}

/**
 * Finds operations that do not fit: one of another workload, one that every node would refuse, an element that is
 * appended twice. They would look like faults of the design, or of Faultline.
 *
 * @returns the place and what is wrong there; undefined when nothing is
 */
function problemOf(clients: readonly ClientPlan[]): Translatable | undefined {
  const appended = new Set<string>();
  for (const [index, { workload, steps }] of clients.entries()) {
    for (const [place, { operation }] of steps.entries()) {
      const problem =
        (definitionOfOperation(operation.op).workload === workload ? undefined : strange(workload)) ??
        (isDecodable(operation) ? undefined : TOO_LARGE) ??
        appendedTwice(operation, appended);
      if (problem !== undefined) return msg`clients[${index}].steps[${place}].operation: ${problem}`;
    }
  }
  return undefined;
}

const { key: KEY, value: TEXT, scan: SCAN, keys: KEYS } = OPERATION_LIMITS;
const TOO_LARGE = msg`no node takes it: ${msg`a key has up to ${KEY} characters, a text up to ${TEXT}, and no half ones`}; ${msg`a scan has from 1 to ${SCAN} registers, others up to ${KEYS} keys or steps; amounts begin with 1`}`;

function strange(workload: ClientWorkload): Translatable {
  const names = PLANNED_NAMES.filter((op) => definitionOfOperation(op).workload === workload);
  return msg`a client of workload '${workload}' does ${names.join(", ")}`;
}

/** Finds a second append of an element: nobody could tell which of the two a read saw. */
function appendedTwice(operation: PlannedOperation, before: Set<string>): Translatable | undefined {
  if (operation.op !== "txn") return undefined;
  for (const [step, key, element] of operation.steps) {
    if (step !== "append") continue;
    const identity = `${element} ${key}`;
    if (before.has(identity)) return msg`${element} is appended to '${key}' a second time; each element goes in once`;
    before.add(identity);
  }
  return undefined;
}
