/**
 * A model, a check or an adapter may be wrong too. So before a store is blamed, one client repeats the steps of the
 * finding's key, one after the other and without any fault. If even those contradict the workload, the run says that.
 */
import { SECOND } from "../../host/time.ts";
import { keysOf } from "../../topologies/operation.ts";
import type { Topology } from "../../topologies/topology.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { guardOf } from "../design-guard.ts";
import type { Plan } from "../plans/plan.ts";
import type { Finding } from "../scenario.ts";
import { describeCall, describeData, toCall } from "./calls.ts";
import { stepsInOrder } from "./fit-plan.ts";
import { blame } from "./mistakes.ts";

/** An adapter's mistake shows at once, whereas a contradiction after more steps is probably the server's bug. */
const ADAPTER_STEPS = 6;
const SHOWN_CALLS = 6;
const OTHERWISE = "If the store is what is wrong, give the workload 'trusted: true'";
const LIMIT = 600 * SECOND;

interface Judged {
  readonly findings: readonly Finding[];
  readonly operations: readonly RecordedOperation[];
}

function findContradiction({ findings, operations }: Judged): [Finding, RecordedOperation] | [] {
  const finding = findings.find(({ kind }) => kind === "workload-violated" || kind === "workload-loss");
  const operation = operations[finding?.operation ?? -1];
  return finding === undefined || operation === undefined ? [] : [finding, operation];
}

/** Returns undefined if a run has no finding that code of the user other than the store may have caused. */
export function planCalmTrial({ workload, wasiProgram }: Topology, plan: Plan, run: Judged): Plan | undefined {
  if (workload === undefined || workload.trusted) return undefined;
  if (workload.suspect === undefined && wasiProgram === undefined) return undefined;
  const [, operation] = findContradiction(run);
  if (operation === undefined) return undefined;
  const steps = stepsInOrder(plan.clients)
    .filter((step) => keysOf(step.operation)[0] === operation.key)
    .slice(0, workload.suspect === undefined ? ADAPTER_STEPS : undefined)
    .map((step) => ({ wait: 0, operation: step.operation }));
  const { resentRequests: _resentRequests, ...rest } = plan;
  const clients = [{ name: "calm-client", workload: "custom", steps } as const];
  return { ...rest, clients, faults: [], priorities: false, healing: { after: LIMIT / 2, core: 0 }, limit: LIMIT };
}

/** Returns why the design cannot be tested; undefined if the trial has shown nothing of that kind. */
export function describeCalmTrial(topology: Topology, trial: Judged): string | undefined {
  const [finding, culprit] = findContradiction(trial);
  if (finding === undefined || culprit === undefined) return undefined;
  const own = trial.operations.filter(({ key, index }) => key === culprit.key && index <= culprit.index);
  // Between nodes, the lag of their replication may explain the contradiction.
  if (own.some(({ outcome, node }) => outcome === "info" || (outcome === "ok" && node !== culprit.node)))
    return undefined;
  const calls = own.map((operation) => {
    const call = toCall(operation);
    const result = call.outcome === "ok" ? `→ ${describeData(call.value)}` : "failed";
    return `${describeCall(call)} ${result}`;
  });
  const shown = (calls.length > SHOWN_CALLS ? ["…", ...calls.slice(-SHOWN_CALLS)] : calls).join("; ");
  const { expected, text, anomaly } = finding.message.params;
  const verdict =
    expected === undefined ? `it reports ${text ?? anomaly}` : `it expects ${expected} from the last call`;
  const problem = `the workload already disagrees with one client, without any fault: ${shown}; ${verdict}`;
  return `${problem}. ${describeRemedy(topology)}`;
}

function describeRemedy(topology: Topology): string {
  const { suspect } = topology.workload ?? {};
  if (suspect === undefined) return `Check the adapter's methods. ${OTHERWISE}`;
  const place = guardOf(topology)?.locate(blame("the judge of the workload", suspect));
  const judge = place === undefined ? "the workload" : `the workload at ${place}`;
  const adapter = topology.wasiProgram === undefined ? "" : ", and the adapter";
  return `Check ${judge}${adapter}. ${OTHERWISE}`;
}
