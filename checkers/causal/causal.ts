import { refuseAbove } from "../support/bound.ts";
import { describeCycle, type CycleStep } from "../cycle.ts";
import { describeKey, describeValue } from "../support/describe-value.ts";
import { components, cyclicComponents } from "../graph/components.ts";
import { DigraphBuilder, inducedSubgraph, type Digraph } from "../graph/digraph.ts";
import { shortestRing, type RingEdge } from "../graph/shortest-ring.ts";
import { topologicalOrder } from "../graph/topological-order.ts";
import type { HistoryValue, Operation } from "../history.ts";
import { leftBy } from "../registers.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "../support/violation-log.ts";
import { causalHistory, type CausalHistory } from "./causal-history.ts";
import { CausalOrder, comesBefore, lastChange, MAX_CLOCK_ENTRIES } from "./causal-order.ts";
import { SessionView, type Overwritten } from "./session-view.ts";

/**
 * The definition of causal consistency to check:
 *
 * - "causal-consistency": no read contradicts the causal order. All definitions include this.
 * - "causal-memory": in addition, each session can order everything it saw (Ahamad et al., 1995).
 * - "causal-convergence": in addition, all sessions can agree on one order of concurrent changes.
 *
 * The last two each imply the first, but neither implies the other.
 */
export type CausalModel = "causal-consistency" | "causal-memory" | "causal-convergence";

export interface CausalOptions extends ReportOptions {
  /** Default: "causal-consistency". */
  readonly model?: CausalModel | undefined;
  /** The value of every register before its first write. Default: null. */
  readonly initial?: HistoryValue | undefined;
}

const PROCESS = 1;
const READS_FROM = 2;
const CONFLICT = 4;

/** The maximum number of edges between conflicting changes. */
const MAX_CONFLICTS = 50_000_000;
/** The maximum work on the views of sessions, counted in clock entries. */
const VIEW_BUDGET = 2_000_000_000;

/**
 * Checks registers for the bad patterns that causal consistency forbids (Bouajjani et al., "On Verifying Causal
 * Consistency", POPL 2017, tables 2 and 3). Each value may be written only once.
 *
 * Kinds of violation are the names of the patterns: "ThinAirRead", "CyclicCO", "WriteCOInitRead" and "WriteCORead".
 * Causal memory adds "CyclicHB" and "WriteHBInitRead", causal convergence adds "CyclicCF". The added patterns are
 * searched for only if none of the first four was found.
 *
 * Real time is ignored. If several deletes, or a delete and the initial value, can explain a read, the read is not
 * reported. The time is linear in operations times sessions. Causal memory takes polynomial time, and the verdict is
 * "unknown" if its budget runs out.
 *
 * @throws HistoryError if a value is written twice to one key
 * @throws BoundError if there are too many operations and sessions
 */
export function checkCausal(operations: readonly Operation[], options: CausalOptions = {}): CountedResult {
  const log = new ViolationLog(options);
  const history = causalHistory(operations, options.initial ?? null);
  const { model = "causal-consistency" } = options;
  return new CausalJudge(history, log).judge(model);
}

class CausalJudge {
  protected readonly history: CausalHistory;
  protected readonly log: ViolationLog;

  constructor(history: CausalHistory, log: ViolationLog) {
    this.history = history;
    this.log = log;
  }

  judge(model: CausalModel): CountedResult {
    const { readsFrom } = this.history;
    readsFrom.forEach((origin, read) => {
      if (origin === "nothing") this.reportRead("ThinAirRead", read, []);
    });
    const graph = this.dependencies([]).build();
    if (this.reportCycles("CyclicCO", graph)) return this.log.result();
    const order = new CausalOrder(this.history, topologicalOrder(graph, -1));
    this.judgeReads(order);
    if (this.log.kinds().length > 0) return this.log.result();
    if (model === "causal-convergence") this.judgeConvergence(order);
    const done = model !== "causal-memory" || this.judgeViews(order);
    return this.log.result(done ? undefined : { id: "unknown-causal-memory", params: { budget: VIEW_BUDGET } });
  }

  /** Reports reads of values that had already been overwritten in the causal order. */
  protected judgeReads(order: CausalOrder): void {
    const { readsFrom, register, changes } = this.history;
    readsFrom.forEach((origin, read) => {
      if (origin !== "initial" && typeof origin !== "number") return;
      for (const same of changes[register[read] as number] ?? []) {
        const change = lastChange(this.history, order, same, read);
        if (change === undefined || change === origin) continue;
        if (origin === "initial") {
          this.reportRead("WriteCOInitRead", read, [change]);
          return;
        }
        if (comesBefore(this.history, order, origin, change)) {
          this.reportRead("WriteCORead", read, [change, origin]);
          return;
        }
      }
    });
  }

