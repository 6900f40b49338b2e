/** Plans changes of every kind that an adapter has, each with the read that shows whether it has taken effect once. */

import type { OperationName } from "../../../runs/plans/operation-table.ts";
import { supportedWorkloads } from "../../../runs/plans/supported-operations.ts";
import { keyedOperations } from "../../../runs/plans/workload-table.ts";
import type { PlannedOperation, WorkloadKind } from "../../kit.ts";
import { getMainWorkload, type ItemPlan, type KeyRead } from "../item-plan.ts";
import { pickInTurn } from "./members.ts";

export interface WatchedChange extends KeyRead {
  /** Gives the key the value that the change replaces. It must come first. */
  readonly preparation?: PlannedOperation;
  readonly change: PlannedOperation;
}

/** A workload stands for its simplest change of a new key. */
type ChangeKind = WorkloadKind | "overwrite" | "delete" | "cas" | "transfer";

/** A client can tell if one of these takes effect twice. */
const UNREPEATABLE: ReadonlySet<ChangeKind> = new Set(["counter", "list-append", "bank", "transfer", "cas"]);
const CUMULATIVE: readonly WorkloadKind[] = ["list-append", "counter"];
/** All values have one size, because a compare-and-set must know the size of the value that it expects. */
const BYTES = 24;

/** The kinds take turns, and each change has a key of its own, because a later value would hide a loss. */
export class Changes {
  readonly kinds: readonly ChangeKind[];
  private readonly builder: ItemPlan;
  private turn: number;

  constructor(builder: ItemPlan) {
    const { design, random } = builder;
    const workloads = new Set([getMainWorkload(design), ...supportedWorkloads(design)]);
    this.builder = builder;
    this.kinds = [...workloads].flatMap((workload): ChangeKind[] => {
      if (workload === "register") return [workload, "overwrite", ...this.keepDeclared(["delete", "cas"])];
      return workload === "bank" ? [workload, ...this.keepDeclared(["transfer"])] : [workload];
    });
    this.turn = random.below(this.kinds.length);
  }

  createNext(): WatchedChange {
    return this.create(pickInTurn(this.kinds, this.turn++));
  }

  /** Returns a change that must not take effect twice, or the next one if the adapter has none. */
  createUnrepeatable(): WatchedChange {
    const kinds = this.kinds.filter((kind) => UNREPEATABLE.has(kind));
    return kinds.length === 0 ? this.createNext() : this.create(this.builder.random.pick(kinds));
  }

  create(kind: ChangeKind): WatchedChange {
    const { builder } = this;
    const key = builder.createKey();
    if (kind === "transfer") {
      const to = builder.createKey();
      return {
        workload: "bank",
        preparation: { op: "deposit", keys: [key, to], amount: 2 },
        change: { op: "transfer", from: key, to, amount: 1 },
        read: { op: "read-accounts", keys: [key, to] },
      };
    }
    if (kind !== "overwrite" && kind !== "delete" && kind !== "cas") return this.createPlain(kind, key);
    const old = `v${builder.createSerial()}`;
    const preparation = { op: "write", key, value: old, bytes: BYTES } as const;
    const plain = { ...this.createPlain("register", key), preparation };
    if (kind === "overwrite") return plain;
    return { ...plain, change: kind === "delete" ? { op: "delete", key } : this.createSwap(key, old) };
  }

  /** Returns a function that plans one change after another of the same key, for clients that compete. */
  createRivals(workload = getMainWorkload(this.builder.design)): () => WatchedChange {
    const { builder } = this;
    const key = builder.createKey();
    const swaps = workload === "register" && this.kinds.includes("cas");
    return () => {
      const plain = this.createPlain(workload, key);
      if (!swaps || builder.random.chance(1, 2)) return plain;
      return { ...plain, change: { ...this.createSwap(key, null), expectsKnown: true } };
    };
  }

  /** Returns a workload whose changes build on each other, so that a later one cannot hide a loss, or else the main one. */
  chooseCumulative(): WorkloadKind {
    return CUMULATIVE.find((workload) => this.kinds.includes(workload)) ?? getMainWorkload(this.builder.design);
  }

  private createPlain(workload: WorkloadKind, key: string): WatchedChange {
    const { change, read } = keyedOperations(workload, BYTES, this.builder.createSerial());
    const scans = workload === "register" && this.keepDeclared(["scan"]).length > 0 && this.builder.random.chance(1, 4);
    return { workload, change: change(key), read: scans ? { op: "scan", from: key, limit: 1 } : read(key) };
  }

  private createSwap(key: string, from: string | null): Extract<PlannedOperation, { readonly op: "cas" }> {
    return { op: "cas", key, from, to: `v${this.builder.createSerial()}`, bytes: BYTES };
  }

  private keepDeclared<Name extends OperationName>(names: readonly Name[]): Name[] {
    const { operations } = this.builder.design;
    return names.filter((name) => operations?.some((declared) => declared === name) ?? true);
  }
}
