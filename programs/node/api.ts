/** The types of "faultline/node". Times are milliseconds, as everywhere in Node. */
import type { CheckOptions } from "../../checkers/catalogue.ts";
import type { HistoryEntry, HistoryValue } from "../../checkers/history.ts";
import type { RandomStream } from "../../host/random.ts";

/** A program, as one would start it with `node`. */
export interface NodeOptions {
  /**
   * CommonJS, an ES module or TypeScript: a path from the test's file or the working directory, or a file of a package.
   */
  readonly file: string | URL;
  readonly args?: readonly string[];
  /** The program sees no other variables, apart from HOME. TZ and LANG replace the defaults UTC and en-US. */
  readonly env?: Readonly<Record<string, string>>;
  /** The folders that lie on the node's simulated disk. They are empty at first. Default: "/data". */
  readonly disk?: string | readonly string[];
  /** The working directory. Default: the first folder of the disk. */
  readonly cwd?: string;
}

/** The options of {@link simulate}: the programs to run, the seeds, and the simulated environment. */
export interface SimulateOptions {
  /** The programs by their host names. */
  readonly nodes: Readonly<Record<string, NodeOptions>>;
  /** The number of seeds, counted from 1. Default: 30. */
  readonly seeds?: number;
  /** Runs only this seed. The variable FAULTLINE_SEED does the same. */
  readonly seed?: number;
  /**
   * What happens if a program crashes, or exits with another code than 0. "restart" waits a second. A program
   * that fails at once when it first starts fails the test in any case, unless this is "ignore" and the test asks
   * `sim.exited` for its exit code. Default: "fail".
   */
  readonly onCrash?: "fail" | "restart" | "ignore";
  /** The distance between the machines. Default: "region". */
  readonly network?: "rack" | "region" | "cross-region";
  /** What survives a power loss: what ext4 keeps, or only what POSIX promises. Default: "ext4". */
  readonly fileSystem?: "ext4" | "posix";
  /** The simulated time after which a run fails. Default: 10 minutes. */
  readonly timeLimit?: number;
  /**
   * Files that programs get in place of modules, by the specifier. With false, the module seems not to be installed.
   */
  readonly modules?: Readonly<Record<string, string | URL | false>>;
  /** The maximum number of runs for finding the faults that matter. Default: 40. */
  readonly tries?: number;
  /** Writes the timeline of the failing run to this HTML file; if none fails, that of the first seed. */
  readonly page?: string;
  /** Ends the simulation. Pass the test's signal, so that a timeout does. Default: under vitest, that signal. */
  readonly signal?: AbortSignal;
}

/** The kinds of faults that a test can inject. */
export type FaultKind = "kill" | "powerLoss" | "pause" | "partition" | "drop" | "resetConnections" | "resetOneEnd";

/** A program has changed or synced a file, has received bytes, or has sent some. */
export type Moment = "file" | "receive" | "send";

/** Selects which occurrence of a {@link Moment} to wait for, and the fault to inject then. */
export interface MomentOptions {
  /** Counts only moments whose description has this text, such as "rename", "PUT /k" or "200 OK". */
  readonly matching?: string | RegExp;
  /** Which of the moments from now on it is. Default: 1, the next. */
  readonly count?: number;
  /** Injects this fault into the node at that very moment, even in the middle of a synchronous call. */
  readonly fault?: Exclude<FaultKind, "partition" | "drop">;
}

/** The options for a period of random faults. */
export interface RandomFaultOptions {
  /** For how long faults come and go. */
  readonly duration: number;
  /** Default: all. */
  readonly kinds?: readonly FaultKind[];
  /** The nodes that they are injected into. Default: all. */
  readonly nodes?: readonly string[];
  /** Default: one for every 5 seconds. */
  readonly count?: number;
}

/** An operation of a client, in the terms of `faultline check`. */
export interface OperationToRecord {
  /** The function, such as "read", "write", "cas", "add" or "txn". */
  readonly f: string;
  readonly key?: string;
  /** What is written. Leave it out for a read. */
  readonly value?: HistoryValue;
  /** The client, for models that judge sessions. It runs one operation at a time. Default: any that is free. */
  readonly process?: number;
  /** Whether an error proves that the operation had no effect. Default: it may have had one. */
  readonly failed?: (error: unknown) => boolean;
}

