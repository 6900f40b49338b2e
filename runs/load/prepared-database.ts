import type { Drain } from "../../host/drain.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, MINUTE, SECOND, type Duration } from "../../host/time.ts";
import { SimulatedNetwork } from "../../sim/network/network.ts";
import { Simulation } from "../../sim/simulation.ts";
import { ObservedTrace } from "../../sim/trace.ts";
import { OperationError } from "../../topologies/clients/client-interface.ts";
import type { ClientOperation } from "../../topologies/operations/operation.ts";
import { membersOf, memberUseOf } from "../../topologies/definition/members.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { Cluster } from "../cluster.ts";
import { PlanError } from "../plans/plan-error.ts";
import { paddedValue, type Plan } from "../plans/plan.ts";
import { saveDisks, type PreparedDatabase } from "../saved-disks.ts";
import { ENTRY_OVERHEAD, fullLoad, keyNamed, preparedLabel, type FullLoad } from "./load.ts";

/** Bytes of values in one request. Larger requests hold up the replication of a design, smaller ones cost time. */
const REQUEST_BYTES = 64 * 1024;
const MAX_PAIRS = 1_000;
const PAUSE: Duration = 50 * MILLISECOND;
/** Virtual time after which a design counts as unable to take the data. */
const LIMIT: Duration = 10 * MINUTE;
/** Replicas of a design that cannot be asked for their content get this time to receive the last changes. */
const CATCH_UP_TIME: Duration = 2 * SECOND;

/** The idle time of a load ends after this many events, because hours of heartbeats would take minutes to simulate. */
const MAX_IDLE_EVENTS = 100_000;
const IDLE_STEP: Duration = 10 * SECOND;

/** Databases are kept up to this size of their values on all nodes together. The last one used is always kept. */
const MAX_KEPT_BYTES = 128 << 20;

interface Prepared {
  readonly topology: Topology;
  /** What the database depends on besides the design. */
  readonly key: string;
  readonly bytes: number;
  readonly disks: Promise<PreparedDatabase>;
}

/** Keeps the databases that loads begin with, so that a process prepares each only once for all its runs. */
export class PreparedDatabases {
  /** The most recently used one is last. */
  private kept: readonly Prepared[] = [];

  /**
   * Returns the database for a plan, and prepares it if necessary; undefined for a plan without a load.
   *
   * The design itself writes it, through its own client, in a simulation before the run. So all its files agree: logs,
   * replicas and what nodes know about each other. The result depends on the design, its configuration, and the number
   * and size of values, but not on the seed.
   *
   * @throws PlanError if the design does not accept the data
   */
  async disksFor(
    topology: Topology,
    plan: Plan,
    drain: Drain,
    onEvent?: (events: number) => void,
  ): Promise<PreparedDatabase | undefined> {
    if (plan.load === undefined) return undefined;
    if (realProgramOf(topology) !== undefined)
      throw new PlanError(`load: ${topology.id} cannot be measured, because its program computes in no simulated time`);
    const load = fullLoad(plan.load);
    const key = JSON.stringify([plan.cluster, plan.mount, load.keys, load.bytes, load.idle]);
    const found = this.kept.find((each) => each.topology === topology && each.key === key) ?? {
      topology,
      key,
      bytes: load.keys * (load.bytes + ENTRY_OVERHEAD) * (plan.cluster.replicas + 1),
      disks: prepare(topology, plan, load, drain, onEvent),
    };
    const others = this.kept.filter((each) => each !== found);
    let bytes = found.bytes;
    this.kept = [
      ...others
        .reverse()
        .filter((each) => (bytes += each.bytes) <= MAX_KEPT_BYTES)
        .reverse(),
      found,
    ];
    try {
      return await found.disks;
    } catch (error) {
      this.kept = this.kept.filter((each) => each !== found);
      throw error;
    }
  }
}

