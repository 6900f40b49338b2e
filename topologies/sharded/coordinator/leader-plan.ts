/** Decides which leaders hand over their groups, so that all nodes lead about as many. */

/** The leader of a group, and the nodes that may take over from it. */
export interface GroupLeader {
  readonly group: number;
  readonly term: number;
  readonly node: string;
  readonly successors: readonly string[];
}

/** The leader of a term hands its group to another node. */
export interface LeaderMove {
  readonly group: number;
  readonly term: number;
  readonly from: string;
  readonly to: string;
}

/**
 * Plans transfers from nodes to others that lead at least two groups fewer. Two such nodes may have no group in common,
 * so a plan consists of chains, in which each node in between takes one group and gives up another.
 *
 * Every chain lowers the sum of the squares of the nodes' counts. Repeated plans therefore come to an end, and never
 * lead back to an earlier placement. A plan moves each group at most once.
 */
export function planLeaderMoves(leaders: readonly GroupLeader[]): LeaderMove[] {
  const chain = findChain(leaders);
  if (chain === undefined) return [];
  const after = leaders.map((leader) => {
    const move = chain.find(({ group }) => group === leader.group);
    return move === undefined ? leader : { ...leader, node: move.to, successors: [] };
  });
  return [...chain, ...planLeaderMoves(after)];
}

/** Finds a shortest chain that relieves one of the busiest nodes that can be relieved, by breadth-first search. */
function findChain(leaders: readonly GroupLeader[]): readonly LeaderMove[] | undefined {
  const ledBy = (node: string): GroupLeader[] => leaders.filter((leader) => leader.node === node);
  const countOf = (node: string): number => ledBy(node).length;
  const nodes = [...new Set(leaders.map(({ node }) => node))];
  for (let count = Math.max(0, ...nodes.map(countOf)); count >= 2; count--) {
    const busiest = nodes.filter((node) => countOf(node) === count);
    // The loop also visits the entries that it adds, so this map is the queue of the search.
    const chains = new Map<string, readonly LeaderMove[]>(busiest.map((node) => [node, []]));
    for (const [from, chain] of chains) {
      const moves = ledBy(from).flatMap(({ group, term, successors }) =>
        successors.map((to) => ({ group, term, from, to })),
      );
      for (const move of moves.sort((a, b) => countOf(a.to) - countOf(b.to))) {
        if (countOf(move.to) <= count - 2) return [...chain, move];
        if (!chains.has(move.to)) chains.set(move.to, [...chain, move]);
      }
    }
  }
  return undefined;
}
