import type { Host } from "../../../host/host.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { ClientPlan, Plan, PlannedOperation, WorkloadKind } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../../runs/run.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { holding } from "../../../topologies/definition/roles.ts";
import { serveClients } from "../../../topologies/serving/serve.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { type NodeState, type Topology } from "../../../topologies/definition/topology.ts";

const NODE = "primary";

/** The state that a script can use. The registers are a map in memory, empty in every incarnation. */
export interface ScriptedNode {
  readonly host: Host;
  /** The start of the node, on its own clock. */
  readonly started: number;
  readonly registers: Map<string, string>;
}

export type Script = (operation: ClientOperation, node: ScriptedNode) => ClientReply | Promise<ClientReply>;

export const answered = (value: (ClientReply & { readonly ok: true })["value"] = null): ClientReply => ({
  ok: true,
  value,
  position: null,
});

/** Reads and writes registers correctly. */
export const registers: Script = (operation, node) => {
  if (operation.op === "read") return answered(node.registers.get(operation.key) ?? null);
  if (operation.op === "write") node.registers.set(operation.key, operation.value);
  return answered();
};

/** A design with one node and a disk of its own. A script decides how it answers. */
export function scripted(script: Script, rest: Partial<Topology> = {}): Topology {
  return {
    id: "scripted",
    summary: "a node that answers as a test says",
    promises: [
      { property: "reads-answered" },
      { property: "values-written" },
      { property: "linearizable" },
      { property: "progress", within: 2 * SECOND },
    ],
    faultModel: tolerates("pause"),
    roles: [{ role: "primary", holders: (nodes) => holding(nodes, "primary"), whenVacant: "nobody" }],
    invariants: [],
    actions: [],
    place: () => ({ nodes: [{ name: NODE, mounts: ["local"] }], sharedDisk: undefined }),
    cores: () => [[NODE]],
    startNode(host) {
      const node: ScriptedNode = { host, started: host.clock.monotonic(), registers: new Map() };
      const state: NodeState = { ready: true, role: "primary", fields: {} };
      return {
        run: () => serveClients(host, async (operation) => script(operation, node)),
        inspect: () => ({ ...state, fields: { registers: node.registers.size } }),
      };
    },
    connect(host, _config, timeout) {
      const caller = new NodeCaller(host, timeout);
      return { execute: (operation) => caller.execute(NODE, operation) };
    },
    ...rest,
  };
}

/** A client that carries out these operations one after the other. */
export function clientDoing(
  name: string,
  operations: readonly PlannedOperation[],
  { wait = 10 * MILLISECOND, workload = "register" }: { readonly wait?: number; readonly workload?: WorkloadKind } = {},
): ClientPlan {
  return { name, workload, steps: operations.map((operation) => ({ wait, operation })) };
}

export const write = (key: string, value: string): PlannedOperation => ({ op: "write", key, value, bytes: 0 });
export const read = (key: string): PlannedOperation => ({ op: "read", key });

/** A plan with these clients. All other fields are empty unless given. */
export function planOf(clients: readonly ClientPlan[], rest: Partial<Plan> = {}): Plan {
  return {
    schema: 2,
    scenario: "made-up",
    topology: "scripted",
    seed: 1,
    cluster: { replicas: 0, engine: {} },
    disks: { local: "ssd", shared: "network" },
    network: "rack",
    mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
    clients,
    faults: [],
    limit: 300 * SECOND,
    ...rest,
  };
}

export function runOn(topology: Topology, plan: Plan, options: Partial<RunPlanOptions> = {}): Promise<RunReport> {
  return runPlanOn(topology, plan, { drain: new NodeDrain(), ...options });
}
