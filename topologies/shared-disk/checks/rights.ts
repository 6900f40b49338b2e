/** The limited rights on a shared disk: see {@link limitedRight}. */
import type { MonotonicTime } from "../../../host/time.ts";
import { limitedRight, type Holding } from "../../checks/limited-right.ts";
import { ofStatements } from "../../checks/statements.ts";
import { StoredLog } from "../../checks/stored-log.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { SharedDiskFields } from "../events.ts";
import type { FenceStatement, Primary, WriterState } from "../primary.ts";
import type { ReaderState } from "../replica.ts";

type State = NodeState<SharedDiskFields> & Partial<ReaderState & WriterState>;

interface TableLease extends Holding {
  readonly tables: readonly number[];
  readonly replica: SharedDiskFields;
}

/**
 * The tables that a replica has leased stay on the disk until the lease ends. Its primary pins them for longer than the
 * lease, and no later primary deletes the files of their epoch before then.
 */
export const tableLeases = limitedRight<TableLease, State>({
  name: "leased-tables-stay",
  held: ({ lease, fields }) => (lease === undefined ? undefined : [{ ...lease, replica: fields }]),
  promised({ writer, fields }, { tables, replica }): MonotonicTime | undefined {
    const [own, theirs] = [fields.epoch ?? 0, replica.epoch ?? 0];
    if (writer === undefined || fields.group !== replica.group || theirs > own) return undefined;
    return Math.min(...tables.map((table) => writer.keptUntil(theirs, table)));
  },
});

/** A primary checks its fence between storing a write and acknowledging it, so any successor will find the write. */
export const fenceAfterWrites = ofStatements<FenceStatement>("fence-follows-writes", () => {
  const logs = new WeakMap<Primary, StoredLog>();
  /** The last write on the disk when a check began, and the last one that a primary's successful checks cover. */
  const stored = new WeakMap<object, number>();
  const covered = new WeakMap<Primary, number>();
  return (statement, speaker) => {
    const { writer } = statement;
    if (statement.kind === "fence-asked") {
      const log = logs.get(writer) ?? new StoredLog(speaker.durable("shared", statement.directory));
      logs.set(writer, log);
      const { check } = statement;
      const end = log.end();
      stored.set(check, end < check.write && speaker.isMisled() ? check.write : end);
    }
    const before = covered.get(writer) ?? 0;
    if (statement.kind === "fence-passed") covered.set(writer, Math.max(before, stored.get(statement.check) ?? 0));
    if (statement.kind !== "fence-relied-on" || statement.of !== "write" || statement.used <= before) return undefined;
    return { kind: "invariant-write-unfenced", host: speaker.host, used: statement.used };
  };
});

/** A primary answers a read, or grants a lease, only after a check of its fence that began after the request. */
export const fenceAfterRequests = ofStatements<FenceStatement>("fence-follows-requests", () => {
  const covered = new WeakMap<Primary, number>();
  return (statement, { host }) => {
    if (statement.kind === "fence-passed") covered.set(statement.writer, statement.check.request);
    if (statement.kind !== "fence-relied-on" || statement.of !== "request") return undefined;
    return statement.used > (covered.get(statement.writer) ?? 0)
      ? { kind: "invariant-answer-unfenced", host }
      : undefined;
  };
});
