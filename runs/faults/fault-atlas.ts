import {
  toleratedAs,
  toleratesKind,
  type FaultKind,
  type FaultModel,
} from "../../topologies/definition/fault-model.ts";
import { isMinorityOf, minorityOf, type Electorate } from "./electorates.ts";
import { definitionOf } from "./fault-table.ts";

/**
 * Records which faults hit which hosts, and decides whether another one would stay within the fault model. A
 * design's promises apply only to runs that its fault model allows. (The idea is from TigerBeetle's storage fault
 * atlas.)
 */
export class FaultAtlas {
  private readonly model: FaultModel;
  private readonly nodes: number;
  private readonly electorates: () => readonly Electorate[];
  /** For each kind, how many faults hit each host now. */
  private readonly injected = new Map<FaultKind, Map<string, number>>();
  /** Hosts that have ever suffered lasting damage. */
  private readonly damaged = new Set<string>();
  /** Hosts that count against every limit until they report that they have recovered. */
  private readonly recovering = new Set<string>();

  /**
   * @param nodes the number of nodes
   * @param electorates returns the sets of voters to which a limit of "minority" applies; without any, all nodes vote
   */
  constructor(model: FaultModel, nodes: number, electorates: FaultAtlas["electorates"] = () => []) {
    this.model = model;
    this.nodes = nodes;
    this.electorates = electorates;
  }

  /** Whether the fault model allows a kind of fault at all. */
  permits(kind: FaultKind): boolean {
    return kind === "operator" || toleratesKind(this.model, kind);
  }

  /**
   * Whether the fault model allows a fault to hit these hosts too.
   *
   * @param electorates fewer than half of each may be hit; default: the present ones
   */
  allows(kind: FaultKind, hosts: readonly string[], electorates = this.electorates()): boolean {
    // What an operator does on purpose is not a fault.
    if (kind === "operator") return true;
    const limit = this.model.within.get(toleratedAs(kind));
    if (limit === undefined) return false;
    if (limit === "any") return true;
    const already =
      definitionOf(kind).damage !== undefined
        ? this.damaged
        : new Set(this.injected.get(toleratedAs(kind))?.keys() ?? []);
    const all = new Set([...already, ...this.recovering, ...hosts]);
    if (limit !== "minority") return all.size <= limit;
    if (electorates.length === 0) return all.size <= minorityOf(this.nodes);
    // Check only electorates that one of the hosts belongs to: the others lose nothing.
    return isMinorityOf(
      electorates.filter((electorate) => electorate.some((host) => hosts.includes(host))),
      all,
    );
  }

  /** @param reportsRecovery whether {@link recovered} will be called for these hosts */
  began(kind: FaultKind, hosts: readonly string[], reportsRecovery = false): void {
    const { crash = false, damage } = definitionOf(kind);
    const awaitsRecovery = reportsRecovery && crash && this.model.within.get(toleratedAs(kind)) !== "any";
    const now = this.injected.get(toleratedAs(kind)) ?? new Map<string, number>();
    this.injected.set(toleratedAs(kind), now);
    for (const host of hosts) {
      now.set(host, (now.get(host) ?? 0) + 1);
      if (awaitsRecovery) this.recovering.add(host);
      else if (damage !== undefined) this.damaged.add(host);
    }
  }

  recovered(host: string): void {
    this.recovering.delete(host);
  }

  ended(kind: FaultKind, hosts: readonly string[]): void {
    const now = this.injected.get(toleratedAs(kind));
    if (now === undefined) return;
    for (const host of hosts) {
      const times = (now.get(host) ?? 0) - 1;
      if (times > 0) now.set(host, times);
      else now.delete(host);
    }
  }
}
