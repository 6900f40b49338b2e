/**
 * Gives a design with `txn` real transactions in every built-in scenario. One step on one list can show a loss, but no
 * flaw of isolation or atomicity. So each such step gets further ones on a few lists that all clients share.
 */
import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { REQUEST_TIMEOUT } from "../../topologies/clients/cluster-client.ts";
import { isReadOnly, keysOf, type TransactionStep } from "../../topologies/operations/operation.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { ClientPlan, ClientStep, PlannedOperation } from "../plans/plan.ts";
import { supportedWorkloads } from "../plans/supported-operations.ts";
import type { Scenario } from "../scenario.ts";
import { stepsInOrder } from "./fit-plan.ts";
import { withPauses } from "./pauses.ts";
import { RotatingLists } from "./rotating-lists.ts";

type Declared = Pick<Topology, "operations" | "workload"> & Partial<Pick<Topology, "promises">>;

/** No scenario has a key that begins like this. */
const SHARED_PREFIX = "shared";
/** A design that has registers beside its transactions gets transactions instead in one random run in this many. */
const REPLACED_ONE_IN = 3;

export function promisesIsolation({ promises = [] }: Declared): boolean {
  return promises.some(({ property }) => property === "isolation");
}

/** A design that declares no operations has all, but is taken for a store of registers unless it promises a level. */
export function hasTransactions(design: Declared): boolean {
  return design.operations?.includes("txn") ?? promisesIsolation(design);
}

/** Returns the same scenario unless it is built in, and the design has transactions. */
export function fitToTransactions(scenario: Scenario, design: Topology): Scenario {
  if (scenario.drawsTransactions !== true || !hasTransactions(design)) return scenario;
  const hasRegisters = supportedWorkloads(design).includes("register");
  const mayReplace = scenario.drawsSettings === true && promisesIsolation(design);
  return {
    ...scenario,
    drawsTransactions: false,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      const draws = random("transactions");
      const replaces = !hasRegisters || (mayReplace && draws.chance(1, REPLACED_ONE_IN));
      const clients = addSharedSteps(replaces ? replaceRegisters(plan.clients) : plan.clients, draws);
      // A model gets a transaction as one request.
      return { ...plan, clients: realProgramOf(design) === undefined ? clients : addPauses(clients, draws) };
    },
  };
}

/** Turns each change of a register into an append to the list of the same name, and each read into a read of that list. */
function replaceRegisters(clients: readonly ClientPlan[]): ClientPlan[] {
  let element = clients
    .flatMap(({ steps }) => steps.flatMap(({ operation }) => (operation.op === "txn" ? operation.steps : [])))
    .reduce((highest, [, , appended = 0]) => Math.max(highest, appended), 0);
  const replace = (operation: PlannedOperation): PlannedOperation => {
    const key = operation.op === "scan" ? operation.from : (keysOf(operation)[0] as string);
    return { op: "txn", steps: [isReadOnly(operation) ? ["r", key] : ["append", key, ++element]] };
  };
  return clients.map((client) => {
    if (client.workload !== "register") return client;
    const steps = client.steps.map((step) => ({ ...step, operation: replace(step.operation) }));
    return { ...client, workload: "list-append", steps };
  });
}

/** A transaction keeps its own step, at which faults may aim, and one that only reads still only reads. */
export function addSharedSteps(clients: readonly ClientPlan[], random: RandomStream): ClientPlan[] {
  const keys = random.pick([2, 4, 8]);
  const lists = new RotatingLists(SHARED_PREFIX, keys, random.pick([4, 8, 32]));
  // A scenario may use one object for several steps, which now get different operations.
  const own = clients.map((client) => ({ ...client, steps: client.steps.map((step) => ({ ...step })) }));
  const longer = new Map<ClientStep, ClientStep>();
  for (const step of stepsInOrder(own)) {
    const { operation } = step;
    if (operation.op !== "txn" || operation.steps.length !== 1) continue;
    const steps = Array.from({ length: random.between(1, 3) }, (): TransactionStep => {
      const slot = random.below(keys);
      return isReadOnly(operation) || random.chance(1, 2) ? lists.read(slot) : lists.append(slot);
    });
    steps.splice(random.between(0, steps.length), 0, ...operation.steps);
    longer.set(step, { ...step, operation: { op: "txn", steps } });
  }
  return own.map((client) => ({ ...client, steps: client.steps.map((step) => longer.get(step) ?? step) }));
}

function addPauses(clients: readonly ClientPlan[], random: RandomStream): ClientPlan[] {
  const oneIn = random.pick([2, 4, 8]);
  const longest = random.pick([1, 4, 16]) * MILLISECOND;
  return clients.map((client) => {
    const steps = client.steps.map((step, place) => {
      if (step.operation.op !== "txn") return step;
      // The pauses must not make a client give up, or fall behind the faults.
      const time = Math.min(client.patience ?? REQUEST_TIMEOUT, measureGap(step, client.steps[place + 1]));
      const limit = time / (2 * (step.operation.steps.length + 1));
      return withPauses(random, step, { oneIn, longest: Math.min(longest, limit) });
    });
    return { ...client, steps };
  });
}

/** Returns the time that a scenario has left for a step; Infinity if it has not timed its steps. */
function measureGap({ at, wait, untilFault }: ClientStep, next: ClientStep | undefined): Duration {
  if (untilFault === true) return wait;
  return at !== undefined && next?.at !== undefined && next.at > at ? next.at - at : Infinity;
}
