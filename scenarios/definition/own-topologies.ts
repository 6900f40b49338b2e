import type { Topology } from "../../topologies/definition/topology.ts";

/** The user's own designs, by the path of their module. They are added before a run, and never change during one. */
class OwnTopologies {
  private readonly byPath = new Map<string, Topology>();

  add(path: string, topology: Topology): void {
    this.byPath.set(path, topology);
  }

  named(path: string): Topology | undefined {
    return this.byPath.get(path);
  }
}

export const ownTopologies = new OwnTopologies();
