/** The short form in which users write a design, and the defaults that make a topology of it. */

import { withOrigin } from "../../host/error-origin.ts";
import type { Host, Recorder } from "../../host/host.ts";
import { fieldsOf } from "../../host/message-name.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { TraceValue } from "../../host/trace.ts";
import { misuseError } from "../blocks/misuse.ts";
import { completeReply } from "./check-reply.ts";
import type { ClusterClient, ReadTarget } from "../clients/client-interface.ts";
import { NodeCaller } from "../clients/cluster-client.ts";
import { trace, type BlockEvent, type ReportStatement } from "./events.ts";
import { COMMON_FAULTS, tolerates } from "./fault-model.ts";
import type { CommonFields } from "./fields.ts";
import { addGroups, type MachineGroup, type MachineGroups } from "./groups.ts";
import { LeaderlessClient } from "../clients/leaderless-client.ts";
import { isReadOnly, type ClientOperation, type DataValue } from "../operations/operation.ts";
import { previewValue } from "../operations/preview-value.ts";
import { listUngrouped } from "./placement.ts";
import type { ModePromise } from "./promises.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";
import { realProgramOf } from "./real-program.ts";
import { nodeNames, onLocalDisks } from "../replication/local-disks.ts";
import { holding } from "./roles.ts";
import { RoutedClient } from "../clients/routed-client.ts";
import { serveClients } from "../serving/serve.ts";
import type { ClusterConfig, Role, RoleRule, Topology, TopologyNode } from "./topology.ts";
import { createOperationWatch } from "../operations/watch-operation.ts";
import type { WorkloadOf } from "./workload.ts";

/** Answers one operation of a client. `value` and `position` are null by default. A thrown error crashes the node. */
export type OperationHandler<Operation = ClientOperation> = (
  operation: Operation,
  terms: RequestTerms,
) => Promise<ClientReply | { readonly ok: true; readonly value?: DataValue; readonly position?: number }>;

/**
 * Changes the role or other fields of a node's state, which faults, invariants, stories and pictures read. Pictures
 * know `epoch`, and `commit` as the number of committed entries in the log. So do the ready-made invariants.
 */
export type ReportState = (changes: { readonly role?: Role; readonly [field: string]: TraceValue }) => void;

/** A design as users write it: any fields of a {@link Topology}, and either `serve` or `startNode`. */
export interface Design<Operation = ClientOperation> extends Partial<Omit<Topology, "promises">> {
  /** Operations of its own from "faultline/workloads". Its handler gets them as `{ op, key, ...arguments }`. */
  readonly workload?: WorkloadOf<Operation>;

  /**
   * What the design promises. A promise without settings may be given by its name. Default: "values-written",
   * "linearizable", "durable", and "progress" within 30 s. With a workload, "workload" replaces the first three. A list
   * adds to the defaults, unless it has one of the first three, "loss-bounded" or "workload".
   */
  readonly promises?: readonly (ModePromise | ModePromise["property"])[];

  /**
   * Starts the node on `host`, again after each crash, and returns how it answers clients. From then on, the node is
   * ready. Until it reports a role, it is a "replica". Without `failover` or `leaderless`, the first is the "primary".
   */
  serve?(host: Host, config: ClusterConfig, report: ReportState): Promise<OperationHandler<NoInfer<Operation>>>;

  /**
   * Further machines by the name of their group, each group with its own program and fault model. `serve`, `place` and
   * the limits of the design's `faultModel` apply only to the nodes. Default none.
   */
  readonly groups?: MachineGroups;

  /**
   * Returns the node to which a client sends an operation. By default, that is the first node, except for reads that
   * the scenario aims at a replica. Use `connect` instead for a client that retries or follows redirects.
   */
  route?(operation: NoInfer<Operation>, nodes: readonly string[], target: ReadTarget): string;
}

/** Returns its argument. It lets an editor check a design and complete its fields, also in JavaScript. */
export function defineDesign<Operation = ClientOperation>(design: Design<Operation>): Design {
  return design as object;
}

/** Returns what a design promises if it does not say. */
export function defaultPromises({ workload }: Pick<Topology, "workload">): ModePromise[] {
  const ofData = workload === undefined ? (["values-written", "linearizable", "durable"] as const) : [];
  return [...ofData.map((property) => ({ property })), { property: "progress", within: 30 * SECOND }];
}

/** A list with one of these says by itself what the design does for its data. */
const IN_PLACE_OF_DEFAULTS: ReadonlySet<unknown> = new Set<ModePromise["property"]>([
  "values-written",
  "linearizable",
  "durable",
  "loss-bounded",
  "workload",
]);

/** A design that makes one of these promises expects some reads to be stale. */
const OF_STALE_READS: ReadonlySet<unknown> = new Set<ModePromise["property"]>([
  "converges",
  "session-reads",
  "fresh-as-asked",
  "staleness-bounded",
  "version-current",
  "acknowledged-readable",
]);

