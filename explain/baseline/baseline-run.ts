import type { Message } from "../../host/text/message.ts";
import type { FaultFate } from "../../runs/faults/fault-report.ts";
import { conclusionOf } from "../../runs/results/gaps.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Verdict } from "../../runs/judge/verdict.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { FieldHistory } from "../facts/field-history.ts";
import { AS_TRACED } from "../wording/record-message.ts";
import { actsOf, type Act } from "./acts.ts";
import type { Violation } from "./compare-runs.ts";

/** Something that went wrong in a run. */
export interface Trouble extends Violation {
  /** The kind of a finding, a harm to data, or "failed" for a run that could not be judged. */
  readonly name: string;
  readonly message: Message;
  /** The last kernel event at its time. */
  readonly step?: number;
  /** The client's operation that shows it. */
  readonly operation?: { readonly process: number; readonly invoked: number } | undefined;
}

/** What a comparison needs of a run. Builds of different commits exchange it, so add to it, but change nothing. */
export interface BaselineRun {
  readonly verdict: Verdict;
  readonly troubles: readonly Trouble[];
  /** What became of each planned fault. */
  readonly fates: readonly FaultFate[];
  readonly fingerprint: string;
  readonly acts: readonly Act[];
}

/** Runs a plan, and records what its machines do and how their states change. */
export async function recordRun(topology: Topology, plan: Plan, options: RunPlanOptions): Promise<BaselineRun> {
  const [trace, history] = [new RetainedTrace(), new FieldHistory()];
  const times: number[] = [];
  const report = await runPlanOn(topology, plan, {
    ...options,
    trace,
    unmeasured: true,
    onStep: (inspect, now, ran, event) => {
      times[event] = now;
      history.sample(event, now, ran, inspect());
    },
  });
  const nodes = topology.place(plan.cluster).nodes.map(({ name }) => name);
  return {
    verdict: conclusionOf(report).verdict,
    troubles: troublesOf(report, nodes).map((each) => ({
      ...each,
      step: times.findLastIndex((at) => at <= each.time),
    })),
    fates: plan.faults.map((fault) => report.faults.find(({ planned }) => planned === fault)?.fate ?? "not-due"),
    fingerprint: report.fingerprint,
    acts: actsOf(trace.records, history.changes, (step) => trace.causesOf(step)[0]),
  };
}

function troublesOf(
  { verdict, findings, data, failure, operations, time }: RunReport,
  nodes: readonly string[],
): Trouble[] {
  if (failure !== undefined) {
    // Use the time of the failure, not that of the run's end, because a run goes on after a client has crashed.
    const { place, message: text } = failure;
    return [
      { name: "failed", time: place.time, hosts: [place.host, ...nodes], message: { id: AS_TRACED, params: { text } } },
    ];
  }
  const troubleOf = (name: string, finding: Finding): Trouble => {
    const operation = operations[finding.operation ?? -1];
    // A finding about more than one read, such as a broken invariant or a stall, may depend on every node.
    const isRead = operation?.op === "read" && operation.outcome === "ok" && finding.related === undefined;
    const hosts = isRead && operation.node !== undefined ? [operation.node] : nodes;
    // An anomaly is dated by its beginning, but is complete only with its last operation.
    const involved = [operation, ...(finding.related ?? []).map((at) => operations[at])];
    const ends = [...involved.map((each) => each?.completed), finding.message.params["to"]];
    const last = Math.max(finding.time, ...ends.filter((end): end is number => typeof end === "number" && end <= time));
    // Only a planned client has the same process and the same operations in another run. A load's requests do not.
    const isPlanned = operation?.by === "client" && operation.request === undefined;
    return {
      name,
      time: last,
      hosts: [finding.host, ...hosts],
      message: finding.message,
      operation: isPlanned ? { process: operation.process, invoked: operation.invoked } : undefined,
    };
  };
  return [
    ...(verdict === "violated" ? findings.map((finding) => troubleOf(finding.kind, finding)) : []),
    ...data.harms.map(({ harm, evidence }) => troubleOf(harm, evidence.finding)),
  ];
}
