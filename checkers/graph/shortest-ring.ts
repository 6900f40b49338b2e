import type { Digraph } from "./digraph.ts";
import { ShortestWalks } from "./shortest-path.ts";

/** The number of edges to examine in search of a shorter cycle after the first was found. */
const SEARCH_EDGES = 2_000_000;

/** An edge of a cycle. */
export interface RingEdge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
  readonly note: number;
}

/**
 * Finds a shortest cycle of a strongly connected graph, starting at its smallest node. In a very large graph, the
 * search ends early and the cycle may not be the shortest.
 *
 * @param min stop as soon as a cycle has this length
 */
export function shortestRing(graph: Digraph, min: number): RingEdge[] {
  const walks = new ShortestWalks(graph, { mask: -1, apart: 0, joints: 0, between: graph.size });
  const budget = { left: SEARCH_EDGES };
  let best: RingEdge[] = [];
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.offsets[node] as number; edge < (graph.offsets[node + 1] as number); edge++) {
      if ((best.length > 0 && best.length <= min) || budget.left < 0) return fromMin(best);
      const limit = best.length === 0 ? Infinity : best.length - 1;
      const found = walks.around(edge, node, limit, best.length === 0 ? { left: Infinity } : budget);
      if (found === undefined) continue;
      let from = node;
      best = found.map((one) => {
        const to = graph.targets[one] as number;
        const ringEdge = { from, to, label: graph.labels[one] as number, note: graph.notes[one] as number };
        from = to;
        return ringEdge;
      });
    }
  }
  return fromMin(best);
}

function fromMin(ring: readonly RingEdge[]): RingEdge[] {
  let min = 0;
  ring.forEach(({ from }, at) => {
    if (from < (ring[min]?.from ?? Infinity)) min = at;
  });
  return [...ring.slice(min), ...ring.slice(0, min)];
}
