import type { Events, NoFields } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";
import type { CommonFields, Reported } from "../definition/fields.ts";

/** The events of the nodes on a shared disk, and of their operator. */
export type SharedDiskEvent = Events<{
  "operator-begins": { action: string; subject: string };
  "promotion-began": NoFields;
  "role-failed": { reason: string };
  "epoch-claimed": { epoch: number };
  "epoch-sealed": { epoch: number; by: number };
  "epoch-carried-on": { epoch: number; from: number };
  "epoch-followed": { epoch: number };
  "epoch-collected": { path: string; files: number };
  "epoch-collection-failed": { code: string; path: string };
  deposed: { epoch?: number; by: number | string | undefined };
  "reservation-taken": { from: string | undefined };
  "fence-unanswered": { code: string; reason: string };
  "lease-refused": { epoch: number; code: string };
  "lease-too-late": { epoch: number; tables: string };
  "notice-sent": { epoch: number; version: number; sequence: number };
  "change-noticed": { file: string | undefined };
  "watch-failed": { code: string; path: string };
  "refresh-failed": { code: string; reason: string };
  "get-began": { key: string };
  "get-retried": { key: string; attempt: number };
  "get-refused": { key: string; code: string };
  "get-served": { key: string; version: number };
}>;

export const trace = createTracer<SharedDiskEvent>();

/** The `fields` of a node's state. */
export type SharedDiskFields = CommonFields &
  Reported<{
    version: number;
    // Only a primary reports these. Tables are listed by number, as in "4,5,6".
    deposed: boolean;
    pinned: string;
    waiting: number;
    deleted: string;
    collecting: boolean;
    // Only a replica reports these.
    leased: string;
    forgotten: number;
    links: number;
    locked: boolean;
    writes: number;
  }>;
