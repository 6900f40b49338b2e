import { runQuickly } from "../../../hunt/plan-runner.ts";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND } from "../../../host/time.ts";
import type { KeyHistory, Workload, WorkloadCall } from "../../../library/workloads/index.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { fitToWorkload } from "../../../runs/workloads/fit-plan.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import type { Design, OperationHandler } from "../../../topologies/definition/design.ts";
import type { DataValue } from "../../../topologies/operations/operation.ts";

export async function runSeed(given: Design, scenario: string, seed: number, changes: Partial<Plan> = {}) {
  const design = checkedTopology("store", given);
  const plan = { ...drawPlan(fitToWorkload(scenarios.get(scenario)!, design), design.id, seed), ...changes };
  return { design, plan, report: await runQuickly(design, plan) };
}

/** A call that begins at a time in milliseconds, and takes one millisecond unless it says otherwise. */
export type Written = [at: number, op: string, given: object, value?: unknown, more?: Partial<WorkloadCall>];

export const UNKNOWN = { outcome: "info", completed: Infinity, end: Infinity } as const;
export const FAILED = { outcome: "fail" } as const;
export const FINAL = { final: true } as const;

/** Judges a history that is written by hand. */
export function judgeCalls(workload: Workload, written: Written[], more: Partial<KeyHistory> = {}, steps = 1e6) {
  const history = written.map(([at, op, given, value = null, rest], index) => {
    const times = { invoked: at * MILLISECOND, completed: (at + 1) * MILLISECOND, start: 2 * at, end: 2 * at + 1 };
    return {
      index,
      process: index,
      key: "k",
      op,
      arguments: given,
      value,
      outcome: "ok",
      final: false,
      ...times,
      ...rest,
    };
  }) as WorkloadCall[];
  const finalReads = history.filter(({ final }) => final);
  return workload.judge({ key: "k", history, finalReads, isFinished: finalReads.length > 0, drift: 0, ...more }, steps);
}

export function anomaliesOf(...given: Parameters<typeof judgeCalls>): string[] {
  return judgeCalls(...given).violations.map(({ anomaly }) => anomaly);
}

/** Returns a design whose nodes pass one operation to another handler, which `create` makes at each start. */
export function intercept(
  design: Design,
  op: string,
  create: (handle: OperationHandler, host: Host) => OperationHandler,
): Design {
  return {
    ...design,
    async serve(host, ...rest) {
      const handle = await design.serve!(host, ...rest);
      const other = create(handle, host);
      return (operation, terms) => (operation.op === op ? other : handle)(operation, terms);
    },
  };
}

/** Returns a design that answers some calls of an operation without carrying them out. `count` begins at 1 with each start. */
export function ignoring(
  design: Design,
  op: string,
  isIgnored: (count: number, host: Host) => boolean,
  answer: (count: number) => DataValue = () => null,
): Design {
  return intercept(design, op, (handle, host) => {
    let count = 0;
    return async (...given) => (isIgnored(++count, host) ? { ok: true, value: answer(count) } : handle(...given));
  });
}
