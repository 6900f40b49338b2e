import { availableParallelism } from "node:os";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { Host } from "../../host/host.ts";
import type { NetworkedNodeHost } from "../../host/nodejs/node-host.ts";
import { runLoadClient } from "../../runs/load/load-client.ts";
import { attemptTime, expectedOperations, fullLoad, LOAD_CLIENTS, type Load } from "../../runs/load/load.ts";
import { OperationLog, type LoadRequest, type RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { ProcessCluster } from "../../tooling/process-cluster/process-cluster.ts";
import type { ClusterClient } from "../../topologies/clients/client-interface.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import { machineTime, overlap, cpuTime, type Span } from "./machine-time.ts";
import { ECHO_PORT, USAGE_PORT, type NodeUsage } from "./node-usage.ts";
import { PauseWatch } from "./pauses.ts";

/** The host that measures round trips. */
export const OBSERVER = "observer";

/** Long enough that the measurement of round trips does not count as load. */
const PING_PAUSE: Duration = 20 * MILLISECOND;
const PRIMARY = { role: "primary", choice: 0 } as const;
const QUICK: Duration = 100 * MILLISECOND;
const LONGEST_PAUSE: Duration = 5 * SECOND;

/** About the size of a request with a value of 256 bytes. */
const PING = new Uint8Array(300);

/**
 * The conditions measured on this machine during a load, as input for the simulator. Times count from the start of the
 * load.
 */
export interface Conditions {
  readonly nodes: readonly Pick<NodeUsage, "role" | "syncs" | "pauses">[];
  /** When the process of all clients stood still. */
  readonly clientPauses: readonly Span[];
  /** Round trips between processes, without the time in which one of them stood still. */
  readonly roundTrips: readonly Duration[];
  /**
   * The CPU time per write in the busiest process. As the machine nears saturation, it also includes time spent
   * waiting for a processor.
   */
  readonly writeCost: Duration;
}

/** How a real cluster has answered a load. */
export interface RealRun extends Conditions {
  /** The latency of each write; Infinity if its client gave up. */
  readonly writes: readonly Duration[];
}

/** The resources that the processes used in an interval. In `processorTimes`, the clients' process comes first. */
interface Usage {
  readonly cpuTimes: readonly Duration[];
  readonly clientPauses: readonly Span[];
  readonly nodes: readonly NodeUsage[];
}

/** Lets the clients of simulated runs work on a real cluster. */
export class RealLoad {
  private readonly cluster: ProcessCluster;
  private readonly observer: Host;
  private readonly clients: readonly { readonly host: NetworkedNodeHost; readonly client: ClusterClient }[];
  private readonly pauses = new PauseWatch();
  private before = cpuTime();
  /** The CPU time that each process uses in a second without writes. */
  private idle: readonly number[] = [];

  constructor(cluster: ProcessCluster, design: Topology, config: ClusterConfig, load: Load) {
    this.cluster = cluster;
    this.observer = cluster.client(OBSERVER);
    this.clients = LOAD_CLIENTS.map((name) => {
      const host = cluster.client(name);
      return { host, client: design.connect(host, config, attemptTime(fullLoad(load))) };
    });
  }

  /** Measures what the processes use without writes. Later runs do not count it as the cost of their writes. */
  async rest(): Promise<void> {
    await this.settle();
    await this.usage();
    await this.pingDuring(() => this.observer.clock.sleep(SECOND));
    this.idle = (await this.usage()).cpuTimes;
  }

  async run(load: Load): Promise<RealRun> {
    await this.settle();
    const log = new OperationLog(machineTime);
    const recorder = { log, changeBegan: () => undefined };
    const surroundings = { ...recorder, ready: () => true, now: machineTime, recorded: new Set<string>(), process: 0 };
    await this.usage();
    const begin = machineTime();
    const pings = await this.pingDuring(() =>
      Promise.all(this.clients.map(({ host, client }) => runLoadClient(host, [client], fullLoad(load), surroundings))),
    );
    const seconds = (machineTime() - begin) / SECOND;
    const { cpuTimes, clientPauses, nodes } = await this.usage();
    const costs = cpuTimes.map((used, place) => (used - (this.idle[place] ?? 0) * seconds) / expectedOperations(load));
    const fromBegin = (spans: readonly Span[]): Span[] => spans.map(([from, to]) => [from - begin, to - begin]);
    return {
      writes: latenciesOf(log.operations),
      nodes: nodes.map(({ role, syncs, pauses }) => ({ role, syncs: fromBegin(syncs), pauses: fromBegin(pauses) })),
      clientPauses: fromBegin(clientPauses),
      roundTrips: pings.map(({ span, node }) => {
        const pauses = nodes[node]?.pauses ?? [];
        return span[1] - span[0] - Math.max(overlap(span, pauses), overlap(span, clientPauses));
      }),
      writeCost: Math.round(withOthers(costs, sumOf(cpuTimes) / (seconds * SECOND))),
    };
  }

  /** Waits until the cluster has worked off the requests that clients of an earlier load abandoned. */
  private async settle(): Promise<void> {
    const [first] = this.clients;
    const { clock } = this.observer;
    const until = clock.monotonic() + LONGEST_PAUSE;
    for (let quick = 0; quick < 3 && clock.monotonic() < until;) {
      const begin = clock.monotonic();
      await first?.client.execute({ op: "write", key: "settled", value: "" }, PRIMARY).catch(() => undefined);
      quick = clock.monotonic() - begin < QUICK ? quick + 1 : 0;
    }
  }

  /** Measures round trips to all nodes in turn until `work` is done. */
  private async pingDuring(
    work: () => Promise<unknown>,
  ): Promise<readonly { readonly span: Span; readonly node: number }[]> {
    const { observer, cluster } = this;
    const pings: { readonly span: Span; readonly node: number }[] = [];
    let over = false;
    const ended = work().finally(() => (over = true));
    while (!over) {
      const node = pings.length % cluster.nodes.length;
      const begin = machineTime();
      const host = cluster.nodes[node] as string;
      await observer.net.request({ host, port: ECHO_PORT }, PING, { deadline: 10 * SECOND });
      pings.push({ span: [begin, machineTime()], node });
      await observer.clock.sleep(PING_PAUSE);
    }
    await ended;
    return pings;
  }

  /** Returns what all processes have used since the last call. */
  private async usage(): Promise<Usage> {
    const { observer, cluster } = this;
    const now = cpuTime();
    const own = now - this.before;
    this.before = now;
    const clientPauses = this.pauses.take();
    const nodes = await Promise.all(
      cluster.nodes.map(async (host) => {
        const answer = await observer.net.request({ host, port: USAGE_PORT }, PING, { deadline: 10 * SECOND });
        return JSON.parse(Buffer.from(answer).toString()) as NodeUsage;
      }),
    );
    return { cpuTimes: [own, ...nodes.map((node) => node.cpuTime)], clientPauses, nodes };
  }
}

/** @param busy the average number of processors in use */
function withOthers(costs: readonly Duration[], busy: number): Duration {
  const processors = availableParallelism();
  const own = Math.max(...costs);
  // If all processors are busy, the total cost divided by the number of processors limits the throughput.
  const share = sumOf(costs) / processors;
  return own + Math.min(1, busy / processors) * Math.max(0, share - own);
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, each) => sum + each, 0);

/**
 * Returns the latencies of the measured requests. They count from when a request was really sent, because Node's timers
 * are late by up to two milliseconds.
 */
export function latenciesOf(operations: readonly RecordedOperation[]): Duration[] {
  const requests = new Map<LoadRequest, { readonly sent: number; readonly answered: number }>();
  for (const { request, invoked, outcome, completed } of operations) {
    if (request?.measured !== true) continue;
    const { sent } = requests.get(request) ?? { sent: invoked };
    requests.set(request, { sent, answered: outcome === "ok" ? completed : Infinity });
  }
  return [...requests.values()].map(({ sent, answered }) => answered - sent);
}