/** Returns the promises of a design. Adding one promise must not switch off the checks of the data by accident. */
export function withDefaultPromises(
  { promises, operations }: Pick<Design, "promises" | "operations">,
  defaults: readonly ModePromise[],
): NonNullable<Design["promises"]> {
  if (promises === undefined) return defaults;
  // The promises of a program have not been validated yet.
  const isList: boolean = Array.isArray(promises);
  if (!isList || promises.length === 0) return promises;
  const named = promises.map((each) => (typeof each === "string" ? each : fieldsOf(each)["property"]));
  if (named.some((property) => IN_PLACE_OF_DEFAULTS.has(property))) return promises;
  const omitted = [
    ...named,
    ...(named.some((property) => OF_STALE_READS.has(property)) ? ["linearizable"] : []),
    // These two would have nothing to judge, and every hunt would list them as not tested.
    ...(named.includes("isolation") && operations?.every((op) => op === "txn") === true
      ? ["values-written", "linearizable"]
      : []),
  ];
  return [...promises, ...defaults.filter(({ property }) => !omitted.includes(property))];
}

/** Returns the nodes that accept changes. Scenarios and designs may call this role either "primary" or "leader". */
const inCharge: RoleRule["holders"] = (nodes) => [...holding(nodes, "primary"), ...holding(nodes, "leader")].sort();

/** A replica has no role until it is ready. A fault for a replica must not hit the primary only because of a slow start. */
const replicas: RoleRule["holders"] = (nodes) => {
  const ready = holding(nodes, "replica");
  if (ready.length > 0 || inCharge(nodes).length === 0) return ready;
  return [...nodes].flatMap(([host, state]) => (state.role === "none" && !state.ready ? host : [])).sort();
};

export const ROLES: readonly RoleRule[] = [
  { role: "primary", holders: inCharge, whenVacant: "nobody" },
  { role: "leader", holders: inCharge, whenVacant: "nobody" },
  { role: "replica", holders: replicas, whenVacant: "primary" },
  { role: "disk", holders: (nodes) => holding(nodes, "disk"), whenVacant: "primary" },
];

const running: RoleRule["holders"] = (nodes) => [...nodes.keys()].sort();

/**
 * In a leaderless design, a fault that targets a role can hit any running node. The list of replicas starts at the
 * second node, so that faults for the primary and for the first replica hit different machines.
 */
export const LEADERLESS_ROLES: readonly RoleRule[] = ROLES.map(({ role }) => ({
  role,
  holders: role === "replica" ? (nodes) => [...running(nodes).slice(1), ...running(nodes).slice(0, 1)] : running,
  whenVacant: "nobody",
}));

/** Only a node that reports its own state can have this role. */
const COORDINATOR: RoleRule = {
  role: "coordinator",
  holders: (nodes) => holding(nodes, "coordinator"),
  whenVacant: "nobody",
};

/**
 * Gives every missing field of a design its default. The design itself is not changed.
 *
 * @throws TypeError if the design has neither `serve` nor `startNode`
 */
export function completeTopology(design: Design): Topology {
  if (design.serve === undefined && design.startNode === undefined) {
    throw new TypeError("a design needs the method 'serve' or 'startNode'");
  }
  const nodesOf = (config: ClusterConfig): string[] => listUngrouped(topology.place(config));
  const roles = design.leaderless === true ? LEADERLESS_ROLES : ROLES;
  const defaults: Omit<Topology, "promises"> = {
    id: "design",
    summary: "",
    faultModel: tolerates(...COMMON_FAULTS),
    roles: design.startNode === undefined ? roles : [...roles, COORDINATOR],
    invariants: [],
    actions: [],
    failover: false,
    ...(design.workload && { operations: [] }),
    place: (config) => onLocalDisks(nodeNames(config)),
    cores(config) {
      const { nodes, sharedDisk } = topology.place(config);
      return [[...nodes.map(({ name }) => name), ...(sharedDisk === undefined ? [] : [sharedDisk])]];
    },
    startNode: (host, config) => servingNode(design, host, config, nodesOf(config)),
    connect: (host, config, timeout) =>
      createClient(design, host, realProgramOf(design)?.clientNodes ?? nodesOf(config), timeout),
  };
  const missing = Object.entries(defaults).filter(([field]) => design[field as keyof Design] === undefined);
  const promises = withDefaultPromises(design, defaultPromises(design)).map((each) =>
    typeof each === "string" ? { property: each } : each,
  );
  if (design.workload !== undefined && !promises.some(({ property }) => property === "workload"))
    promises.unshift({ property: "workload" });
  // Make the design the prototype of the topology. The design may be an instance of a class, and spreading it does not
  // copy the methods of the class.
  const withFields = (fields: object): Topology =>
    Object.setPrototypeOf({ ...design, ...Object.fromEntries(missing), promises, ...fields }, design) as Topology;
  const { groups } = design;
  // The topology no longer declares the groups, or completing it once more would add them again.
  const topology = withFields(groups ? { ...addGroups(withFields({}), groups, groupMember), groups: undefined } : {});
  return topology;
}

