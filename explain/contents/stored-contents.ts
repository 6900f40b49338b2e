import type { EngineExhibit } from "../../engine/base/exhibits.ts";
import { tableName } from "../../engine/base/file-names.ts";
import { EntryType } from "../../engine/base/internal-key.ts";
import type { Exhibit } from "../../host/host.ts";
import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { LogEntry } from "../../topologies/replication/position.ts";
import type { LogExhibit } from "../../topologies/replication/replicated-log.ts";
import type { ScopeLabel } from "../../topologies/serving/scoped-host.ts";
import { readChange, readLogEntry } from "./formats/entries.ts";

/** The entries of larger tables are not kept, or every compaction of a long run would add a copy of its data. */
const MAX_TABLE_ENTRIES = 2_000;

interface StoreContents {
  /** The entries of the replicated log, by their indexes. */
  readonly log: Map<number, LogEntry>;
  /** The entries of the tables that are being written, by the tables' numbers. */
  readonly building: Map<number, object[]>;
  readonly built: Map<number, object[]>;
}

/** Finds the entries and tables that the events of logs and databases name only by their numbers. */
export class StoredContents {
  private readonly stores = new Map<string, StoreContents>();

  show(host: string, shown: Exhibit): void {
    const exhibit = shown as Exhibit & (EngineExhibit | LogExhibit);
    const { log, building, built } = this.storeOf(host, exhibit);
    if (exhibit.kind === "log") {
      takeEntries(log, (lsn) => lsn < exhibit.log.first || lsn > exhibit.log.last.lsn);
    } else if (exhibit.kind === "log-entries") {
      for (const entry of exhibit.entries) log.set(entry.lsn, { ...entry, payload: entry.payload.slice() });
    } else if (exhibit.kind === "table-entry") {
      const { entry, table } = exhibit;
      const entries = building.get(table) ?? [];
      building.set(table, entries);
      if (entries.length > MAX_TABLE_ENTRIES) return;
      const value = entry.type === EntryType.DELETION ? undefined : entry.copyValue();
      entries.push({ sequence: entry.sequence, ...readChange({ key: entry.copyKey(), value }) });
    } else if (exhibit.kind === "table") {
      built.set(exhibit.table.number, building.get(exhibit.table.number) ?? []);
      building.delete(exhibit.table.number);
    } else if (exhibit.kind === "database") {
      // A crash may have interrupted a table, whose number the database then uses again.
      building.clear();
    }
  }

  /** Returns the data that an event concerns. `isPartial` means that some of it was not kept. */
  takeDataOf({ host, data }: TraceRecord): { readonly data: object; readonly isPartial?: boolean } | undefined {
    if (isEvent(data, "applied")) {
      const entry = this.storeOf(host, data).log.get(data.lsn);
      return entry !== undefined && entry.epoch === data.epoch ? { data: readLogEntry(entry) } : undefined;
    }
    if (isEvent(data, "log-truncated", "log-trimmed", "log-reset")) {
      const isDropped = (lsn: number): boolean =>
        data.kind === "log-reset" || (data.kind === "log-trimmed" ? lsn < data.first : lsn > data.lsn);
      const dropped = takeEntries(this.storeOf(host, data).log, isDropped).map(readLogEntry);
      return dropped.length === 0 ? undefined : { data: { dropped } };
    }
    if (!isEvent(data, "flush-finished", "compaction-finished")) return undefined;
    const { built } = this.storeOf(host, data);
    const numbers = String(data.file ?? data.outputs).match(/\d+/g) ?? [];
    const tables = numbers.map(Number).map((number) => {
      const entries = built.get(number);
      built.delete(number);
      return { file: tableName(number), entries: entries && entries.length <= MAX_TABLE_ENTRIES ? entries : undefined };
    });
    return { data: tables, isPartial: tables.some(({ entries }) => entries === undefined) };
  }

  private storeOf(host: string, { group, part }: ScopeLabel): StoreContents {
    const name = `${host} ${group ?? ""} ${part ?? ""}`;
    const store = this.stores.get(name) ?? { log: new Map(), building: new Map(), built: new Map() };
    this.stores.set(name, store);
    return store;
  }
}

function takeEntries(log: Map<number, LogEntry>, isTaken: (lsn: number) => boolean): LogEntry[] {
  const taken = [...log.values()].filter(({ lsn }) => isTaken(lsn));
  for (const { lsn } of taken) log.delete(lsn);
  return taken;
}