  /** Reports cycles in the union of the causal order and the order of conflicting changes that the reads imply. */
  protected judgeConvergence(order: CausalOrder): void {
    const { readsFrom, register, changes } = this.history;
    const conflicts: Overwritten[] = [];
    readsFrom.forEach((origin, read) => {
      if (typeof origin !== "number") return;
      for (const same of changes[register[read] as number] ?? []) {
        const change = lastChange(this.history, order, same, read);
        if (change === undefined || change === origin || comesBefore(this.history, order, change, origin)) continue;
        conflicts.push({ earlier: change, later: origin, read });
        refuseAbove("conflicting changes", conflicts.length, MAX_CONFLICTS);
      }
    });
    this.reportCycles("CyclicCF", this.dependencies(conflicts).build());
  }

  /** Checks that each session can order everything it saw. Returns false if the budget ran out. */
  protected judgeViews(order: CausalOrder): boolean {
    const { operations, session, sessions, readsFrom } = this.history;
    const entries = operations.length * sessions;
    refuseAbove("entries of vector clocks", entries, MAX_CLOCK_ENTRIES);
    const clocks = new Int32Array(entries);
    const last = new Int32Array(sessions).fill(-1);
    const reads: number[][] = Array.from({ length: sessions }, () => []);
    operations.forEach((_, number) => {
      const own = session[number] as number;
      last[own] = number;
      if (readsFrom[number] !== undefined) reads[own]?.push(number);
    });
    const budget = { left: VIEW_BUDGET };
    for (let own = 0; own < sessions; own++) {
      const ownReads = reads[own] ?? [];
      if (ownReads.length === 0) continue;
      const view = new SessionView(this.history, order, clocks, ownReads, last[own] as number);
      const found = view.contradiction(budget);
      if (found === "unknown") return false;
      if (found === undefined) continue;
      if (found.kind === "initial") this.reportRead("WriteHBInitRead", found.read, [found.change]);
      else this.reportCycles("CyclicHB", this.dependencies(found.edges).build());
    }
    return true;
  }

  /**
   * Builds a graph of process order, reads-from and the given conflicts. The note of a conflict edge is the read that
   * implies it.
   */
  protected dependencies(conflicts: readonly Overwritten[]): DigraphBuilder {
    const { operations, previous, readsFrom } = this.history;
    const builder = new DigraphBuilder(operations.length);
    operations.forEach((_, number) => {
      const [before, origin] = [previous[number] as number, readsFrom[number]];
      if (before !== -1) builder.addEdge(before, number, PROCESS, -1);
      if (typeof origin === "number") builder.addEdge(origin, number, READS_FROM, -1);
    });
    for (const { earlier, later, read } of conflicts) builder.addEdge(earlier, later, CONFLICT, read);
    return builder;
  }

  /** Reports a shortest cycle of each cyclic component. Returns false if there is none. */
  protected reportCycles(kind: string, graph: Digraph): boolean {
    const cyclic = cyclicComponents(components(graph, -1));
    for (const members of cyclic) {
      this.log.add(kind, () => {
        const ring = shortestRing(inducedSubgraph(graph, members), 2);
        const cycle = ring.map((edge) => this.explain(edge, members));
        const involved = ring.map(({ from }) => this.operation(members[from] as number));
        return {
          operations: involved.map(({ index }) => index),
          message: {
            id: `anomaly-${kind}`,
            params: {
              cycle: describeCycle(cycle),
              processes: involved.map(({ process }) => process).join(", "),
              from: involved.reduce((min, { invoked }) => Math.min(min, invoked), Infinity),
              to: involved.reduce((max, { invoked }) => Math.max(max, invoked), -Infinity),
            },
          },
          cycle,
        };
      });
    }
    return cyclic.length > 0;
  }

  protected explain({ from, to, label, note }: RingEdge, members: Int32Array): CycleStep {
    const [before, after] = [this.operation(members[from] as number), this.operation(members[to] as number)];
    const ends = { from: before.index, to: after.index };
    if (label === PROCESS) {
      const message = { id: "step-process", params: { ...ends, process: before.process } };
      return { ...ends, relation: "process", key: undefined, message };
    }
    const params = {
      ...ends,
      key: describeKey(before.key),
      value: describeValue(leftBy(label === READS_FROM ? before : after)),
    };
    if (label === READS_FROM) return { ...ends, relation: "wr", key: before.key, message: { id: "step-wr", params } };
    const message = { id: "step-ww-seen", params: { ...params, read: this.operation(note).index } };
    return { ...ends, relation: "ww", key: before.key, message };
  }

  /** Reports a read with the changes that contradict it, starting with the change it missed. */
  protected reportRead(kind: string, read: number, changes: readonly number[]): void {
    this.log.add(kind, () => {
      const { index, process, key, value, invoked } = this.operation(read);
      const [missed, origin] = changes.map((change) => this.operation(change));
      return {
        operations: [index, ...changes.map((change) => this.operation(change).index)],
        message: {
          id: `anomaly-${kind}`,
          params: {
            process,
            key: describeKey(key),
            value: describeValue(value),
            time: invoked,
            ...(missed === undefined
              ? {}
              : { writer: missed.process, newer: describeValue(leftBy(missed)), since: missed.invoked }),
            ...(origin === undefined ? {} : { overwritten: origin.process }),
          },
        },
      };
    });
  }

  protected operation(number: number): Operation {
    return this.history.operations[number] as Operation;
  }
}
