import { withOrigin } from "../../host/error-origin.ts";
import { toleratedAs, type FaultKind, type FaultModel } from "../../topologies/definition/fault-model.ts";
import type { CommonFields } from "../../topologies/definition/fields.ts";
import { NODES } from "../../topologies/definition/placement.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";
import type { Effect } from "./effect.ts";
import { futureElectorates, isMinorityOf, type Electorate, type MemberStep } from "./electorates.ts";
import { FaultAtlas } from "./fault-atlas.ts";
import type { Fault } from "./fault.ts";
import { definitionOf } from "./fault-table.ts";
import type { TargetCluster } from "./targets.ts";

/**
 * Decides whether a fault stays within the fault model, even when operators are changing the members of the cluster.
 */
export class FaultGuard {
  private readonly world: TargetCluster;
  private readonly model: FaultModel;
  /** Each group of machines has its own limits. */
  private readonly atlases = new Map<string, FaultAtlas>();
  private readonly nodes = new KnownNodes();
  /** The changes of members that operators are making. */
  private readonly steps = new Map<Effect, readonly MemberStep[]>();

  constructor(world: TargetCluster, model: FaultModel) {
    this.world = world;
    this.model = model;
    for (const [group, own] of model.groups ?? [[NODES, model]]) {
      const size = world.population.nodes.filter((host) => this.groupOf(host) === group).length;
      this.atlases.set(group, new FaultAtlas(own, size, () => this.electorates()));
    }
  }

  /** The last known state of every node that has not lost its disk since. */
  get known(): ReadonlyMap<string, NodeState> {
    return this.nodes.sample(this.world.population.states());
  }

  /** Nodes with damage on their disks, noticed or not, that have not become new members since. */
  get damaged(): ReadonlySet<string> {
    this.nodes.sample(this.world.population.states());
    return this.nodes.damaged;
  }

  /** Whether the fault model allows a kind of fault at all. */
  permits(kind: FaultKind): boolean {
    return [...this.atlases.values()].some((atlas) => atlas.permits(kind));
  }

  /** Whether the fault model allows a kind of fault on these hosts now, whatever its settings are. */
  allowsKind(kind: FaultKind, hosts: readonly string[]): boolean {
    return this.isWithinLimits(kind, hosts);
  }

  /** Whether the fault model allows a fault to hit these hosts now. */
  allows(fault: Fault, hosts: readonly string[]): boolean {
    this.noteRecoveries();
    const own = this.stepsOf(fault, hosts);
    // Operators do not check disks before they change members, so count hidden damage too: every electorate that can
    // follow must survive it.
    if (own.length > 0) return isMinorityOf(this.electorates([...this.stepsUnderWay, ...own]), this.damaged);
    const { damage } = definitionOf(fault.kind);
    const vital = damage === undefined ? [] : (this.model.vitalDisks?.(this.known) ?? []);
    if (vital.some((host) => hosts.includes(host))) return false;
    const steps = damage === "hidden" ? this.stepsUnderWay : [];
    return this.isWithinLimits(fault.kind, hosts, this.electorates(steps)) && this.isToleratedNow(fault.kind, hosts);
  }

  /** Whether the fault model allows a fault that is addressed to a node to hit the shared disk. */
  allowsOnSharedDisk(fault: Fault): boolean {
    const { localDisks, population } = this.world;
    const definition = definitionOf(fault.kind);
    const destroys = definition.damage !== undefined && !definition.isCleanFailure(fault);
    // A design with both kinds of disks usually survives damage to a node's own disk by relying on the shared one.
    if (destroys && localDisks.size > 0) return false;
    return this.allows(fault, population.nodes);
  }

  /** Whether a fault is injected although the fault model lacks it, and the nodes must then keep their data but need not serve. */
  testsOnlyData(fault: Fault): boolean {
    return this.world.meetsDroppedPages === true && fault.kind === "sync-failure" && fault.mode === "marked-clean";
  }

  /** Records the state of all nodes before a fault stops some of them: their state counts until they return. */
  beforeInjection(): void {
    this.nodes.sample(this.world.population.states());
  }

