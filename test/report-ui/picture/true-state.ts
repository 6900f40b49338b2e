/** Runs a plan, and notes after its steps what the simulator and the nodes themselves say. Nothing here reads the recording. */
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { StateRecorder } from "../../../explain/facts/state-recorder.ts";
import { SampleRecorder } from "../../../explain/facts/sample-recorder.ts";
import type { PicturedRun } from "../../../explain/picture/run-index.ts";
import { NewsReader, type RunNews } from "../../../explain/picture/run-news.ts";
import { clientsOf, disksOf, lanesOf } from "../../../runs/plans/machine-names.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { buildWorld, type World } from "../../../runs/world.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import type { Fabric } from "../../../sim/network/fabric.ts";
import { hostOf } from "../../../topologies/raft/group/members.ts";
import type { RaftNodeState } from "../../../topologies/raft/node.ts";
import type { RecentEntries } from "../../../topologies/replication/recent-entries.ts";
import type { ReplicatedLog } from "../../../topologies/replication/replicated-log.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";
import type { WalStreamNodeState } from "../../../topologies/wal-stream/node.ts";

/** The recording is handed over in parts of about this many records, as in the playground. */
const PART = 37;

export interface TrueMember {
  readonly role: string;
  readonly term: unknown;
  readonly vote: string | undefined;
  readonly isVoter: boolean;
  readonly commit: unknown;
  readonly synced: number;
  readonly last: number;
  /** The terms of the entries at the end of its log, by index, and their bytes if it still has them in memory. */
  readonly entries: ReadonlyMap<number, { readonly term: number | undefined; readonly bytes: Uint8Array | undefined }>;
  readonly tables: readonly number[];
}

export interface TrueNode {
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  readonly role: string | undefined;
  /** By group; undefined stands for the only one. */
  readonly members: ReadonlyMap<number | undefined, TrueMember>;
}

export interface TrueState {
  readonly moment: number;
  readonly time: number;
  /** Whether the step left records. The moment of one that did not is just before the next record. */
  readonly isTraced: boolean;
  readonly nodes: ReadonlyMap<string, TrueNode>;
  /** "from to" for each link between servers on which the network would drop a packet. */
  readonly cuts: ReadonlySet<string>;
  /** "key=value" for each write that has been acknowledged. */
  readonly acknowledged: ReadonlySet<string>;
  /** Differs whenever any of the above but the moment and the time does. */
  readonly summary: string;
}

export interface WatchedRun {
  readonly run: PicturedRun;
  readonly parts: readonly RunNews[];
  readonly states: readonly TrueState[];
  readonly operations: readonly RecordedOperation[];
}

/** @param until counted from when the cluster is ready */
export async function watch(plan: Plan, until: number): Promise<WatchedRun> {
  const topology = topologyOf(plan);
  const disks = disksOf(topology, plan);
  const nodes = lanesOf(topology, plan).filter((name) => !disks.includes(name));
  const machines = { nodes, disks, clients: clientsOf(plan) };
  const trace = new SampleRecorder([...nodes, ...disks, ...machines.clients]);
  const { records, stateSamples } = trace;
  const recorder = new StateRecorder(records, nodes);
  const run = { records, stateSamples, machines, states: recorder.states };
  const reader = new NewsReader(run);
  const world = buildWorld(topology, plan, { trace });
  const { kernel } = world.simulation;
  const states: TrueState[] = [];
  const parts: RunNews[] = [];
  let seen = 0;
  const step = (): boolean => {
    world.cluster.stepped(kernel.current);
    recorder.sample(() => world.cluster.sample());
    trace.sample(() => world.cluster.sample(), kernel.now, kernel.event);
    const isTraced = records.length > seen;
    if (Math.floor(records.length / PART) > parts.length) parts.push(reader.next());
    seen = records.length;
    if (!isTraced && states.at(-1)?.isTraced === false) states.pop();
    const moment = isTraced ? seen - 1 : seen - 0.001;
    if (world.faultsFrom() !== undefined) states.push({ moment, isTraced, ...stateOf(world, [...nodes, ...disks]) });
    return isTraced && kernel.now > (world.faultsFrom() ?? Infinity) + until;
  };
  const { failure } = await world.simulation.run({ drain: new NodeDrain(), deadline: plan.limit, until: step });
  if (failure !== undefined) throw new Error(failure.message);
  parts.push(reader.next());
  // A worker copies each part on its own, so that nothing is shared between two of them.
  return { run, parts: parts.map((part) => structuredClone(part)), states, operations: world.operations };
}

function stateOf(
  { simulation, cluster, operations }: World,
  servers: string[],
): Omit<TrueState, "moment" | "isTraced"> {
  const { rules } = (simulation.network as unknown as { fabric: Fabric }).fabric;
  const drops = (from: string, to: string): boolean =>
    from !== to && rules.decide({ from, to, kind: "data", size: 100 }).fate === "drop";
  const inspected = cluster.inspect();
  const nodes = [...cluster.machines].map(([host, { running, paused }]): [string, TrueNode] => {
    const state = inspected.get(host);
    return [host, { isRunning: running, isPaused: paused, role: state?.role, members: membersOf(state) }];
  });
  const writes = operations.filter(({ op, outcome }) => op === "write" && outcome === "ok");
  const cuts = servers.flatMap((from) => servers.filter((to) => drops(from, to)).map((to) => `${from} ${to}`));
  const summaries = nodes.map(([, { members, ...node }]) => [node, [...members]]);
  return {
    summary: JSON.stringify([summaries, cuts, writes.length]),
    time: simulation.kernel.now,
    nodes: new Map(nodes),
    cuts: new Set(cuts),
    acknowledged: new Set(writes.map(({ key, input }) => `${key}=${input as string}`)),
  };
}

function membersOf(node: NodeState | undefined): TrueNode["members"] {
  const { groups = new Map([[undefined, node]]) } = (node ?? {}) as Partial<ShardedNodeState>;
  const members = new Map<number | undefined, TrueMember>();
  for (const [group, state] of groups) {
    const {
      core,
      storage,
      roles,
      role = "none",
      fields = {},
    } = (state ?? {}) as Partial<RaftNodeState & WalStreamNodeState>;
    const { log, store } = storage ?? roles?.data.copy ?? {};
    if (log === undefined || store === undefined) continue;
    members.set(group, {
      role: core?.role ?? role,
      term: core?.term ?? fields.epoch,
      vote: core?.vote === undefined ? undefined : hostOf(core.vote),
      isVoter: core?.configuration.configuration.voters.includes(core.id) ?? false,
      commit: core?.commit ?? fields.published ?? fields.applied,
      synced: log.synced,
      last: log.last.lsn,
      entries: entriesOf(log),
      tables: store.database.version.levels.flat().map(({ number }) => number),
    });
  }
  return members;
}

function entriesOf(log: ReplicatedLog): TrueMember["entries"] {
  const entries = new Map<number, { term: number | undefined; bytes: Uint8Array | undefined }>();
  // Asking the log itself could read the disk, which would change the run.
  const { recent } = log as unknown as { recent: RecentEntries };
  for (let index = log.first; index <= log.last.lsn; index++) {
    const [entry] = index >= (recent.first ?? Infinity) ? recent.take(index, index, Infinity) : [];
    entries.set(index, { term: log.epochAt(index), bytes: entry?.payload });
  }
  return entries;
}