async function prepare(
  topology: Topology,
  plan: Plan,
  load: FullLoad,
  drain: Drain,
  onEvent: ((events: number) => void) | undefined,
): Promise<PreparedDatabase> {
  const simulation = new Simulation({
    seed: "prepared database",
    network: (kernel) => new SimulatedNetwork(kernel, { profile: "rack" }),
    trace: new ObservedTrace([]),
  });
  // Use fast disks regardless of the plan. They shorten the preparation and do not change what is written.
  const hardware = { disks: { local: "nvme", shared: "nvme" }, mount: plan.mount } as const;
  const cluster = new Cluster(simulation, simulation.network, topology, plan.cluster, hardware);
  const machines = [...cluster.machines.values()];
  const progress = { written: 0, isSettled: false, refusal: "the cluster was not ready" };
  const loader = simulation.host("loader", async (host) => {
    while (!cluster.ready) await host.clock.sleep(PAUSE);
    await fill(host, topology, plan, load, progress);
    await settle(host, topology, plan, machines.length);
    progress.isSettled = true;
    const last = simulation.kernel.event + MAX_IDLE_EVENTS;
    for (let left = load.idle ?? 0; left > 0 && simulation.kernel.event < last; left -= IDLE_STEP) {
      await host.clock.sleep(IDLE_STEP);
    }
    for (const machine of machines) machine.requestStop();
  });
  const { end, failure, crashes } = await simulation.run({
    drain,
    until: () => {
      onEvent?.(simulation.kernel.event);
      if (!progress.isSettled && simulation.kernel.now > LIMIT) return true;
      return loader.mainFinished && machines.every(({ mainFinished }) => mainFinished);
    },
    deadline: LIMIT + (load.idle ?? 0),
  });
  const [crash] = crashes;
  if (end === "done" && progress.isSettled && crash === undefined) {
    const { now } = simulation.kernel;
    return {
      files: saveDisks(cluster),
      objects: new Map([...cluster.objects].map(([key, item]) => [key, { ...item, since: item.since - now }])),
    };
  }
  const reason = crash === undefined ? (failure?.message ?? progress.refusal) : `${crash.host}: ${String(crash.error)}`;
  const limit =
    crash === undefined && failure === undefined
      ? `within Faultline's limit of ${LIMIT / MINUTE} simulated minutes `
      : "";
  throw new PlanError(
    `load: ${topology.id} cannot be prepared with ${load.keys} keys of ${load.bytes} bytes ${limit}` +
      `(${progress.written} were written): ${reason}`,
  );
}

async function fill(
  host: Host,
  topology: Topology,
  plan: Plan,
  { keys, bytes }: FullLoad,
  progress: { written: number; refusal: string },
): Promise<void> {
  const client = topology.connect(host, plan.cluster);
  const writesMany = topology.operations?.includes("write-many") ?? true;
  const fitting = Math.min(MAX_PAIRS, Math.floor(REQUEST_BYTES / (bytes + ENTRY_OVERHEAD)));
  const together = writesMany ? Math.max(1, fitting) : 1;
  while (progress.written < keys) {
    const count = Math.min(together, keys - progress.written);
    const pairs = Array.from({ length: count }, (_, index) => {
      const key = keyNamed(progress.written + index);
      return [key, paddedValue({ value: preparedLabel(key), bytes })] as const;
    });
    const [key, value] = pairs[0] as (typeof pairs)[number];
    const operation: ClientOperation = writesMany ? { op: "write-many", pairs } : { op: "write", key, value };
    try {
      await client.execute(operation, { role: "primary", choice: 0 });
      progress.written += count;
      progress.refusal = "a lower load.keys needs less time";
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      // Repeating it is safe: nobody else writes these keys.
      progress.refusal = `${error.code}: ${error.message}`;
      await host.clock.sleep(PAUSE);
    }
  }
  progress.refusal = "its nodes did not come to hold the same data, or did not stop";
}

/** Waits until all nodes but the witnesses hold the same data. */
async function settle(host: Host, topology: Topology, plan: Plan, nodes: number): Promise<void> {
  await host.clock.sleep(CATCH_UP_TIME);
  if (topology.survey === undefined) return;
  const witnesses = memberUseOf(topology).witnesses === "witness" ? membersOf(plan.cluster).witnesses.length : 0;
  for (;;) {
    const reports = (await topology.survey(host, plan.cluster)).filter(({ outside }) => outside !== true);
    const positions = new Set(reports.map(({ position }) => position));
    if (reports.length >= nodes - witnesses && positions.size === 1) return;
    await host.clock.sleep(CATCH_UP_TIME);
  }
}
