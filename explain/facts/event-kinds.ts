/** What each kind of trace event means to stories, timelines and the comparison of two runs. */
import type { HarnessEvent, TraceKind } from "../../runs/events.ts";
import type { DiskEvent } from "../../sim/fs/disk-events.ts";
import type { MachineEvent } from "../../sim/machine.ts";
import type { NetworkTraceEvent } from "../../sim/network/network-events.ts";

type EventTrait =
  /** It happens to a machine, such as the arrival of a message or a fault. */
  | "input"
  /** It is an input to which a node's code reacts. Other inputs, such as a short write, only happen on the way. */
  | "trigger"
  /** The simulator sees a machine do it, such as sending a message or calling a disk. */
  | "effect"
  /** Two runs are not compared by it, because other events show its effects, or because it only carries contents. */
  | "uncompared"
  /** It says that something went wrong. A search for failures finds it. */
  | "failure"
  /** A timeline marks it as a fault, although no node is down afterwards. */
  | "fault"
  /** A node loses data, or gets other data than are on its disk. */
  | "setback"
  /** From then on, data that the node has synced may be missing after a crash. */
  | "voids-syncs"
  /** Its result has an event of its own, so a timeline may leave it out. */
  | "implied"
  /** It is a call with which a database or a log maintains its files. */
  | "file-call";

/** The events of the simulator and of faults. Each of them must have a row. */
type SimulatorKind =
  | (MachineEvent | NetworkTraceEvent | Exclude<DiskEvent, { readonly injected: boolean }>)["kind"]
  | Extract<HarnessEvent["kind"], `fault-${string}`>;

const SIMULATOR_EVENTS: Readonly<Record<SimulatorKind, readonly EventTrait[]>> = {
  "fault-began": ["input", "fault"],
  "fault-ended": ["input"],

  "host-started": ["input", "trigger"],
  "host-killed": ["input"],
  "host-stopped": ["input"],
  "host-lost-power": ["input"],
  "host-resumed": ["input"],
  "processes-killed": ["input"],
  "host-paused": ["input", "fault"],
  "host-wiped": ["input", "failure"],
  "host-crashed": ["effect", "failure"],

  "message-sent": ["effect"],
  "message-delivered": ["input", "trigger"],
  "message-delayed": ["input"],
  "message-repeated": ["input"],
  "message-held": ["uncompared", "implied"],
  "message-dropped": ["uncompared", "failure"],
  "connection-opened": ["uncompared", "implied"],
  "connection-closed": ["uncompared", "implied"],
  "connection-reset": ["input", "trigger", "failure"],
  "connection-timed-out": ["input", "trigger", "failure"],
  "connection-refused": ["input", "trigger"],
  "connection-unanswered": ["input", "trigger"],

  "file-created": ["effect", "file-call"],
  "file-unlinked": ["effect", "file-call"],
  "file-renamed": ["effect", "file-call"],
  "files-exchanged": ["effect", "file-call"],
  "file-linked": ["effect", "file-call"],
  "file-truncated": ["effect", "file-call"],
  "file-synced": ["effect", "file-call"],
  "range-synced": ["effect", "file-call"],
  "directory-created": ["effect", "file-call"],
  "directory-removed": ["effect", "file-call"],
  "directory-synced": ["effect", "file-call"],
  "lock-taken": ["effect", "file-call"],
  "lock-released": ["effect", "file-call"],
  "file-written": ["uncompared"],
  "buffer-changed-in-flight": [],

  "fault-added": ["input"],
  "fault-removed": ["input"],
  "transfer-short": ["input"],
  "sync-interrupted": ["input"],
  "device-back": ["input"],
  "damage-repaired": ["input"],
  "disk-stalled": ["input"],
  "disk-released": ["input"],
  "disk-slowed": ["input"],
  "disk-capacity-set": ["input"],
  "device-lost": ["input", "failure"],
  "sync-failed": ["effect", "failure"],
  "sync-lied": ["input", "failure", "fault", "setback", "voids-syncs"],
  "write-lost": ["input", "failure", "fault", "setback", "voids-syncs"],
  "write-misdirected": ["input", "failure", "fault", "setback", "voids-syncs"],
  "bit-rotted": ["input", "failure", "fault", "setback"],
  "damage-read": ["input", "failure", "setback"],
  "disk-crashed": ["input", "failure", "implied"],
  "disk-lost-name": ["input", "failure", "fault"],
  "disk-lost-bytes": ["input", "failure", "fault"],
  "disk-undid-rename": ["input", "failure", "fault"],
  "disk-undid-truncation": ["input", "failure", "fault"],
  "disk-undid-removal": ["input", "failure", "fault"],
  "disk-wiped": ["input", "implied"],
  "disk-restored": ["input", "voids-syncs"],

  "disk-server-crashed": ["input", "failure", "fault"],
  "disk-server-restarted": ["input"],
  "disk-reserved": ["input"],
  "request-retransmitted": ["input"],
  "request-executed-again": ["input"],
  "request-timed-out": ["input"],
  "lock-lost": ["input", "failure"],
  "write-back-lost": ["input", "failure", "setback"],
  "stale-read": ["input", "setback"],
  "stale-attributes": ["input", "setback"],
  "stale-lookup": ["input", "setback"],
  "stale-listing": ["input", "setback"],
};

