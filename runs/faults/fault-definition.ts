import type * as v from "valibot";
import type { Duration } from "../../host/time.ts";
import type { SharedDisk } from "../../sim/fs/shared/shared-disk.ts";
import type { Machine } from "../../sim/machine.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import type { NodeBuilds } from "../../topologies/definition/compiled-program.ts";
import type { Build } from "../../topologies/definition/topology.ts";
import type { Conditions } from "./conditions.ts";
import type { FaultyDisk } from "./disk-effects.ts";
import type { Effect } from "./effect.ts";
import type { StopProcedure } from "./graceful-stop.ts";
import type { Hosts } from "./network-faults.ts";
import type { ProgramHost } from "./program-faults.ts";

/** What faults can hit, and what `inject` functions get for each host. */
export interface Targets {
  readonly process: Machine;
  /** A node, of whose programs only the one that the fault names is hit. */
  readonly program: ProgramHost;
  readonly clock: Machine;
  /** The host's own disk, or the shared disk for its server. */
  readonly disk: FaultyDisk;
  /** The machine of a host that has a disk of its own. */
  readonly "own-disk": Machine;
  /** The name of the host. Its links to all other hosts are hit. */
  readonly network: string;
  /** The shared disk. Its server is hit even if the plan addresses the fault to another role. */
  readonly "disk-server": SharedDisk;
  /** The name of the node that an operator works on. */
  readonly node: string;
}

/** See {@link setting}. */
export interface Setting<Value = unknown> {
  readonly schema: v.GenericSchema<Value>;
  readonly drawn: readonly Value[];
  readonly simplest?: Value;
  /**
   * Whether it is drawn even where a scenario names only the kind of fault, because a design must cope with each value.
   */
  readonly isLeftToSeed?: boolean;
}

export type SettingDefinitions = Readonly<Record<string, Setting>>;

/** The values of a fault's settings, by name. A kind without settings has the default `Of`, which yields `unknown`. */
export type ValuesOf<Of extends SettingDefinitions> = string extends keyof Of
  ? unknown
  : { readonly [Name in keyof Of as undefined extends ValueOf<Of[Name]> ? never : Name]: ValueOf<Of[Name]> } & {
      readonly [Name in keyof Of as undefined extends ValueOf<Of[Name]> ? Name : never]?: ValueOf<Of[Name]>;
    };

type ValueOf<Of> = Of extends Setting<infer Value> ? Value : never;

/** What `inject` functions can use in addition to their target. */
export interface InjectionContext {
  readonly simulation: Simulation<SimulatedNetwork>;
  readonly conditions: Conditions;
  readonly hosts: Hosts;
  readonly lasts: Duration;
  /** Whether the run has been healed: from then on faults change nothing. */
  readonly frozen: () => boolean;
  /** Whether two hosts belong to the healed core, and so must reach each other. */
  readonly healed: (from: string, to: string) => boolean;
  /** Whether a fault of another kind could hit the same hosts now. */
  readonly tolerates: (kind: FaultKind) => boolean;
  /** See `FaultReport.testsOnlyData`. */
  readonly testsOnlyData: boolean;
  /** Returns a new name for the machine of a program that does not belong to the cluster. */
  readonly newForeignHost: () => string;
  /** Undefined if the design has no graceful stop. */
  readonly stopProcedure: StopProcedure | undefined;
  /** Returns the builds of a node that a fault with `startsBuild` hits. */
  readonly buildsOf: (host: string) => NodeBuilds;
  /** Replaces the content of a host's disk by the snapshot that was taken for this fault; see `snapshotAge`. */
  readonly restoreDisk: (host: string) => void;
  /** Has an operator carry out an action on some nodes. A local one is on the first node's side of every partition. */
  readonly operate: (action: string, nodes: readonly string[], isLocal: boolean) => Effect;
}

/** What one kind of fault does, and the properties by which judges and stories tell kinds apart. */
export type FaultDefinition<
  Target extends keyof Targets = keyof Targets,
  Of extends SettingDefinitions = SettingDefinitions,
> = FaultTraits<Target, Of> & (InjectsEach<Target, Of> | InjectsTogether<Of>);

/** A part of the table of faults. */
export type SomeFaults = Readonly<Partial<Record<FaultKind, FaultDefinition>>>;

/**
 * The traits that decide which findings a fault excuses. They have no defaults, because a forgotten one would hide a
 * bug or raise a false alarm.
 */
interface ExcusingTraits<Of extends SettingDefinitions> {
  /**
   * How it delays work, if that is all that it does. Other faults may send a node into recovery, where it refuses reads.
   *
   * - `slows`: work takes longer, but goes on.
   * - `stalls`: work waits until the fault ends, which disturbs a node only if a timeout can expire meanwhile.
   */
  readonly delay: "slows" | "stalls" | undefined;
  /** Whether it may lose recent changes under the promise "loss-bounded", unless the promise names its own faults. */
  readonly losesRecentChanges: boolean;
  /**
   * Whether each call that it hits reports the failure, and nothing is destroyed. Beyond a fault model, such a fault
   * excuses only a lack of progress.
   */
  isCleanFailure(values: ValuesOf<Of>): boolean;
}

