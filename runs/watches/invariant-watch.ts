import { isOfEngine } from "../../engine/base/events.ts";
import type { Statement } from "../../host/host.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { TraceSink } from "../../sim/trace.ts";
import type {
  ClockReadings,
  DurableDirectory,
  Speaker,
  StepInvariant,
  StepWatch,
} from "../../topologies/definition/step-invariant.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import type { InvariantCount } from "../results/tested.ts";
import { TraceWatch } from "./trace-watch.ts";

/** A step invariant that did not hold. */
export interface BrokenInvariant {
  readonly name: string;
  /** True time. */
  readonly time: number;
  /** What was wrong: a message id and its parameters. */
  readonly event: TraceEvent;
}

/** The disks that statements are compared with: see {@link Speaker}. */
export interface WatchedDisks {
  durable(host: string, mount: "local" | "shared", directory: string): DurableDirectory;
  mislead(host: string): boolean;
}

/** The nodes whose states invariants read. */
export interface WatchedNodes {
  /** Their hosts. What clients and operators do changes no node's state. */
  readonly hosts: Iterable<string>;
  /** The nodes' clocks. Only invariants about rights that expire, such as leases, need them. */
  readonly clocks?: ClockReadings;
  /** Returns the true time, at which statements are made. */
  readonly now?: () => number;
  /** The nodes' disks. Without them, the statements of nodes are not checked. */
  readonly disks?: WatchedDisks;
  /** See `Topology.tracesChanges`. Default false. */
  readonly tracesChanges?: boolean | undefined;
  /**
   * Whether each node has its own copy of the data. If so, the storage engine's events, which are most of the trace,
   * cannot affect other nodes and trigger no check. Default false.
   */
  readonly replicated?: boolean;
}

interface NamedWatch {
  readonly name: string;
  readonly watch: StepWatch;
}

/**
 * Checks a topology's invariants after each step that may have changed a node's state and at the end of the run, and
 * passes the trace on. Only the first violation of each invariant is kept: later ones follow from it.
 */
export class InvariantWatch extends TraceWatch {
  readonly broken: BrokenInvariant[] = [];
  private readonly all: readonly NamedWatch[];
  private watches: readonly NamedWatch[];
  /** The hosts whose every step is followed by a check, whether it traced something or not. */
  private readonly untraced: ReadonlySet<string> | undefined;
  private readonly clocks: ClockReadings | undefined;
  private readonly now: (() => number) | undefined;
  private readonly disks: WatchedDisks | undefined;
  private readonly witnesses: readonly StepWatch[];
  /** The first untrue statement that each watch has found. It is reported at the end of its step. */
  private readonly untrue = new Map<StepWatch, TraceEvent>();
  private due = false;
  private before: ReadonlyMap<string, NodeState> | undefined;

  constructor(sink: TraceSink, invariants: readonly StepInvariant[], nodes: WatchedNodes) {
    const { tracesChanges = false, replicated = false } = nodes;
    const own = new Set(nodes.hosts);
    super(sink, ({ incarnation, host, data }) => {
      if (incarnation > 0 && own.has(host) && !(replicated && isOfEngine(data))) this.due = true;
    });
    this.clocks = nodes.clocks;
    this.untraced = tracesChanges ? undefined : own;
    this.all = invariants.map((invariant) => ({ name: invariant.name, watch: invariant.watch() }));
    this.watches = this.all;
    this.now = nodes.now;
    this.disks = nodes.disks;
    this.witnesses = this.watches.map(({ watch }) => watch).filter((watch) => watch.witness !== undefined);
  }

  override witness(host: string, statement: Statement, root = "", group?: number): void {
    const { disks, witnesses, untrue } = this;
    if (disks === undefined || witnesses.length === 0) return;
    const speaker: Speaker = {
      host,
      group,
      time: this.now?.() ?? 0,
      durable: (mount, directory) => disks.durable(host, mount, root + directory),
      isMisled: () => disks.mislead(host),
    };
    for (const watch of witnesses) {
      const event = watch.witness?.(statement, speaker);
      if (event === undefined || untrue.has(watch)) continue;
      untrue.set(watch, event);
      this.due = true;
    }
  }

  /** Returns a count of 1 or 0 for each invariant that can tell whether it has observed anything in this run. */
  observations(): InvariantCount[] {
    return this.all.flatMap(({ name, watch: { hasObserved } }) =>
      hasObserved === undefined ? [] : { name, count: Number(hasObserved) },
    );
  }

  /** Call this between two steps. @param host whose code ran in the last step; undefined if none did */
  stepped(host: string | undefined, time: number, states: () => ReadonlyMap<string, NodeState>): void {
    if (this.due || (host !== undefined && this.untraced?.has(host) === true)) this.check(time, states);
  }

  /** Checks the invariants now, whatever the last step was. Call this when the run has ended. */
  check(time: number, states: () => ReadonlyMap<string, NodeState>): void {
    this.due = false;
    if (this.watches.every(({ watch }) => watch.skipsSteps === true && !this.untrue.has(watch))) return;
    const nodes = states();
    for (const each of this.watches) {
      const untrue = this.untrue.size === 0 ? undefined : this.untrue.get(each.watch);
      const event = untrue ?? each.watch.check(nodes, this.before, this.clocks);
      if (event === undefined) continue;
      this.broken.push({ name: each.name, time, event });
      this.watches = this.watches.filter((other) => other !== each);
    }
    this.before = nodes;
  }
}
