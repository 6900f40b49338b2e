import type { Events } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";
import type { CommonFields, Reported } from "../definition/fields.ts";
import type { ShardCommand } from "./command.ts";
import type { Procedure } from "./coordinator/shard-map.ts";

/** The events of a sharded cluster, apart from those of its Raft groups. */
export type ShardedEvent = Events<{
  "replica-began": { group: number };
  "replica-ended": { group: number };
  "shard-change-requested": { procedure: number; what: Procedure["kind"] | undefined };
  "shard-change-began": { procedure: number; what: Procedure["kind"] };
  "shard-map-changed": { generation: number; procedure: number; what: Procedure["kind"]; phase: string };
  "change-cleaned": { group: number; what: "decision" | "lock"; keys: string };
  "leader-balanced": { group: number; to: string };
  "hot-key": { token: string };
}>;

/** The outcome of a command that a group has applied. Only recorded runs have these events. */
export type CommandEvent = Readonly<{
  kind: `shard-${ShardCommand["do"] | "give-up" | "refused"}`;
  command: ShardCommand["do"];
  entry: number;
  keys: string;
  tokens: string;
  from?: string;
  to?: string | undefined;
  end?: string;
  epoch?: number | undefined;
  owner?: number | undefined;
  change?: string;
  procedure?: number;
  purpose?: "reading" | "writing";
  part?: number;
  code?: string;
}>;

export const trace = createTracer<ShardedEvent>();

/** The `fields` of a node's state. */
export type ShardedFields = CommonFields & Reported<{ leads: string; groups: string }>;
