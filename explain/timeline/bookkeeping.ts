import { eventField, isEvent, type Padded, type RunEvent } from "../../runs/events.ts";
import { listKinds } from "../../runs/faults/fault-table.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { ContentIndex } from "../contents/content-index.ts";
import { hasTrait } from "../facts/event-kinds.ts";
import { folderOf } from "../facts/file-calls.ts";
import { isControlPacket, isKeepAlive, isService } from "../facts/traffic.ts";
import { isOpeningPacket } from "./transmissions.ts";

const TRACED_BY_MACHINE: ReadonlySet<unknown> = new Set(listKinds(({ isTracedByMachine }) => isTracedByMachine));

/** The steps of an operator. Their ends say nothing that the operator or the restarted node does not say. */
const OPERATOR_STEPS: ReadonlySet<unknown> = new Set(["operator", ...listKinds(({ shutsDown }) => shutsDown)]);

/**
 * Returns a test for the events that only say again, on a lower level, what other events say: the packets of a
 * handshake, or the file calls of the engine. The file calls of a program that manages its own files are not among them.
 * Nor is a lost or held attempt to connect, which is all that a call leaves if its request is never sent.
 */
export function bookkeepingOf(
  records: readonly TraceRecord[],
  contents: ContentIndex,
): (record: TraceRecord) => boolean {
  const withDatabase = new Set<string>();
  const logDirectories = new Set<unknown>();
  const restarts = new Map<string, number>();
  const ownPaths = new Set<unknown>();
  const hinderedOpenings = new Set<unknown>();
  for (const { index, host, data } of records) {
    if (isEvent(data, "message-dropped", "message-held") && isOpeningPacket(data)) hinderedOpenings.add(data.number);
    if (isEvent(data, "database-opened", "values-opened")) withDatabase.add(host);
    // The block `openLog` traces its opening as a database first, and only that event names its directory.
    if (isEvent(data, "log-opened")) logDirectories.add(records[index - 1]?.data["database"]).add(undefined);
    if (isEvent(data, "host-started") && data.incarnation === 2) restarts.set(host, index);
    if (isEvent(data, "file-written")) ownPaths.add(data.path).add(folderOf(String(eventField(data, "path"))));
  }
  // oxlint-disable-next-line complexity
  return ({ index, host, data: traced }) => {
    const data = traced as Padded<RunEvent>;
    if (hasTrait(data.kind, "implied")) return true;
    if (isControlPacket(data)) return !hinderedOpenings.has(data.number);
    switch (data.kind) {
      case "message-sent":
      case "message-delivered":
      case "message-dropped":
        // The coordinator traces the end of a session itself.
        return isKeepAlive(data);
      case "fault-began":
      case "fault-ended":
        return TRACED_BY_MACHINE.has(data.fault) || (data.kind === "fault-ended" && OPERATOR_STEPS.has(data.fault));
      case "host-started":
        return data.incarnation === 1;
      case "log-opened":
      case "values-opened":
        return index < (restarts.get(host) ?? Infinity);
      case "log-appended":
        return data.entries === 0;
      case "connection-reset":
        // The designs and the building blocks trace what a broken connection means to them.
        return withDatabase.size > 0;
      case "decided":
        return data.decision === "file" && data.outcome === "obsolete";
      case "database-opened":
      case "key-stored":
      case "key-replayed":
      case "log-truncated":
      case "log-trimmed":
        return isService(host) ? data.caller !== undefined : logDirectories.has(data.database);
      default: {
        // To open a path for a WASI program, Faultline first tries whether it is a file.
        if (data.injected === false && data.code === "EISDIR" && ownPaths.has(data.path)) return true;
        const isProbe = data.injected === false && (data.code === "ENOENT" || data.code === "EEXIST");
        if (!withDatabase.has(host) || ownPaths.has(data.path) || !(isProbe || hasTrait(data.kind, "file-call")))
          return false;
        const content = data.kind === "file-synced" ? contents.of(index) : undefined;
        return (content?.writes ?? content?.calledAt) === undefined;
      }
    }
  };
}