/** How an operation ended: it happened, it did not happen, or nobody knows. */
export type Outcome<T> =
  | { readonly type: "ok"; readonly value: T }
  | { readonly type: "fail" | "info"; readonly error: unknown };

/** What a test can do to its nodes. The functions need no `this`, so they can be passed to timers. */
export interface Sim {
  readonly seed: number;
  /** Random numbers of the seed that do not depend on what the programs draw. */
  readonly random: RandomStream;
  /** The operations that `record` has seen so far. A test that neither reads this nor calls `check` fails. */
  readonly history: readonly HistoryEntry[];

  /** Ends a node's process, perhaps within a write that it is about to make, or sends it another signal. */
  readonly kill: (node: string, signal?: `SIG${string}`) => void;
  /** Cuts the power of machines. Their disks lose some of what was not synced, and their peers are not told. */
  readonly powerLoss: (...nodes: string[]) => void;
  /** Starts programs again, after killing those that are running. Resolves when they listen, or after a second. */
  readonly restart: (...nodes: string[]) => Promise<void>;
  /** Stops a process as SIGSTOP or a long garbage collection does, until `resume`. */
  readonly pause: (node: string) => void;
  readonly resume: (node: string) => void;
  /**
   * Loses all packets between the groups, until `heal`. A single group is cut off from the other nodes; if there are
   * no others, from the test.
   */
  readonly partition: (...groups: (string | readonly string[])[]) => void;
  /** Loses all packets from one machine to another, until `heal`. The machine of the test is called "test". */
  readonly drop: (from: string, to: string) => void;
  /** Ends all partitions and drops. */
  readonly heal: () => void;
  /** Resets the connections of a machine. Its peers learn of that by a packet, unless a partition loses it. */
  readonly resetConnections: (node: string) => void;
  /** Resets the connections of a machine at its end only. Its peers keep theirs until they send something. */
  readonly resetOneEnd: (node: string) => void;
  /** Sets a machine's wall clock forward, or back with a negative number. */
  readonly stepClock: (node: string, by: number) => void;
  /**
   * Injects random faults, which depend on the seed. Two in three aim at a moment of their victim. Resolves when all
   * have ended and the nodes have started again. The test must wait for that.
   */
  readonly randomFaults: (options: RandomFaultOptions) => Promise<void>;

  readonly sleep: (duration: number) => Promise<void>;
  /** Resolves right after a machine's next moment of a kind, with its description. */
  readonly after: (node: string, moment: Moment, options?: MomentOptions) => Promise<string>;
  /** Resolves when a node listens on a port; by default, on any. */
  readonly listening: (node: string, port?: number) => Promise<void>;
  /** Resolves with the exit code when a node's program is not running. */
  readonly exited: (node: string) => Promise<number>;
  /** Returns the lines that a machine has printed so far. */
  readonly output: (node: string) => string[];
  /**
   * Loads a module anew for this run, as nodes do. Use it for client libraries that keep state or functions of Node.
   */
  readonly import: <Module = Record<string, unknown>>(specifier: string) => Promise<Module>;

  /**
   * Performs an operation and adds it to the history. An error becomes its outcome. The action returns what a read or a
   * transaction has found; for a compare-and-set or a lock, false if it was refused.
   */
  readonly record: <T>(operation: OperationToRecord, action: () => T | Promise<T>) => Promise<Outcome<T>>;
  /** Judges the history by a model of `faultline check`. @throws Error unless it is valid */
  readonly check: (model: string, options?: CheckOptions) => void;
}

/** What has been tested. */
export interface SimulationReport {
  /** The file system that was simulated. A pass on ext4 says nothing about weaker ones. */
  readonly fileSystem: "ext4" | "posix";
  /** For each seed, a hash of all that happened. It repeats with the same version of Node and the same packages. */
  readonly fingerprints: readonly string[];
  /** The numbers of injected faults and of crashes that `onCrash` tolerated, in all seeds together. */
  readonly faults: number;
  readonly crashes: number;
}