function servingNode(design: Design, host: Host, config: ClusterConfig, nodes: readonly string[]): TopologyNode {
  const hasFixedPrimary = design.failover !== true && design.leaderless !== true;
  const role = hasFixedPrimary && host.name === nodes[0] ? "primary" : "replica";
  const refuseRole = (next: Role): string =>
    `a leaderless design cannot report the role '${next}'; use 'failover' instead of 'leaderless'`;
  return reportingNode(host, role, design.leaderless === true ? refuseRole : undefined, async (report, becomeReady) => {
    const answer = await design.serve?.(host, config, report);
    if (typeof answer !== "function") {
      const problem = `'serve' must return the function that answers clients, not ${previewValue(answer)}`;
      throw withOrigin(new TypeError(problem), Reflect.get(design, "serve"));
    }
    becomeReady();
    const watch = createOperationWatch(host);
    await serveClients(host, async (operation, terms) => {
      try {
        return completeReply(operation, await answer(watch(operation), terms), answer);
      } catch (thrown) {
        // Only an Error has a stack that names the user's line.
        if (thrown instanceof Error) throw thrown;
        const problem = `the answer to '${operation.op}' threw ${previewValue(thrown)}; return a refusal, or throw an Error`;
        throw withOrigin(new TypeError(problem), answer);
      }
    });
  });
}

function groupMember(group: MachineGroup, host: Host, config: ClusterConfig): TopologyNode {
  const refuseRole = (next: Role): string =>
    `a machine of a group cannot report the role '${next}', because clients never ask it; report another field`;
  return reportingNode(host, "replica", refuseRole, async (report, becomeReady) => {
    await group.start(host, config, report);
    becomeReady();
    await host.stop.whenRequested;
  });
}

/**
 * Returns a node whose state is what its program reports.
 *
 * @param refuseRole is given if the node must stay a replica, and says why it cannot have another role
 */
function reportingNode(
  host: Host,
  firstRole: Role,
  refuseRole: ((role: Role) => string) | undefined,
  program: (report: ReportState, becomeReady: () => void) => Promise<void>,
): TopologyNode {
  let role = firstRole;
  let fields: CommonFields = {};
  let ready = false;
  const report: ReportState = (state) => {
    if (typeof (state as unknown) === "string") throw misuseError("report({ role })", "an object", state);
    const { role: next = role, ...changes } = state;
    if (!ROLES.some((rule) => rule.role === next))
      throw new TypeError(`cannot report the role '${next}'; use primary, leader or replica`);
    if (refuseRole !== undefined && next !== "replica") throw new TypeError(refuseRole(next));
    if (host.recorder !== undefined) recordChanges(host.recorder, { role, ...fields }, { role: next, ...changes });
    const { epoch = fields.epoch } = changes;
    const isNew = next !== role || epoch !== fields.epoch;
    if (isNew && (next === "primary" || next === "leader")) trace(host, { kind: "epoch-began", epoch });
    [role, fields] = [next, { ...fields, ...changes }];
    host.witness?.<ReportStatement>({ kind: "block-report", role, fields, changes });
  };
  return {
    isTimeless: true,
    inspect: () => ({ ready, role: ready ? role : "none", fields }),
    run() {
      host.witness?.<ReportStatement>({ kind: "block-report", role, fields, changes: {} });
      return program(report, () => {
        ready = true;
        trace(host, { kind: "node-ready" });
      });
    },
  };
}

/** Records the reported fields that have changed. Many designs report the same state again with every message. */
function recordChanges(recorder: Recorder, before: Readonly<Record<string, TraceValue>>, reported: object): void {
  const changed = Object.entries(reported).filter(([name, value]) => before[name] !== value);
  if (changed.length > 0) recorder.trace({ kind: "state-reported" } satisfies BlockEvent, Object.fromEntries(changed));
}

function createClient(design: Design, host: Host, nodes: readonly string[], timeout?: Duration): ClusterClient {
  if (design.route === undefined) {
    // A real cluster counts as leaderless if clients may ask any node, although it may have a leader to aim at.
    const followsAims = realProgramOf(design) !== undefined;
    if (design.leaderless === true) return new LeaderlessClient(host, nodes, timeout, followsAims);
    if (design.failover === true) return new RoutedClient(host, nodes, timeout);
  }
  const caller = new NodeCaller(host, timeout);
  return {
    execute: (operation, target) =>
      caller.execute(design.route?.(operation, nodes, target) ?? usualNode(operation, nodes, target), operation),
  };
}

function usualNode(operation: ClientOperation, nodes: readonly string[], { role, choice, node }: ReadTarget): string {
  const asksReplica = isReadOnly(operation) && role === "replica" && nodes.length > 1;
  if (asksReplica && node !== undefined) return node;
  return nodes[asksReplica ? 1 + (choice % (nodes.length - 1)) : 0] as string;
}
