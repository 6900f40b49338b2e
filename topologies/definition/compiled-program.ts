/** What a run needs to know about the real programs of a design. `programs/` implements these types. */
import type { DiskImageEntry } from "../../host/disk-image.ts";
import type { Drain } from "../../host/drain.ts";
import type { Host } from "../../host/host.ts";
import type { Secrets } from "../../host/text/secrets.ts";
import type { Duration } from "../../host/time.ts";
import type { AssertionsOfRun } from "./assertion.ts";
import type { FaultKind } from "./fault-model.ts";
import type { StepInvariant } from "./step-invariant.ts";
import type { Build, ClusterConfig, TopologyNode } from "./topology.ts";

/** A compiled program that the nodes of a design run. */
export interface CompiledProgram {
  readonly path: string;
  /** What messages call the program. Default: the last part of its path. */
  readonly name?: string | undefined;
  /** The hash of the file's content, for reports and cases. */
  readonly hash: string;
  /** The option of this name. */
  readonly version?: string | undefined;
  /** The hashes of the libraries of a Linux program, by their names. */
  readonly libraries?: Readonly<Record<string, string>> | undefined;
  /** Hashes the content of the real folders that the design uses, by their names. That may take a second. */
  readonly hashFolders?: () => Readonly<Record<string, string>>;
  /** For each disk image that Faultline has made: its option, and a hash of what it was made from. */
  readonly imageRecipes?: readonly (readonly [option: string, hash: string])[];
  /** Hashes what the nodes start with, by the options "args", "env" and "files". */
  readonly hashStart?: () => Readonly<Record<string, string>>;
  /** The invariants that are checked although the design does not declare them. They do not count among what was tested. */
  readonly impliedInvariants?: readonly StepInvariant[];
  /** The secrets among what its processes have started with so far. */
  readonly secrets?: Secrets;
  /** Returns what a new disk has, by the name of its node or of the shared disk. Default: nothing. */
  readonly findDiskImage?: (disk: string) => readonly DiskImageEntry[] | undefined;
  /** The folder in which the program sees its disk. */
  readonly mountPoint?: string;
  /** Whether other tasks of the program run while one waits for the disk or is about to take a lock. Default false. */
  readonly interleaves?: boolean;
  /** The nodes that clients ask. Default: all. */
  readonly clientNodes?: readonly string[] | undefined;
  /** Whether these nodes may be applications. Only a run can tell; see `ProgramRun.applications`. Default false. */
  readonly mayHaveApplications?: boolean;
  /** The files of the user that the program loads as it runs. Default none. */
  readonly modules?: readonly string[];
  /** Whether the program runs from its sources, without a build, as one for Node does. Default false. */
  readonly isScript?: boolean;
  /** The kinds of faults that cannot hit this kind of program. Results name them as not tested. Default none. */
  readonly unsupportedFaults?: readonly FaultKind[];
  /** The kinds of faults that its adapter asks for. Results name those that no run has injected. Default none. */
  readonly declaredFaults?: readonly FaultKind[];
  /** Whether a failed sync may drop its pages even if the fault model lacks that fault. Default false. */
  readonly dropsPages?: boolean;
  /** Which short transfers the built-in scenarios inject; see the option of this name. Default "linux". */
  readonly shortTransfers?: "linux" | "posix" | undefined;
  /** Whether the program gets short values in place of the planned ones, so that no plan tests a size. Default false. */
  readonly shortensValues?: boolean;
  /** Whether its adapter could say which node leads, and does not. Default false. */
  readonly lacksLeads?: boolean;
  /** Whether its adapter declares no promises, so that it gets the default ones. Default false. */
  readonly hasDefaultPromises?: boolean;
  /** Whether plans may let its adapter keep connections. Default false. */
  readonly keepsConnections?: boolean;
  /** Whether it reads the operations as lines of JSON, so that its adapter has no methods. Default false. */
  readonly readsLines?: boolean;
  /** Whether the program takes its operations on standard input. */
  readonly takesInput?: boolean;
  /** Present if its adapter asks for graceful stops. A process is killed if it has not ended after `timeout`. */
  readonly gracefulStop?: { readonly timeout: Duration } | undefined;
  /** The programs of single nodes, and the old build. Default none. */
  readonly others?: readonly OtherProgram[];
  /** Whether there is an old build, and whether a node may return to it. Default: there is none. */
  readonly upgrade?: { readonly canRollBack: boolean } | undefined;
  /** Whether the clients carry out their operations with a program of the user. Default false. */
  readonly hasClientProgram?: boolean;
  /** What its plans get as their `preparedDisks`. Default: its runs begin from empty disks. */
  readonly preparedDisks?: "if-costly" | "always" | undefined;
  /** Returns the outcome of an earlier call for the same variant if it is still known, and otherwise calls `make`. */
  readonly keepSetUp?: <Outcome extends SetUpOutcome>(
    variant: string,
    make: () => Promise<Outcome>,
  ) => Promise<Outcome>;
  /** Called before each run, outside the simulation, because the program needs threads of the real machine. */
  open(config: ClusterConfig): Promise<ProgramRun>;
}

/** Plain data that says what has become of the set-up of a cluster. */
export interface SetUpOutcome {
  /** Whether a start has failed, perhaps for a reason of this moment, such as a lack of memory. Default false. */
  readonly hasFailed?: boolean;
}

/** A further program of a design. */
export interface OtherProgram {
  /** The option that names it, such as "programs.db", "upgradeFrom" or "clientProgram". */
  readonly option: string;
  /** Covers its libraries too. */
  readonly hash: string;
  /** Its own file, and those of the user that it loads. */
  readonly files: readonly string[];
}

