import { topologies } from "../../scenarios/catalogue.ts";
import type { Topology } from "../../topologies/topology.ts";

/** The modes that promise as much as each design can, and those that many systems use. */
export const MAIN_DESIGNS: readonly Topology[] = [
  "single",
  "shared-disk:careful",
  "wal-stream:async",
  "wal-stream:semi",
  "wal-stream:semi:supervised",
  "raft:read-index",
  "sharded:read-index",
].flatMap((id) => topologies.get(id) ?? []);
