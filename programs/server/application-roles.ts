/**
 * Tells an application from its database. The options only suggest which is which: they look the same for a store that
 * has a coordinator or a monitor beside it. So the suggestion holds until the run refutes it.
 */
import type { Role } from "../../topologies/definition/topology.ts";

/** What the options of a design suggest. */
export interface Tiers {
  readonly applications: readonly string[];
  /** Those of the other nodes that have no replica, because no further node runs their program. */
  readonly loneDatabases: readonly string[];
  /** Whether the option `databases` has said which nodes are which. No run refutes that. */
  readonly isDeclared?: boolean;
}

/**
 * Returns undefined unless the databases are declared, or some node runs another program than all the nodes that clients ask.
 */
export function findTiers(
  nodes: readonly string[],
  asked: readonly string[],
  programOf: (node: string) => object,
  declared: readonly string[] = [],
): Tiers | undefined {
  const ownPrograms = new Set(asked.map(programOf));
  const isDeclared = declared.length > 0;
  const databases = isDeclared ? declared : nodes.filter((node) => !ownPrograms.has(programOf(node)));
  if (asked.length === 0 || databases.length === 0) return undefined;
  const isAlone = (node: string): boolean => nodes.filter((each) => programOf(each) === programOf(node)).length === 1;
  // A node that runs the application's program without being asked, such as a worker, is no database either.
  const workers = nodes.filter((node) => !asked.includes(node) && !databases.includes(node));
  return {
    applications: [...asked, ...workers],
    loneDatabases: databases.filter(isAlone),
    ...(isDeclared && { isDeclared }),
  };
}

export class ApplicationRoles {
  private readonly nodes: readonly string[];
  private tiers: Tiers | undefined;
  private readonly storing = new Set<string>();
  private readonly sent = new Map<string, number>();

  constructor(nodes: readonly string[], tiers: Tiers | undefined) {
    this.nodes = nodes;
    this.tiers = tiers;
  }

  /** Those that clients ask come first, in their order. */
  get applications(): readonly string[] {
    return this.tiers?.applications ?? [];
  }

  /** Returns undefined for a node that has the roles of replication. */
  findRole(node: string): Role | undefined {
    if (this.applications.includes(node)) return "application";
    return this.tiers?.loneDatabases.includes(node) === true ? "database" : undefined;
  }

  /** From now on, all nodes are ordinary members of a cluster, unless their roles are declared. */
  refute(): void {
    if (this.tiers?.isDeclared !== true) this.tiers = undefined;
  }

  noteStored(node: string): void {
    this.storing.add(node);
  }

  noteSent(node: string): void {
    this.sent.set(node, (this.sent.get(node) ?? 0) + 1);
  }

  /** Replicas and monitors connect to a store, whereas only clients connect to an application. */
  noteRequest(from: string, to: string): void {
    if (this.applications.includes(to) && this.nodes.includes(from)) this.refute();
  }

  /**
   * Call this when a node gets a change of the adapter check, and the returned function if that succeeds. An application
   * may write a log file, so a node counts as a store only if it also takes such a change without asking another node.
   */
  watchChange(node: string): () => void {
    const before = this.sent.get(node);
    return () => {
      if (this.storing.has(node) && this.sent.get(node) === before) this.refute();
    };
  }
}
