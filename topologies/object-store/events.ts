import type { Events, NoFields } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";
import type { ReplicationEvent } from "../replication/events.ts";

/** The events of both modes on the object store. */
export type ObjectStoreEvent = Events<{
  "log-uploaded": { epoch: number; first: number; lsn: number };
  /** The node has put the seal that ends `epoch`, at entry `lsn`. */
  "log-sealed": { epoch: number; lsn: number };
  /** The primary of `epoch` has found the place of entry `lsn` taken. */
  "writer-fenced": { epoch: number; lsn: number };
  "checkpoint-published": { lsn: number; files: number };
  "checkpoint-abandoned": { reason: string };
  /** Of the log, only objects up to entry `lsn` are deleted. */
  "objects-collected": { objects: number; lsn: number };
  "restore-awaited": NoFields;
}>;

export const trace = createTracer<ObjectStoreEvent | ReplicationEvent>();
