import { consistencyNamed, type ConsistencyModel } from "../../../checkers/transactions/consistency-model.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";

export type IsolationPromise = Extract<ModePromise, { readonly property: "isolation" }>;

/** Returns the model by which a level is checked. A design may use any name that `faultline check` knows. */
export function resolveLevel({ level }: IsolationPromise): ConsistencyModel {
  return consistencyNamed("level", level);
}

/** Whether an operation is judged by a promise of isolation. The promise "linearizable" then leaves it out. */
export function isJudgedByLevel({ workload }: RecordedOperation, { promises }: Topology): boolean {
  return workload === "list-append" && promises.some(({ property }) => property === "isolation");
}
