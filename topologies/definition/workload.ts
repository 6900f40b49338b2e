/** A user's workload as a design holds it. `defineWorkload` of "faultline/workloads" makes one from a shorter form. */
import type { RandomStream } from "../../host/random.ts";
import type { Message } from "../../host/text/message.ts";
import type { Duration } from "../../host/time.ts";
import type { Arguments } from "../operations/custom-operation.ts";
import type { DataValue, ValueRule } from "../operations/operation.ts";
import type { ErrorOrigin } from "../../host/error-origin.ts";

/** What the arguments of an operation can be made of. */
export interface ArgumentSources {
  readonly random: RandomStream;
  /** A short text that no other operation of the run gets, such as "v12". */
  readonly unique: string;
  /** The same text, padded to a size that the scenario chooses. Stories leave out the padding. */
  readonly payload: string;
}

/** One operation in the history of a key. */
export interface WorkloadCall {
  /** Its place among all operations of the run. */
  readonly index: number;
  /** The number of its client, which makes one call at a time. */
  readonly process: number;
  readonly op: string;
  readonly key: string;
  readonly arguments: Arguments;
  /** "ok": it happened. "fail": it did not. "info": nobody knows, and it may still take effect at any later time. */
  readonly outcome: "ok" | "fail" | "info";
  /** What it returned; null unless the outcome is "ok". */
  readonly value: DataValue;
  /** True times, which no fault of a clock affects. `completed` is Infinity if the outcome is "info". */
  readonly invoked: number;
  readonly completed: number;
  /** The same moments as positions in the order of all events: `a.end < b.start` says that `a` came before `b`. */
  readonly start: number;
  readonly end: number;
  /** Whether `finish` made this call. */
  readonly final: boolean;
}

/** A client at work on one key. */
export interface WorkloadClient {
  readonly key: string;
  readonly random: RandomStream;
  /** How long the design may take to recover once the faults are healed. A `finish` should wait that long for a node. */
  readonly within: Duration;
  /** Carries out an operation once, and records it. Without `given`, its arguments are drawn. */
  call(op: string, given?: Arguments): Promise<WorkloadCall>;
  /** Returns what all clients have called on this key so far. */
  history(): readonly WorkloadCall[];
  /** Returns a short text that nothing else in the run gets. */
  unique(): string;
  sleep(duration: Duration): Promise<void>;
  /** Returns the true time. */
  now(): number;
}

/** What happened to one key in a run. */
export interface KeyHistory {
  readonly key: string;
  /** In order of invocation. */
  readonly history: readonly WorkloadCall[];
  /** The calls of `finish` that succeeded. */
  readonly finalReads: readonly WorkloadCall[];
  /** Whether `finish` came to its end. If not, what the final reads lack may still be there. */
  readonly isFinished: boolean;
  /** The largest share by which a clock ran fast in this run, such as 0.1. */
  readonly drift: number;
}

/** What the judge of a workload says about one key. */
export interface KeyVerdict {
  readonly violations: readonly {
    /** Tells kinds of violations apart, so that shrinking keeps to one. */
    readonly anomaly: string;
    /** The indices of the operations that contradict each other, beginning with the one in which that shows. */
    readonly operations: readonly number[];
    readonly message: Message;
    readonly isLoss: boolean;
  }[];
  readonly undecided: readonly Message[];
  /** Whether some answer could have shown a violation. */
  readonly hasEvidence: boolean;
}

/** The entry of an operation in the table of a workload. */
export interface WorkloadOperation {
  readonly name: string;
  readonly readOnly: boolean;
  /** Whether it is a read that needs no earlier answer, so that it can be made on any key at the end. */
  readonly isFinalRead: boolean;
  /** How often plans have it, compared with the others. */
  readonly weight: number;
  readonly draw: (sources: ArgumentSources) => Arguments;
  /** Returns simpler arguments that could have been drawn too. */
  readonly shrink: (given: Arguments) => Arguments[];
  /** Carries out a planned step. Undefined if that is one call. */
  readonly run: ((client: WorkloadClient, given: Arguments) => Promise<unknown>) | undefined;
  readonly answer: ValueRule | undefined;
}

/** The operations of a store, and how they are judged. Make one with "faultline/workloads": its fields may change. */
export interface Workload {
  readonly operations: readonly WorkloadOperation[];
  /** The change that shows whether a cluster works. It succeeds on a new key with any arguments that it draws. */
  readonly probe: WorkloadOperation;
  /** The numbers of changes after which plans may go on with a new key. */
  readonly changesPerKey: readonly number[];
  /** Makes the final reads of a key. @returns whether they are complete */
  readonly finish: (client: WorkloadClient) => Promise<boolean>;
  /** @param steps the budget of a search */
  readonly judge: (history: KeyHistory, steps: number) => KeyVerdict;
  /** Whether the store is blamed even if a fault-free client already contradicts the judge. */
  readonly trusted: boolean;
  /** The place of the judge, which is named in that case otherwise; undefined if the judge is one of ours. */
  readonly suspect: ErrorOrigin | undefined;
}

/** A workload together with the type of what the handler of a design gets. */
export interface WorkloadOf<Operation> extends Workload {
  /** Never set. It only carries the type. */
  readonly operationType?: Operation;
}

export function findOperation(workload: Workload | undefined, name: string): WorkloadOperation | undefined {
  return workload?.operations.find((operation) => operation.name === name);
}
