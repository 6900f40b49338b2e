/**
 * A model, a check or an adapter may be wrong too. So before a store is blamed, one client repeats the steps of the
 * finding's key, one after the other and without any fault. If even those contradict the workload, the run says that.
 */
import { SECOND, type Duration } from "../../host/time.ts";
import { isReadOnly, keysOf } from "../../topologies/operations/operation.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { guardOf } from "../design-guard.ts";
import { withDefaultSettings } from "../plans/drawn-settings.ts";
import type { Plan } from "../plans/plan.ts";
import { convergenceBound } from "../recovery-time.ts";
import type { Finding } from "../scenario.ts";
import { describeCall, describeData, toCall } from "./calls.ts";
import { stepsInOrder } from "./fit-plan.ts";
import { blame } from "./mistakes.ts";

/** An adapter's mistake shows at once, whereas a contradiction after more steps is probably the server's bug. */
const ADAPTER_STEPS = 6;
const SHOWN_CALLS = 6;
const OTHERWISE = "If the store is what is wrong, give the workload 'trusted: true'";
const LIMIT = 600 * SECOND;
/** How long the nodes of a cluster without faults get to replicate a change, unless they promise to converge later. */
const PAUSE = 3 * SECOND;

interface Judged {
  readonly findings: readonly Finding[];
  readonly operations: readonly RecordedOperation[];
}

/** A finding, and the calls on its key up to the one that shows it. */
interface Disagreement {
  readonly finding: Finding;
  readonly calls: readonly RecordedOperation[];
}

/** Returns the first finding of the workload, or that of each rule, because any one rule may be wrong. */
function listContradictions({ findings, operations }: Judged): [Finding, RecordedOperation][] {
  const all = findings.filter(({ kind }) => kind === "workload-violated" || kind === "workload-loss");
  return all.flatMap((finding) => {
    const operation = operations[finding.operation ?? -1];
    const isFirst = all.find(({ rule }) => rule?.name === finding.rule?.name) === finding;
    return isFirst && operation !== undefined ? [[finding, operation]] : [];
  });
}

/** Returns why the design cannot be tested; undefined if the findings of its run stand. */
export async function tryWithoutFaults(
  topology: Topology,
  plan: Plan,
  run: Judged,
  carryOut: (design: Topology, faultFree: Plan) => Promise<Judged>,
): Promise<string | undefined> {
  const faultFree = planFaultFreeRepetition(topology, plan, run);
  if (faultFree === undefined) return undefined;
  const prompt = findDisagreement(await carryOut(topology, faultFree));
  if (prompt === undefined) return undefined;
  if (topology.place(faultFree.cluster).nodes.length <= 1) return describeDisagreement(topology, prompt, "one client");
  // The lag between nodes may explain the contradiction, which would be the store's. That also holds if only one node has
  // answered, because an application or a proxy passes on what it has read from a replica.
  const pause = Math.max(PAUSE, convergenceBound(topology) ?? 0);
  const patient = findDisagreement(await carryOut(withPauses(topology, pause), withTimeFor(faultFree, pause)));
  return (
    patient && describeDisagreement(topology, patient, `one client that waits ${pause / SECOND} s after each change`)
  );
}

/** Makes the clients of a design pause after each change, also between the calls of a workload's `run` and `finish`. */
function withPauses(topology: Topology, pause: Duration): Topology {
  return {
    ...topology,
    connect(host, config, timeout) {
      const client = topology.connect(host, config, timeout);
      return {
        async execute(operation, target, sync) {
          const answer = await client.execute(operation, target, sync);
          if (!isReadOnly(operation)) await host.clock.sleep(pause);
          return answer;
        },
      };
    },
  };
}

function withTimeFor(faultFree: Plan, pause: Duration): Plan {
  const limit = Math.ceil(pause / PAUSE) * LIMIT;
  return { ...faultFree, healing: { after: limit / 2, core: 0 }, limit };
}

/** Returns undefined if a run has no finding that code of the user other than the store may have caused. */
function planFaultFreeRepetition(design: Topology, plan: Plan, run: Judged): Plan | undefined {
  const { workload } = design;
  if (workload === undefined || workload.trusted) return undefined;
  if (workload.suspect === undefined && realProgramOf(design) === undefined) return undefined;
  const keys = listContradictions(run).map(([, { key }]) => key);
  if (keys.length === 0) return undefined;
  const steps = stepsInOrder(plan.clients)
    .filter((step) => keys.includes(keysOf(step.operation)[0]))
    .slice(0, workload.suspect === undefined ? ADAPTER_STEPS : undefined)
    .map((step) => ({ wait: 0, operation: step.operation }));
  const { resentRequests: _resentRequests, ...rest } = withDefaultSettings(plan, plan.drawnSettings ?? []);
  const clients = [{ name: "calm-client", workload: "custom", steps } as const];
  return { ...rest, clients, faults: [], priorities: false, healing: { after: LIMIT / 2, core: 0 }, limit: LIMIT };
}

/** Returns undefined unless calls that came one after the other contradict the workload. */
function findDisagreement(faultFree: Judged): Disagreement | undefined {
  return listContradictions(faultFree)
    .map(([finding, culprit]) => ({
      finding,
      calls: faultFree.operations.filter(({ key, index }) => key === culprit.key && index <= culprit.index),
    }))
    .find(({ calls }) =>
      calls.every(({ outcome, start }, at) => outcome !== "info" && start > (calls[at - 1]?.end ?? -1)),
    );
}

function describeDisagreement(topology: Topology, { finding, calls: own }: Disagreement, client: string): string {
  const calls = own.map((operation) => {
    const call = toCall(operation);
    const result = call.outcome === "ok" ? `→ ${describeData(call.value)}` : "failed";
    return `${describeCall(call)} ${result}`;
  });
  const shown = (calls.length > SHOWN_CALLS ? ["…", ...calls.slice(-SHOWN_CALLS)] : calls).join("; ");
  const { expected, text, anomaly } = finding.message.params;
  const verdict =
    expected === undefined ? `it reports ${text ?? anomaly}` : `it expects ${expected} from the last call`;
  const problem = `the workload already disagrees with ${client}, without any fault: ${shown}; ${verdict}`;
  return `${problem}. ${describeRemedy(topology)}`;
}

function describeRemedy(topology: Topology): string {
  const { suspect } = topology.workload ?? {};
  const { hasClientProgram = false, readsLines = false } = realProgramOf(topology) ?? {};
  const code = hasClientProgram ? "the client program" : readsLines ? "the program" : "the adapter's methods";
  if (suspect === undefined) return `Check ${code}. ${OTHERWISE}`;
  const place = guardOf(topology)?.locate(blame("the judge of the workload", suspect));
  const judge = place === undefined ? "the workload" : `the workload at ${place}`;
  const adapter = realProgramOf(topology) === undefined ? "" : `, and ${code}`;
  return `Check ${judge}${adapter}. ${OTHERWISE}`;
}