/** The further excusing traits that a fault must state if it hits a process or its clock. */
interface ProcessTraits {
  /** Whether it lets the process end by itself, if the design has a graceful stop. Judges take it for a kill. */
  readonly shutsDown: boolean;
  /** Whether it halts a process without ending it. A client that it hits cannot be expected to answer in time. */
  readonly freezes: boolean;
}

/** The further excusing traits that a fault must state if it hits a disk. */
interface DiskTraits {
  /**
   * Whether data may be lost for good. If so, a fault model limits how many hosts are hit in the whole run, not at a
   * time.
   *
   * - `possible`: while the fault lasts, calls can damage data.
   * - `hidden`: some data is damaged at once, and nobody notices before it is read.
   * - `erased`: data of the host is gone at once, so that its last known state no longer counts.
   */
  readonly damage: "possible" | "hidden" | "erased" | undefined;
  /** Whether it makes calls on a disk fail with an error. A node may stop on that error, and is then restarted. */
  readonly failsCalls: boolean;
}

type TraitsOfTarget<Target extends keyof Targets> = Target extends "process" | "clock"
  ? ProcessTraits
  : Target extends "disk" | "own-disk" | "disk-server"
    ? DiskTraits
    : unknown;

interface FaultTraits<Target extends keyof Targets, Of extends SettingDefinitions>
  extends ExcusingTraits<Of>, Partial<ProcessTraits>, Partial<DiskTraits> {
  readonly injections: Target;
  /** The settings of such a fault in a plan, in addition to its kind. */
  readonly settings?: Of;
  /**
   * Whether it ends a process. Most crashes are drawn to hit during a write, since they find the most bugs then.
   * They never hit clients: a restarted client would do all its steps again. See `injectIntoClientProgram`.
   */
  readonly crash?: true;
  /**
   * The build with which it restarts a node. It hits only nodes that run the other build, and waits for its turn in
   * rollout.ts.
   */
  readonly startsBuild?: Build;
  /** Whether the fault makes a primary unreachable. Metrics then measure the time until the next change succeeds. */
  readonly causesOutage?: true;
  /**
   * Whether it keeps a node from writing, while the other nodes and the network are as before. A design that promises a
   * takeover is judged by such faults.
   */
  readonly disablesNode?: true;
  /**
   * Whether it is a crash that takes data from a disk. A kill leaves even what was not synced, so it cannot stand in for
   * such a crash that was due and did not hit.
   */
  readonly takesDiskData?: true;
  /**
   * Whether it separates hosts. Healing lifts such a fault only between the hosts of the core; it ends when all hosts
   * are reconnected.
   */
  readonly separates?: true;
  /** Whether it selects messages by their names, which a run otherwise does without. */
  readonly readsMessages?: true;
  /** Whether the trace shows each thing that it does, in place of its beginning and its end. */
  readonly tracesEffects?: true;
  /** Whether the machine traces its beginning and its end too, so that a timeline would show both twice. */
  readonly isTracedByMachine?: true;
  /** For a fault that needs snapshots of the nodes' disks: how long before it is due they are taken. */
  snapshotAge?(values: ValuesOf<Of>): Duration;
}

/** Hits each host by itself. */
interface InjectsEach<Target extends keyof Targets, Of extends SettingDefinitions> {
  inject(target: Targets[Target], values: ValuesOf<Of>, context: InjectionContext): Effect;
  /** Hits the server of a shared disk in place of `inject`: it has a process, but is no {@link Machine}. */
  injectIntoDiskServer?(disk: SharedDisk, context: InjectionContext): Effect;
  /** Hits a client's machine in place of `inject`. With it, a crash can be addressed to clients that use a program. */
  injectIntoClientProgram?(machine: Machine): Effect;
}

/** Hits all its hosts together. */
interface InjectsTogether<Of extends SettingDefinitions> {
  injectTogether(hosts: readonly string[], values: ValuesOf<Of>, context: InjectionContext): readonly Effect[];
}

/**
 * Defines a kind of fault, so that `inject` gets its target and settings with their types. Without NoInfer, the table's
 * own type would replace the type of the settings.
 */
export function fault<Target extends keyof Targets, Of extends SettingDefinitions = SettingDefinitions>(
  definition: FaultDefinition<Target, Of> & NoInfer<TraitsOfTarget<Target>>,
): FaultDefinition<Target, NoInfer<Of>> {
  return definition;
}

/**
 * One setting of a kind of fault.
 *
 * @param schema the values that a plan may have; a setting that is added to a kind must be optional, or old plans are
 *   refused
 * @param drawn the values that are drawn, all equally likely; if there is only one, nothing is drawn from the random
 *   stream
 * @param simplest the value that shrinking tries, the easiest to follow; left out, shrinking never changes the setting
 */
export function setting<Value>(
  schema: v.GenericSchema<Value>,
  drawn: readonly NoInfer<Value>[],
  simplest?: NoInfer<Value>,
): Setting<Value> {
  return { schema, drawn, ...(simplest === undefined ? {} : { simplest }) };
}
