import type { Events } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";

/** The events of the replicated log and of full copies, which WAL streaming and Raft share. */
export type ReplicationEvent = Events<{
  "cluster-founded": { cluster: number | string };
  applied: { epoch: number; lsn: number };
  "log-failed": { log: string; reason: string; written: number; synced: number };
  "log-truncated": { log: string; epoch: number; lsn: number };
  "log-trimmed": { log: string; first: number };
  "log-reset": { log: string; epoch: number; lsn: number };
  "full-sync-began": { replica: string; reason: string };
  "full-sync-sent": { replica: string; lsn: number; files: number; bytes: number; taken?: boolean };
  "full-sync-received": { lsn: number; generation: number };
  "full-sync-installed": { generation: number; lsn: number | undefined; term?: number };
}>;

export const trace = createTracer<ReplicationEvent>();