  began(fault: Fault, effect: Effect): void {
    const { damage } = definitionOf(fault.kind);
    for (const host of effect.hosts) {
      if (damage === "erased") this.nodes.forget(host);
      if (damage === "hidden") this.nodes.markDamaged(host);
    }
    // The server of a shared disk can crash too, but it reports nothing.
    const areNodes = effect.hosts.every((host) => this.world.population.nodes.includes(host));
    for (const [group, hosts] of this.divide(effect.hosts))
      this.atlases.get(group)?.began(fault.kind, hosts, areNodes && this.world.reportsRecovery);
    const steps = this.stepsOf(fault, effect.hosts);
    if (steps.length > 0) this.steps.set(effect, steps);
  }

  ended(fault: Fault, effect: Effect): void {
    for (const [group, hosts] of this.divide(effect.hosts)) this.atlases.get(group)?.ended(fault.kind, hosts);
    this.steps.delete(effect);
  }

  private isWithinLimits(kind: FaultKind, hosts: readonly string[], electorates?: readonly Electorate[]): boolean {
    // The minority of a design's group is one of all its machines, whoever votes among the nodes.
    return this.divide(hosts).every(
      ([group, own]) => this.atlases.get(group)?.allows(kind, own, group === NODES ? electorates : []) === true,
    );
  }

  /** Divides the hosts of a fault by their groups. The model of the nodes decides about a fault without any hosts. */
  private divide(hosts: readonly string[]): [group: string, hosts: string[]][] {
    const groups = new Set(hosts.length === 0 ? [NODES] : hosts.map((host) => this.groupOf(host)));
    return [...groups].map((group) => [group, hosts.filter((host) => this.groupOf(host) === group)]);
  }

  private groupOf(host: string): string {
    return this.world.population.groups?.get(host) ?? NODES;
  }

  /** Asks the design. An operator's action and a fault of clients alone need no tolerance. */
  private isToleratedNow(kind: FaultKind, hosts: readonly string[]): boolean {
    const { allows } = this.model;
    if (allows === undefined || kind === "operator" || hosts.length === 0) return true;
    const answer: unknown = allows({ kind: toleratedAs(kind), hosts: [...hosts] }, this.world.population.states());
    if (typeof answer === "boolean") return answer;
    // A forgotten `return` would withhold faults unnoticed, and a promise would allow them all.
    throw withOrigin(
      new TypeError(`'faultModel.allows' must return true or false, not ${previewValue(answer)}`),
      allows,
    );
  }

  private noteRecoveries(): void {
    for (const [host, { fields }] of this.world.reportsRecovery === true ? this.world.population.states() : []) {
      if ((fields as CommonFields).recovered === true) this.atlases.get(this.groupOf(host))?.recovered(host);
    }
  }

  private get stepsUnderWay(): MemberStep[] {
    return [...this.steps.values()].flat();
  }

  private stepsOf(fault: Fault, hosts: readonly string[]): MemberStep[] {
    if (fault.kind !== "operator") return [];
    const change = this.world.actions.get(fault.action)?.members;
    return change === undefined ? [] : hosts.map((host) => ({ host, change }));
  }

  /** Returns the current sets of voters, and the sets that the given membership changes can lead to. */
  private electorates(steps: readonly MemberStep[] = []): readonly Electorate[] {
    const { electorates, population } = this.world;
    return futureElectorates(electorates?.(this.known) ?? [], steps, population.nodes);
  }
}

/** Remembers the last state of each node, also while it is down, until it loses its disk. */
export class KnownNodes {
  private readonly states = new Map<string, NodeState>();
  /** Hosts with damage on their disks, each with the identity that it had when the damage came. */
  private readonly damageIdentities = new Map<string, string | undefined>();

  /** @param states of the nodes that are up */
  sample(states: ReadonlyMap<string, NodeState>): ReadonlyMap<string, NodeState> {
    for (const [host, state] of states) {
      // A node that is still finding out its role may turn out to be what it was before.
      if (state.ready || state.role !== "none" || !this.states.has(host)) this.states.set(host, state);
    }
    // Return a new map each time, because callers may cache their results by the identity of the map.
    return new Map(this.states);
  }

  /** Call when a node has lost its disk. */
  forget(host: string): void {
    this.states.delete(host);
  }

  /** Call when data on a node's disk was damaged. */
  markDamaged(host: string): void {
    this.damageIdentities.set(host, this.states.get(host)?.identity);
  }

  /** Nodes with damage on their disks, noticed or not, that still have the identity that they had when it came. */
  get damaged(): ReadonlySet<string> {
    const damaged = [...this.damageIdentities].filter(
      ([host, identity]) => this.states.get(host)?.identity === identity,
    );
    return new Set(damaged.map(([host]) => host));
  }
}
