import type { Events } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";
import type { CommonFields, Reported } from "../definition/fields.ts";
import type { ReplicationEvent } from "../replication/events.ts";

/** The events of a member of a Raft group. */
export type RaftEvent = Events<{
  "became-leader": { role: string; term: number; leader: string | undefined; reason: string | undefined; last: number };
  "lease-read": { term: number };
  "membership-changed": { voters: string; learners: string };
  "node-joined": { member: string };
  "node-is-spare": { member: string };
  "node-removed": { member: string };
  "disk-was-lost": { member: string | undefined };
  "data-damaged": { reason: string };
  "damaged-data-kept": { generation: number };
  "frame-dropped": { from: string; fault: string };
}>;

export const trace = createTracer<RaftEvent | ReplicationEvent>();

/** The `fields` of a node's state. */
export type RaftFields = CommonFields & Reported<{ member: string; term: number; leader: string; commit: number }>;