/** An event of the engine, a design or a program needs a row only if its name does not tell its traits. */
const OTHER_EVENTS: Readonly<Partial<Record<TraceKind, readonly EventTrait[]>>> = {
  "program-ended": ["failure"],
  "program-hangs": ["failure"],
  "handler-panicked": ["failure"],
  "program-assertion-broken": ["failure"],
  "digest-mismatch": ["failure"],
  "disk-full": ["failure"],
  "frame-dropped": ["failure"],
  "table-missing": ["failure", "implied"],
  "log-truncated": ["setback"],
  rewound: ["setback"],
  "full-sync-installed": ["setback"],
  "key-stored": ["effect"],
  "key-replayed": ["effect"],
  "log-opened": ["uncompared"],
  "log-appended": ["uncompared"],
  "log-shortened": ["uncompared"],
  "log-prefix-dropped": ["uncompared"],
  "values-opened": ["uncompared"],
  "values-saving": ["uncompared"],
  "values-saved": ["uncompared"],
  "call-unanswered": ["uncompared"],
  "state-reported": ["uncompared"],
  "adapter-returned": ["implied"],
  "adapter-undecided": ["implied"],
  "answer-relayed": ["implied"],
  "database-closed": ["implied"],
  "file-delete-started": ["implied"],
  "flush-started": ["implied"],
  "get-began": ["implied"],
  "manifest-created": ["implied"],
  "mark-reached": ["implied"],
  "node-ready": ["implied"],
  "recovery-finished": ["implied"],
  "recovery-log-replayed": ["implied"],
  "recovery-started": ["implied"],
  "table-opened": ["implied"],
  "wal-created": ["implied"],
};

const TRAITS: ReadonlyMap<string, readonly EventTrait[]> = new Map(
  Object.entries({ ...OTHER_EVENTS, ...SIMULATOR_EVENTS }),
);

/** These calls may fail without harm: a node that starts probes for files that may not exist yet. */
const PROBE = /^(open|stat|readdir|mkdir)-failed$/;

/** Whether a kind of event has a trait. Failed calls, and the failures that designs trace, are known by their endings. */
export function hasTrait(kind: string, trait: EventTrait): boolean {
  const traits = TRAITS.get(kind);
  if (traits !== undefined) return traits.includes(trait);
  if (trait === "effect") return /^\w+-failed$/.test(kind);
  return trait === "failure" && !PROBE.test(kind) && /-(failed|refused|lost|crashed|unusable)$/.test(kind);
}
