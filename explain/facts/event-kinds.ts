import type { TraceKind } from "../../runs/events.ts";
import { FILE_LOSSES } from "../../sim/fs/disk-events.ts";

const FAILURES: ReadonlySet<string> = new Set<TraceKind>([
  "host-wiped",
  "program-ended",
  "program-hangs",
  "handler-panicked",
  "program-assertion-broken",
  "digest-mismatch",
  "disk-full",
  "table-missing",
  "write-misdirected",
  "bit-rotted",
  "damage-read",
  "sync-lied",
  "message-dropped",
  "frame-dropped",
  "connection-reset",
  "connection-timed-out",
  ...FILE_LOSSES,
]);

/** These are no failures: a node that starts probes for files and peers that may not exist yet. */
const PROBES: ReadonlySet<string> = new Set([
  "open-failed",
  "stat-failed",
  "readdir-failed",
  "mkdir-failed",
  "connection-refused",
]);

/** Whether a kind of event says that something went wrong. A user's own kinds are recognised by their endings. */
export function isFailureEvent(kind: string): boolean {
  return FAILURES.has(kind) || (!PROBES.has(kind) && /-(failed|refused|lost|crashed|unusable)$/.test(kind));
}
