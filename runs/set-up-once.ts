/**
 * Sets a cluster of servers up once, so that runs can begin from its disks. The result depends only on the design and on
 * its configuration, so a machine that lacks it makes the same again.
 */
import { SECOND, type Duration } from "../host/time.ts";
import { warnings } from "../host/warnings.ts";
import { describeError } from "../sim/failure.ts";
import { ObservedTrace } from "../sim/trace.ts";
import type { ProgramRun, SetUpOutcome } from "../topologies/definition/compiled-program.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { resolveSettings } from "../topologies/definition/settings.ts";
import type { ClusterConfig, Topology } from "../topologies/definition/topology.ts";
import { LONGEST_RESTART } from "./phases.ts";
import { PLAN_SCHEMA, type Plan } from "./plans/plan.ts";
import { withProgram } from "./program-run.ts";
import { saveDisks, type PreparedDisks } from "./saved-disks.ts";
import type { SimulatePlanOptions } from "./simulate-plan.ts";
import { buildWorld, type World } from "./world.ts";

type SetUpOptions = Pick<SimulatePlanOptions, "drain" | "onPrepare">;

/** A first start with fewer events takes about a second at most. */
const COSTLY_EVENTS = 10_000;
/** A restart must do with this part of those events. Otherwise the cost lies in the program, and not in its files. */
const WORTHWHILE_PART = 2 / 3;
/** The stages of a first start have their own timeouts, which end it earlier. */
const LONGEST_FIRST_START: Duration = 600 * SECOND;
/** A node may serve before it has joined the others, or has caught up with them. */
const SETTLING: Duration = 5 * SECOND;
/** The time between the end of the set-up and the beginning of a run. */
const DOWNTIME: Duration = SECOND;
/** No plan may have this seed. With the same seed, a run would draw the random ids again that are on its disks already. */
const SET_UP_SEED = -1;

interface SetUp extends SetUpOutcome {
  /** Undefined if runs begin from empty disks. */
  readonly disks?: PreparedDisks;
}

/** A cluster that has tried to start. */
interface Started {
  readonly world: World;
  readonly program: ProgramRun;
  /** Goes on until a goal or a time, and returns what went wrong, if anything did. */
  readonly runUntil: (isReached: () => boolean, deadline: Duration) => Promise<string | undefined>;
}

/** Returns the disks from which a plan's run begins, and prepares them if necessary; undefined if it begins from empty ones. */
export async function findPreparedDisks(
  design: Topology,
  plan: Plan,
  options: SetUpOptions,
): Promise<PreparedDisks | undefined> {
  const program = realProgramOf(design);
  if (plan.preparedDisks === undefined || program === undefined) return undefined;
  const faultFree = planSetUp(design, plan);
  const find = (when: Plan["preparedDisks"]): Promise<SetUp> => {
    // Plans that differ in anything else, such as in settings that the design ignores, share one set-up.
    const variant = [when, design.place(faultFree.cluster), { ...faultFree.cluster, replicas: 0 }];
    const make = (): Promise<SetUp> => setUp(design, faultFree, when === "always", options);
    return program.keepSetUp?.(JSON.stringify(variant), make) ?? make();
  };
  // The plan of a case says "always", but the hunt that has saved it has the same disks already.
  const usual = plan.preparedDisks === "always" ? (program.preparedDisks ?? "always") : plan.preparedDisks;
  const { disks, hasFailed = false } = await find(usual);
  return disks ?? (hasFailed || usual === plan.preparedDisks ? undefined : (await find(plan.preparedDisks)).disks);
}

function planSetUp(design: Topology, { topology, cluster }: Plan): Plan {
  const { replicas, build = "new", isLone = false } = cluster;
  const settings = resolveSettings(cluster, design.settings ?? {});
  const config: ClusterConfig = { replicas, engine: {}, settings, build, isLone };
  return {
    schema: PLAN_SCHEMA,
    scenario: "set-up",
    topology,
    seed: SET_UP_SEED,
    cluster: config,
    disks: { local: "nvme", shared: "nvme" },
    mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
    network: "rack",
    // A client program needs a machine for the adapter check.
    clients: [{ name: "set-up", workload: "register", steps: [] }],
    faults: [],
    limit: LONGEST_FIRST_START,
  };
}

async function setUp(design: Topology, plan: Plan, isForced: boolean, options: SetUpOptions): Promise<SetUp> {
  let eventsOfFirstStart = 0;
  const first = await withCluster(design, plan, undefined, options, async (started): Promise<SetUp> => {
    const { cluster, simulation } = started.world;
    // The run itself will fail in the same way, and can show why.
    if ((await started.runUntil(() => cluster.ready, plan.limit)) !== undefined) return { hasFailed: true };
    eventsOfFirstStart = simulation.kernel.event;
    return isForced || eventsOfFirstStart >= COSTLY_EVENTS ? killAndSave(started) : {};
  });
  if (first.disks === undefined) return first;
  return withCluster(design, { ...plan, seed: 0 }, first.disks, options, async ({ world, runUntil }) => {
    const problem = await runUntil(() => world.cluster.ready, LONGEST_RESTART);
    if (problem === undefined)
      return isForced || world.simulation.kernel.event <= WORTHWHILE_PART * eventsOfFirstStart ? first : {};
    const where = realProgramOf(design)?.name ?? design.id;
    warnings.add({ kind: "no-restart", where, key: "preparedDisks", known: [problem] });
    return { hasFailed: true };
  });
}

/** Kills all nodes at once, which needs no help of the adapter, and keeps all that they have written. */
async function killAndSave({ world: { cluster, simulation }, program, runUntil }: Started): Promise<SetUp> {
  const machines = [...cluster.machines.values()];
  simulation.at(SETTLING, () => machines.forEach((machine) => machine.kill()));
  const problem = await runUntil(() => machines.every(({ running }) => !running), Infinity);
  const memory = program.saveMemory?.();
  if (problem !== undefined || memory === undefined) return { hasFailed: true };
  const nextPort = simulation.network.sharedPorts?.next;
  return { disks: { files: saveDisks(cluster), age: simulation.kernel.now + DOWNTIME, nextPort, memory } };
}

function withCluster(
  topology: Topology,
  plan: Plan,
  prepared: PreparedDisks | undefined,
  { drain, onPrepare }: SetUpOptions,
  use: (started: Started) => Promise<SetUp>,
): Promise<SetUp> {
  return withProgram(topology, plan.cluster, (design, opened) => {
    const program = opened as ProgramRun;
    const world = buildWorld(design, plan, { trace: new ObservedTrace([]), prepared, program });
    const { simulation, cluster } = world;
    const machines = [...cluster.machines.values()];
    const runUntil: Started["runUntil"] = async (isReached, deadline) => {
      const until = (): boolean => {
        onPrepare?.(simulation.kernel.event);
        return isReached() || program.stopped !== undefined || machines.some(({ crashes }) => crashes.length > 0);
      };
      const { failure, crashes } = await simulation.run({ drain: program.drain ?? drain, until, deadline });
      if (program.stopped !== undefined) return `${program.stopped.host}: ${program.stopped.reason}`;
      if (crashes[0] !== undefined) return `${crashes[0].host}: ${describeError(crashes[0].error)}`;
      return isReached() ? undefined : (failure?.message ?? `not ready after ${deadline / SECOND} s`);
    };
    return use({ world, program, runUntil });
  });
}
