import { topologies } from "../../../topologies/families.ts";

/**
 * All topologies in which a single client that waits for each answer reads its own writes if nothing fails. The
 * document's versions of Raft and of the sharded cluster are excluded, because they answer reads from any node.
 */
export const inOrder = [...topologies.values()].filter(
  ({ id }) => !["raft:local-reads", "raft:as-written", "sharded:as-written"].includes(id),
);

/** The topologies among them that have one order for all writes. In a sharded cluster, each group has its own. */
export const inOneOrder = inOrder.filter(({ id }) => !id.startsWith("sharded:"));
