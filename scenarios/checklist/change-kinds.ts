/** Plans each kind of change that a design has. The profile and the items use the same steps, so they see the same requests. */

import { definitionOfOperation, PLANNED_NAMES, type OperationName } from "../../runs/plans/operation-table.ts";
import type { ClientWorkload, PlannedOperation } from "../../runs/plans/plan.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { WORKLOADS } from "../../runs/plans/workload-table.ts";
import { drawOperation, sourcesOf } from "../../runs/workloads/fit-plan.ts";
import { NamedStream } from "../../sim/random.ts";
import { isReadOnly } from "../../topologies/operations/operation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { findOperation, type WorkloadOperation } from "../../topologies/definition/workload.ts";

type Declared = Pick<Topology, "operations" | "workload">;

export interface ChangeKind {
  /** The name of a built-in operation, or of one of the design's workload. */
  readonly op: string;
  /** Whether the key has data already. An application often takes another path for a new key. */
  readonly isPrepared: boolean;
}

/** A kind of change that has succeeded. */
export interface ProfiledChange extends ChangeKind {
  /** How often the application has written to its connections; see `REQUEST_SENT`. */
  readonly requests: number;
}

/** These change nothing on a new key. */
const NEEDING_DATA: ReadonlySet<string> = new Set(["delete", "transfer"]);
const VALUE_BYTES = 12;

/** The changes that reveal most come first: a value that is written twice, or in the wrong order, seldom shows. */
export function listChangeKinds(design: Declared): ChangeKind[] {
  const names = listChangeNames(design);
  const onNewKeys = names.filter((op) => design.workload !== undefined || !NEEDING_DATA.has(op));
  return [...onNewKeys.map((op) => ({ op, isPrepared: false })), ...names.map((op) => ({ op, isPrepared: true }))];
}

/** A change that sends as many requests for a key with data as for a new key probably runs the same code for both. */
export function hasOwnPath(change: ProfiledChange, all: readonly ProfiledChange[]): boolean {
  return all.find(({ op, requests }) => op === change.op && requests === change.requests) === change;
}

function listChangeNames(design: Declared): string[] {
  const { workload, operations = [] } = design;
  if (workload !== undefined)
    return workload.operations.flatMap(({ name, readOnly, weight }) => (readOnly || weight === 0 ? [] : name));
  const supported: readonly ClientWorkload[] = supportedWorkloads(design);
  const changes = PLANNED_NAMES.filter((op) => operations.some((declared) => declared === op)).filter((op) => {
    const definition = definitionOfOperation(op);
    return supported.includes(definition.workload) && !isReadOnly(definition.example("key", 1, VALUE_BYTES));
  });
  const isBlind = (op: string): number => Number(op === "write" || op === "delete");
  return changes.toSorted((a, b) => isBlind(a) - isBlind(b));
}

/** Creates the operations with which a run tests one kind of change. */
export class ChangeSource {
  readonly workload: ClientWorkload;
  private readonly design: Declared;
  private readonly kind: ChangeKind;
  private readonly createSerial: () => number;

  constructor(design: Declared, kind: ChangeKind, createSerial: () => number) {
    this.design = design;
    this.kind = kind;
    this.createSerial = createSerial;
    this.workload = design.workload === undefined ? definitionOfOperation(kind.op as OperationName).workload : "custom";
  }

  /**
   * Returns what a client does before the change. It ends with the same change of another key, so that the application
   * has opened its connection and prepared its statements, which would add requests.
   */
  prepare(key: string, spareKey: string): PlannedOperation[] {
    return [...this.fill(key), ...this.createReads(key), this.createChange(spareKey)];
  }

  /** Gives a key its data, if the kind of change needs any. */
  fill(key: string): PlannedOperation[] {
    const { design, workload, kind } = this;
    const simplest = workload === "custom" ? design.workload?.probe.name : WORKLOADS[workload].change;
    return kind.isPrepared ? [this.create(simplest as string, key, "earlier")] : [];
  }

  /**
   * @param variant selects the arguments of a workload's operation. Equal ones compete best, as two bookings of one seat
   *   do, so they are the default
   */
  createChange(key: string, variant = "usual"): PlannedOperation {
    return this.create(this.kind.op, key, variant);
  }

  /** A workload may have no read. */
  createReads(key: string): PlannedOperation[] {
    const { design, workload } = this;
    if (workload !== "custom") return WORKLOADS[workload].reads([key]);
    const read = design.workload?.operations.find(({ isFinalRead }) => isFinalRead);
    return read === undefined ? [] : [this.create(read.name, key, "usual")];
  }

  private create(op: string, key: string, variant: string): PlannedOperation {
    const serial = this.createSerial();
    if (this.workload !== "custom") return definitionOfOperation(op as OperationName).example(key, serial, VALUE_BYTES);
    const operation = findOperation(this.design.workload, op) as WorkloadOperation;
    return drawOperation(operation, key, sourcesOf(new NamedStream(`changes/${op}/${variant}`), `v${serial}`));
  }
}
