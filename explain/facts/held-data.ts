import { isEvent } from "../../runs/events.ts";
import { holesOutside } from "../../sim/fs/holes.ts";
import type { ByteRange } from "../../sim/fs/page.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { ContentIndex } from "../contents/content-index.ts";
import { isContentOmission, type ContentValue } from "../contents/contents.ts";
import { isCrash, replacesDisk } from "./outages.ts";

/** A file that a user's code or program has written itself. */
export interface HeldFile {
  /** The index of the record of its last write, whose content has the data. */
  readonly lastWrite: number;
  /** The bytes that no sync and no power loss has decided on yet, with one range for each write. */
  readonly unsynced: ByteRange[];
}

/** What a machine of a user's design holds, beyond the logs and databases in `Insides`. */
export interface HeldState {
  /** The fields that the running node has passed to `report`. */
  reported?: ContentValue | undefined;
  /** The values of `openValues`, as the node last loaded or saved them. */
  values: ContentValue | undefined;
  /** The whole entries of `openLog`, as the running node sees them. Undefined ones were dropped or cut off. */
  log: (ContentValue | undefined)[] | undefined;
  /** The keys of a service. An undefined value was left out of the recording. */
  readonly items: Map<string, ContentValue | undefined>;
  /** By their paths. */
  readonly files: Map<string, HeldFile>;
}

/** Finds what the machines of a user's design hold at any moment. */
export class HeldData {
  private readonly contents: Pick<ContentIndex, "of">;
  private readonly recordsByHost = new Map<string, TraceRecord[]>();

  constructor(records: readonly TraceRecord[], contents: Pick<ContentIndex, "of">) {
    this.contents = contents;
    for (const record of records) {
      // A node's own events are left out, because a design may give them any kind.
      if (record.incarnation > 0 || record.data.kind.startsWith("message-")) continue;
      const own = this.recordsByHost.get(record.host) ?? [];
      own.push(record);
      this.recordsByHost.set(record.host, own);
    }
  }

  /** Returns a machine's state after the record with this index. */
  at(host: string, index: number): HeldState {
    const state: HeldState = { values: undefined, log: undefined, items: new Map(), files: new Map() };
    for (const record of this.recordsByHost.get(host) ?? []) {
      if (record.index > index) break;
      this.applyToBlocks(state, record);
      applyToFiles(state.files, record);
    }
    return state;
  }

  private applyToBlocks(state: HeldState, { index, data }: TraceRecord): void {
    const content = this.contents.of(index);
    const body = content?.body;
    if (isEvent(data, "values-opened", "values-saved")) state.values = body;
    if (replacesDisk({ data })) state.values = undefined;
    if (isEvent(data, "log-opened"))
      state.log = [...Array.from<undefined>({ length: data.after ?? 0 }), ...entriesIn(body, data.entries)];
    if (isEvent(data, "log-appended")) for (const entry of entriesIn(body, data.entries)) state.log?.push(entry);
    if (isEvent(data, "log-shortened")) state.log?.splice(data.length);
    if (isEvent(data, "log-prefix-dropped"))
      state.log &&= [...Array.from<undefined>({ length: data.length }), ...state.log.slice(data.length)];
    if (isEvent(data, "state-reported") && body !== undefined)
      state.reported = { ...(state.reported as object), ...(body as object) };
    if (isCrash({ data }) || isEvent(data, "host-started")) state.log = state.reported = undefined;
    if (!isEvent(data, "key-stored") || data.database !== undefined) return;
    if (body === undefined && content?.gaps === undefined) state.items.delete(data.key);
    else state.items.set(data.key, body);
  }
}

function entriesIn(body: ContentValue | undefined, count: number): (ContentValue | undefined)[] {
  const listed: readonly ContentValue[] = Array.isArray(body) ? body : [{ $omitted: count }];
  return listed.flatMap((entry): (ContentValue | undefined)[] =>
    isContentOmission(entry) ? Array.from({ length: entry.$omitted }) : [entry],
  );
}

function exchangeFiles(files: Map<string, HeldFile>, path: string, to: string): void {
  const one = files.get(path);
  const other = files.get(to);
  files.delete(path);
  files.delete(to);
  if (one !== undefined) files.set(to, one);
  if (other !== undefined) files.set(path, other);
}

function applyToFiles(files: Map<string, HeldFile>, { index, data }: TraceRecord): void {
  if (replacesDisk({ data })) files.clear();
  if (isEvent(data, "disk-crashed")) for (const [path, file] of files) files.set(path, { ...file, unsynced: [] });
  if (isEvent(data, "file-unlinked", "disk-lost-name")) files.delete(data.path);
  if (isEvent(data, "files-exchanged")) exchangeFiles(files, data.path, data.to);
  if (!isEvent(data, "file-written", "file-synced", "range-synced", "file-renamed", "disk-undid-rename")) return;
  const file = files.get(data.path);
  if (data.kind === "file-written") {
    const unsynced = file?.unsynced ?? [];
    unsynced.push({ from: data.position, to: data.position + data.bytes });
    files.set(data.path, { lastWrite: index, unsynced });
  } else if (file !== undefined && data.kind === "file-synced") {
    files.set(data.path, { ...file, unsynced: [] });
  } else if (file !== undefined && data.kind === "range-synced") {
    const unsynced = [...holesOutside(file.unsynced, data.position, data.position + data.bytes)];
    files.set(data.path, { ...file, unsynced });
  } else if (file !== undefined) {
    files.delete(data.path);
    files.set(data.to ?? data.former ?? data.path, file);
  }
}