/** The builds of a node that can be upgraded. */
export interface NodeBuilds {
  /** The build that the node gets at its next start. Upgrades and rollbacks set it. */
  next: Build;
  /** For each build, the latest incarnation that became ready with it; 0 if none did. */
  readonly lastServed: Record<Build, number>;
}

/** One of the programs that a node runs, with all processes that it has forked. */
export interface RunningProgram {
  /** The last part of the path of its executable or its script. */
  readonly name: string;
  /** A "server" listens on the adapter's port. A "supervisor" is the node's main program, or has started the server. */
  readonly job: "server" | "supervisor" | "helper";
}

/** What a fault does to one program of a node. */
export type ProgramFaultKind = "kill" | "pause";

/** A kill or a pause of one program. */
export interface ProgramFault {
  /** Resumes a paused program. The node is not whole if a killed program has not been started again. */
  end(): { readonly isWhole: boolean };
}

/** How faults reach the single programs of a running node. */
export interface ProgramControl {
  /** Lists the programs in the order of their starts. This has no effect on the run. */
  list(): readonly RunningProgram[];
  /**
   * Kills or pauses all processes of a program, before any of them runs again.
   *
   * @param onExit called in a task of the node, in place of a crash, if its main process ends while the fault lasts
   */
  inject(name: string, how: ProgramFaultKind, onExit: () => void): ProgramFault;
  /** Call this in a task of the node after a fault has begun or ended, so that the other programs notice. */
  wake(): void;
}

/** What a run lets the operator of a server do, besides using the network. */
export interface OperatorTools {
  /** Begins to end the process of a node. The returned function tells whether it has ended. */
  readonly stop: (node: string, how: "stop" | "kill") => () => boolean;
  /** Starts a node whose process `stop` has ended. */
  readonly start: (node: string) => void;
  /** Starts a task on the operator's machine. */
  readonly spawn: (name: string, work: () => Promise<void>) => void;
}

/** The operator of a server during one run. */
export interface ProgramOperator {
  /** Takes the place of the design's `onCall`. */
  run(host: Host, tools: OperatorTools): Promise<void>;
  /** Takes the place of the `run` of each action. */
  perform(host: Host, action: string, subject: string): Promise<void>;
  /** Whether it keeps a node from starting. Such a node need not serve at the end. */
  hasStopped(node: string): boolean;
}

/** The machine of a client or of the verifier, with a disk of its own. */
export interface ClientMachine {
  readonly name: string;
  readonly running: boolean;
  /** Starts a process beside the client. `onKilled` is called if a fault kills it. */
  startProcess(onKilled: () => void): { readonly host: Host; readonly end: () => void };
}

/** The client program of a server during one run. */
export interface ProgramClients {
  /** How long a client waits for a result, unless its plan says otherwise. */
  readonly timeout: Duration;
  /** Called before the run, with the machines of the clients and then that of the verifier. */
  useMachines(machines: readonly ClientMachine[]): void;
  /** Called once on each of them. Returns a host whose requests to nodes go to the program on that machine instead. */
  divertRequests(host: Host): Host;
}

/** The disks of all nodes at the end of a run. */
export interface DisksOfRun {
  /** Whether a node has synced one of them while it was ready to serve. */
  readonly hasSynced: boolean;
  readFiles(): Iterable<Uint8Array>;
}

/** What the servers of a run have kept outside their disks. */
export interface OutsideData {
  /** The folders that have clients' data in place of a disk. */
  readonly dataFolders: readonly string[];
  /** The folders that grow with clients' changes, and may have their data in a form that cannot be recognised. */
  readonly growingFolders: readonly string[];
  /** Whether a restart has taken such data away although the server had synced it, which a real machine would not do. */
  readonly isLostAtRestart: boolean;
}

/** A compiled program during one run. */
export interface ProgramRun {
  /** Why the run must end without a verdict, such as a limit that the program has exceeded. */
  readonly stopped: { readonly host: string; readonly reason: string } | undefined;
  /** The node that faults for the role "leader" hit, if the program reports no roles. */
  readonly likelyLeader: string | undefined;
  /** The nodes that keep their data on other nodes, as far as the run has shown. Default none. */
  readonly applications?: readonly string[];
  /** Runs the events in place of the caller's drain, if the program runs between them on the simulator's thread. */
  readonly drain?: Drain | undefined;
  /** The nodes that can be upgraded in this run, by name. Default none. */
  readonly builds?: ReadonlyMap<string, NodeBuilds>;
  readonly operator?: ProgramOperator | undefined;
  readonly clients?: ProgramClients | undefined;
  readonly outside?: { summarize(disks: DisksOfRun): OutsideData };
  /** Called before the run, with a function that tells whether any fault has been injected so far. */
  watchFaults(wasInjected: () => boolean): void;
  /** Returns what the program has reported about its assertions so far. */
  summarizeAssertions?(): AssertionsOfRun;
  /** Says for each operation with enough calls before the first fault whether few of them had an unknown outcome. */
  judgeUnknownOutcomes?(): ReadonlyMap<string, boolean>;
  /** Called at the end of a recorded run. Traces where the programs wait that have long failed to listen or to answer. */
  traceHangs?(isRunning: (node: string) => boolean): void;
  /** Returns, as plain data, what outlives the restarts of nodes besides their disks; undefined if the program has shown a bug. */
  saveMemory?(): object | undefined;
  /** Called before a run that begins from prepared disks, with what `saveMemory` gave at the end of their set-up. */
  restoreMemory?(memory: object): void;
  /** Takes the place of the design's own `startNode`. */
  startNode(host: Host): TopologyNode;
  close(): Promise<void>;
}
