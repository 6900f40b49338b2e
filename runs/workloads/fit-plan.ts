/**
 * Lets a user's workload run in every scenario that lists the steps of its clients. The scenario still decides who acts when,
 * and whether a step should change or observe. The workload supplies the operations.
 */
import type { RandomStream } from "../../host/random.ts";
import { isReadOnly, keysOf, keysText } from "../../topologies/operations/operation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { ArgumentSources, Workload, WorkloadOperation } from "../../topologies/definition/workload.ts";
import { toClientOperation } from "../plans/operation-table.ts";
import { paddedValue, type ClientPlan, type ClientStep, type PlannedOperation } from "../plans/plan.ts";
import type { Scenario } from "../scenario.ts";
import { callWorkload, describeMistake, WorkloadError } from "./mistakes.ts";
import { PlanError } from "../plans/plan-error.ts";

/**
 * Scenarios write most keys once, because an overwrite hides a loss. A queue or a lock shows more after a long sequence of
 * operations, so most plans share this many objects among all their keys.
 */
const OBJECTS = [1, 2, 4, Infinity];
/** Each plan scales the weight of each operation by one of these, because what shows one bug may hide another. */
const EMPHASES = [1, 3, 3, 9];
/** A payload of this size crosses a sector. Larger ones would make a model slow that stores all its objects at once. */
const MAX_PAYLOAD = 700;
/** A smaller payload gets no padding. */
const MIN_PAYLOAD = 32;

/** Returns a scenario whose clients carry out the design's workload; the same scenario if the design has none. */
export function fitToWorkload(scenario: Scenario, design: Topology): Scenario {
  if (design.workload === undefined) return scenario;
  return {
    ...scenario,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      return { ...plan, clients: fitClients(plan.clients, design, random("workload")) };
    },
  };
}

/** Replaces the built-in operations of the clients, if the design has a workload. */
export function fitClients(
  clients: readonly ClientPlan[],
  design: Topology,
  random: RandomStream,
): readonly ClientPlan[] {
  const { workload } = design;
  if (workload === undefined || clients.every((client) => client.workload === "custom")) return clients;
  // A scenario may use one object for several steps, which now get different operations.
  const own = clients.map((client) => ({ ...client, steps: client.steps.map((step) => ({ ...step })) }));
  const steps = stepsInOrder(own.filter((client) => client.workload !== "custom"));
  try {
    const fitted = callWorkload("drawing the workload's arguments", () => fitSteps(steps, workload, random));
    return own.map((client) =>
      client.workload !== "custom"
        ? { ...client, workload: "custom", steps: client.steps.flatMap((step) => fitted.get(step) ?? []) }
        : client,
    );
  } catch (error) {
    throw error instanceof WorkloadError ? new PlanError(describeMistake(design, error)) : error;
  }
}

/** Returns the steps of several clients in about the order in which they will run. */
export function stepsInOrder(clients: readonly ClientPlan[]): ClientStep[] {
  const timed = clients.flatMap(({ steps }) => {
    let time = 0;
    return steps.map((step) => {
      // Each operation takes some time, so clients without pauses take turns.
      time = Math.max(time, step.at ?? 0) + step.wait + 1;
      return { step, time };
    });
  });
  return timed.sort((a, b) => a.time - b.time).map(({ step }) => step);
}

function fitSteps(steps: readonly ClientStep[], workload: Workload, random: RandomStream): Map<ClientStep, ClientStep> {
  const chooseKey = createKeyChooser(steps, random.pick(OBJECTS), random.pick(workload.changesPerKey));
  const planned = workload.operations
    .filter(({ weight }) => weight > 0)
    .map((operation) => ({ ...operation, weight: operation.weight * random.pick(EMPHASES) }));
  const changes = planned.filter(({ readOnly }) => !readOnly);
  // Without a read, as in a queue, the answers to changes are all that shows the data.
  const reads = changes.length < planned.length ? planned.filter(({ readOnly }) => readOnly) : changes;
  return new Map(
    steps.map((step, place) => {
      const { operation: replaced, target, ...timing } = step;
      const operation = pickByWeight(random, isReadOnly(replaced) ? reads : changes);
      const [first = keysText(toClientOperation(replaced))] = keysOf(replaced);
      const key = chooseKey(first, !operation.readOnly);
      const bytes = "bytes" in replaced ? Math.min(replaced.bytes ?? 0, MAX_PAYLOAD) : 0;
      const drawn = drawOperation(operation, key, sourcesOf(random, `v${place + 1}`, bytes));
      const keepsTarget = operation.readOnly || target?.via !== undefined;
      return [step, { ...timing, operation: drawn, ...(keepsTarget && target && { target }) }];
    }),
  );
}

/** Returns a function that must be called in the order of the steps, and maps a scenario's key to that of an object. */
function createKeyChooser(
  steps: readonly ClientStep[],
  objects: number,
  changesPerKey: number,
): (key: string, isChange: boolean) => string {
  const changed = [...new Set(steps.flatMap(({ operation }) => (isReadOnly(operation) ? [] : keysOf(operation))))];
  const objectOf = new Map(changed.map((key, place) => [key, changed[place % objects] as string]));
  const counts = new Map<string, number>();
  return (key, isChange) => {
    // A key that is only read keeps its name, because a fault may wait for it.
    const object = objectOf.get(key) ?? key;
    const count = (counts.get(object) ?? 0) + Number(isChange);
    counts.set(object, count);
    const generation = Math.ceil(count / changesPerKey);
    return generation > 1 ? `${object}-${generation}` : object;
  };
}

function pickByWeight(random: RandomStream, operations: readonly WorkloadOperation[]): WorkloadOperation {
  let left = random.below(operations.reduce((sum, { weight }) => sum + weight, 0));
  return operations.find(({ weight }) => (left -= weight) < 0) as WorkloadOperation;
}

export function sourcesOf(random: RandomStream, unique: string, bytes = 0): ArgumentSources {
  return { random, unique, payload: bytes < MIN_PAYLOAD ? unique : paddedValue({ value: unique, bytes }) };
}

export function drawOperation(
  { name, readOnly, draw, run }: WorkloadOperation,
  key: string,
  sources: ArgumentSources,
): Extract<PlannedOperation, { readonly op: "custom" }> {
  const operation = { op: "custom", name, key, arguments: draw(sources) } as const;
  return { ...operation, ...(readOnly && { readOnly }), ...(run && { seed: sources.random.below(1_000_000) }) };
}
