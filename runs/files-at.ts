import type { Drain } from "../host/drain.ts";
import type { Duration } from "../host/time.ts";
import { openAsMemfs, openDurableAsMemfs } from "../sim/fs/open-as-memfs.ts";
import { ObservedTrace } from "../sim/trace.ts";
import type { ProgramRun } from "../topologies/definition/compiled-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { PreparedDatabases } from "./load/prepared-database.ts";
import type { Plan } from "./plans/plan.ts";
import { showFaults, withProgram } from "./program-run.ts";
import { limitOf } from "./recovery-time.ts";
import { findPreparedDisks } from "./set-up-once.ts";
import { buildWorld, type WorldOptions } from "./world.ts";
import { withoutUndeclaredSettings } from "./plans/drawn-settings.ts";

/** Files with the functions of `node:fs`. */
export type OpenedFiles = ReturnType<typeof openAsMemfs>;

/** A point of a run: after one event, as trace records name it, or after all events up to a time. */
export type RunPoint = { readonly event: number } | { readonly time: Duration };

/** What all disks of a run hold at a moment. */
export interface FilesOfRun {
  /** True time of the moment. */
  readonly time: Duration;
  /** By the name of the machine that the disk belongs to, which for a shared disk is its server. */
  readonly disks: ReadonlyMap<string, DiskFiles>;
}

/** The files of one disk at a moment. */
export interface DiskFiles {
  /** As the running system reads them. */
  readonly live: OpenedFiles;
  /** Only what is certain to survive if the disk loses its power at that moment. */
  readonly durable: OpenedFiles;
}

/** Runs a plan up to a moment, or to its end, and opens the files of every disk. */
export async function filesAt(
  topology: Topology,
  asked: Plan,
  drain: Drain,
  moment: RunPoint = { time: Infinity },
  databases = new PreparedDatabases(),
): Promise<FilesOfRun> {
  const plan = withoutUndeclaredSettings(asked, topology);
  const database = await databases.disksFor(topology, plan, drain);
  const prepared = await findPreparedDisks(topology, plan, { drain });
  return withProgram(topology, plan.cluster, (design, program) =>
    runUntil(design, program, plan, program?.drain ?? drain, moment, { database, prepared }),
  );
}

async function runUntil(
  topology: Topology,
  program: ProgramRun | undefined,
  plan: Plan,
  drain: Drain,
  moment: RunPoint,
  saved: Pick<WorldOptions, "database" | "prepared">,
): Promise<FilesOfRun> {
  const world = buildWorld(topology, plan, { trace: new ObservedTrace([]), ...saved, program });
  showFaults(program, world);
  const { simulation, cluster } = world;
  const { kernel } = simulation;
  const { time } = await simulation.run({
    drain,
    until: () => world.finished() || ("event" in moment && kernel.event >= moment.event),
    deadline: Math.min("time" in moment ? moment.time : Infinity, limitOf(topology, plan)),
  });
  const disks = [...cluster.disks].map(
    ([name, { volume }]) => [name, { live: openAsMemfs(volume), durable: openDurableAsMemfs(volume) }] as const,
  );
  return { time, disks: new Map(disks) };
}
