/** The cells of the table of hazards that have a real counterpart. */
import type { Harm } from "../../runs/judge/data-outcome.ts";
import { etcd } from "./etcd.ts";
import { postgreSql } from "./postgresql.ts";

const POSTGRESQL = { programs: ["postgres", "initdb"], conda: "postgresql=18.6", debian: "postgresql" } as const;
const ETCD = { programs: ["etcd"], conda: "etcd=3.4.16", debian: "etcd-server" } as const;

const ROWS = [
  { row: 4, topology: "wal-stream:async", server: POSTGRESQL, start: postgreSql("async", "newest") },
  { row: 5, topology: "wal-stream:semi:as-written", server: POSTGRESQL, start: postgreSql("sync", "first") },
  { row: 6, topology: "wal-stream:semi", server: POSTGRESQL, start: postgreSql("sync", "newest") },
  { row: 8, topology: "raft:local-reads", server: ETCD, start: etcd("serializable") },
  { row: 9, topology: "raft:read-index", server: ETCD, start: etcd("linearizable") },
] as const;

const COLUMNS = [
  { column: "C", scenario: "primary-partition", fault: "partition" },
  { column: "D", scenario: "primary-crash", fault: "crash" },
] as const;

/** The harms that only one side shows, in alphabetical order. docs/designs.md must give the cause of each. */
const DIFFERENCES: Record<string, { readonly onlyReal?: Harm[]; readonly onlySimulated?: Harm[] }> = {
  // PostgreSQL's former primary restarts as a primary. It then also shows the commit that no standby has received.
  D4: { onlyReal: ["stale-reads"] },
  D5: { onlyReal: ["stale-reads", "wrong-answers"] },
  D6: { onlyReal: ["stale-reads", "wrong-answers"] },
  // A simulated node answers as soon as it has restarted, and a member of etcd only when it has caught up.
  D8: { onlySimulated: ["stale-reads"] },
};

export const CELLS = ROWS.flatMap(({ row, ...system }) =>
  COLUMNS.map(({ column, ...hazard }) => {
    const name = `${column}${row}`;
    return { name, ...system, ...hazard, difference: { onlyReal: [], onlySimulated: [], ...DIFFERENCES[name] } };
  }),
);

export type Cell = (typeof CELLS)[number];
