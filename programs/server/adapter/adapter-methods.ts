/** Finds out which operations an adapter carries out, and checks that it has the methods for them. */
import { fieldsOf } from "../../../host/message-name.ts";
import { definitionOfOperation } from "../../../runs/plans/operation-table.ts";
import type { WorkloadKind } from "../../../runs/plans/plan.ts";
import { WORKLOADS } from "../../../runs/plans/workload-table.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import type { Workload } from "../../../topologies/definition/workload.ts";
import {
  ADAPTED_OPERATIONS,
  builtInMethods,
  methodsOfWorkload,
  type MethodDefinition,
  type MethodTable,
} from "./adapted-operations.ts";
import type { ServerClient, StartOptions } from "./adapter.ts";
import { resolveClientProgram } from "./client/client-options.ts";
import { takesInput } from "./input/input-options.ts";

export interface BoundMethod extends MethodDefinition {
  /** Calls the user's method, with the adapter as its `this`. */
  readonly call: (operation: object, client: ServerClient) => unknown;
}

export type BoundMethods = ReadonlyMap<string, BoundMethod>;

/**
 * The options of version 1.2.0. Never add one: a user's workload may already have an operation of that name. Such an
 * operation keeps the name, and its adapter lacks the option.
 */
const RESERVED_NAMES: readonly string[] = [
  "args",
  "clients",
  "cores",
  "disk",
  "env",
  "faultModel",
  "fileSystem",
  "files",
  "joins",
  "leads",
  "mount",
  "mountPoint",
  "nodes",
  "oldBuild",
  "port",
  "programs",
  "promises",
  "rollback",
  "route",
  "setup",
  "shortValues",
  "summary",
  "upgradeFrom",
  "workload",
] satisfies (keyof StartOptions | "workload")[];

function workloadOf(adapter: object): Workload | undefined {
  return fieldsOf(adapter)["workload"] as Workload | undefined;
}

/**
 * Names the methods that an adapter may have.
 *
 * @throws TypeError if its workload is none, or has an operation with a reserved name
 */
export function listMethodNames(adapter: object): readonly string[] {
  const workload = workloadOf(adapter);
  if (workload === undefined) return ADAPTED_OPERATIONS;
  if (typeof fieldsOf(workload)["judge"] !== "function")
    throw new TypeError(`serverDesign: 'workload' must be made by a function of "faultline/workloads"`);
  const names = workload.operations.map(({ name }) => name);
  const taken = names.find((name) => RESERVED_NAMES.includes(name));
  if (taken !== undefined)
    throw new TypeError(
      `serverDesign: the workload's operation '${taken}' has the name of an option; rename the operation`,
    );
  return names;
}

/**
 * Returns an adapter without the methods that would be taken for options.
 *
 * @param optionNames the names of all options
 */
export function selectOptions(adapter: StartOptions, optionNames: readonly string[]): StartOptions {
  const taken = workloadOf(adapter)?.operations.filter(({ name }) => optionNames.includes(name)) ?? [];
  if (taken.length === 0) return adapter;
  const options = { ...adapter };
  for (const { name } of taken) Reflect.deleteProperty(options, name);
  return options;
}

function bindMethods(adapter: object, methods: MethodTable): BoundMethods {
  const bind =
    (name: string): BoundMethod["call"] =>
    (operation, client) =>
      Reflect.apply(Reflect.get(adapter, name) as () => unknown, adapter, [operation, client]) as unknown;
  return new Map([...methods].map(([name, method]) => [name, { ...method, call: bind(name) }]));
}

export interface FoundMethods {
  readonly methods: BoundMethods;
  readonly work: Pick<Design, "operations" | "workload">;
  /** Whether the node's own program reads the operations as lines of JSON. */
  readonly readsLines: boolean;
}

/**
 * @param options the result of {@link selectOptions}
 * @throws TypeError if a method is missing, or if the adapter has one although a program reads the operations
 */
export function findMethods(adapter: object, options: StartOptions): FoundMethods {
  // An operation may be named like a method of every object, such as "valueOf".
  const hasMethod = (name: string): boolean => ![undefined, Reflect.get({}, name)].includes(Reflect.get(adapter, name));
  const method = listMethodNames(adapter).find(hasMethod);
  const client = resolveClientProgram(options);
  if (method !== undefined && client !== undefined)
    throw new TypeError(
      `serverDesign: the client program carries out all operations, so remove the method '${method}'`,
    );
  const lacking = method === undefined ? undefined : options.operations?.find((name) => !hasMethod(name));
  if (lacking !== undefined && workloadOf(adapter) === undefined)
    throw new TypeError(`serverDesign: 'operations' names '${lacking}', for which the adapter has no method`);
  const readsLines = takesInput(options) && method === undefined;
  const reader = readsLines ? options : client;
  const workload = workloadOf(adapter);
  if (workload !== undefined) {
    if ((reader ?? options).operations !== undefined)
      throw new TypeError(
        `serverDesign: the 'workload' names the operations, so remove 'operations'${client === undefined ? "" : " from 'clientProgram'"}`,
      );
    const missing = workload.operations.find(({ name }) => reader === undefined && !hasMethod(name));
    if (missing !== undefined)
      throw new TypeError(
        `serverDesign needs a method '${missing.name}' for its workload (docs/scenarios.md#queues-locks-and-your-own-operations)`,
      );
    return { methods: bindMethods(adapter, methodsOfWorkload(workload)), work: { workload }, readsLines };
  }
  const listed: readonly string[] | undefined = reader ? (reader.operations ?? ["read", "write"]) : options.operations;
  const has = (name: string): boolean => listed?.includes(name) ?? hasMethod(name);
  const operations = ADAPTED_OPERATIONS.filter(has);
  if (operations.length === 0)
    throw new TypeError("serverDesign needs 'read' and 'write', other operations, or a 'workload' (docs/servers.md)");
  const needed = operations.flatMap((op) => WORKLOADS[definitionOfOperation(op).workload as WorkloadKind].needs);
  const missing = needed.find((op) => !has(op));
  const place =
    listed === undefined ? "" : ` among the 'operations'${client === undefined ? "" : " of 'clientProgram'"}`;
  if (missing !== undefined) throw new TypeError(`serverDesign needs '${missing}'${place} (docs/servers.md)`);
  return { methods: bindMethods(adapter, builtInMethods(operations)), work: { operations }, readsLines };
}
