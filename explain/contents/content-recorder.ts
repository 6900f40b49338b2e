import { parseFileName } from "../../engine/base/file-names.ts";
import type { Exhibit } from "../../host/host.ts";
import { fieldsOf } from "../../host/message-name.ts";
import type { Endpoint } from "../../host/network.ts";
import type { Secrets } from "../../host/text/secrets.ts";
import { NOTHING } from "../../runs/describe-stored.ts";
import { eventField, isEvent } from "../../runs/events.ts";
import type { DataObserver, ObservedFile, ObservedMessage, ObservedWrite } from "../../sim/data-observer.ts";
import type { FileServerRequest, Reply } from "../../sim/fs/shared/shared-protocol.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { NumberingExhibit } from "../../topologies/definition/events.ts";
import { shownValue } from "./stored-pairs.ts";
import { CallPlaces, type CallLocator } from "./call-places.ts";
import { ClientDataFinder, keysOfCall, writesOfCall } from "./client-data.ts";
import { ContentReader } from "./content-reader.ts";
import type { ContentGap, Contents, ContentValue, RecordContent } from "./contents.ts";
import { FileJournal } from "./file-journal.ts";
import { baseName, readDiskReply, readDiskRequest, readWrites, readFilePart } from "./formats/files.ts";
import { readMessage } from "./formats/messages.ts";
import { fitBody, selectBodies } from "./limits.ts";
import { StatementJournal } from "./statement-journal.ts";
import { StoredContents } from "./stored-contents.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";

/** A content during the run. Its body is JSON, which takes much less memory than objects do. */
type ContentDraft = { readonly json?: string } & {
  readonly [Field in Exclude<keyof RecordContent, "record" | "body">]?: RecordContent[Field] | undefined;
};

/** A message, which the network may transmit later, and more than once. */
interface DraftedMessage {
  draft: ContentDraft;
  firstSent?: number;
}

/** Records what the records of a trace said and stored. */
export class ContentRecorder implements DataObserver {
  /** Undefined after a write that the trace lacks, such as one of the engine: an incomplete journal proves nothing. */
  files: FileJournal | undefined;
  readonly statements = new StatementJournal();
  private readonly drafts = new Map<TraceRecord, ContentDraft>();
  private readonly clients = new ClientDataFinder();
  private readonly stored = new StoredContents();
  private readonly snapshots = new SnapshotReader();
  private readonly places: CallPlaces | undefined;
  private readonly design: Topology;
  private readonly isCompiled: boolean;
  private readonly secrets: Secrets | undefined;
  /** The messages by their packets or, for a shared disk, by their requests. */
  private readonly messages = new WeakMap<object, DraftedMessage>();
  /** The messages of WASI programs that may get a reply, by sender, receiver and `msg_id`. */
  private readonly numberedMessages = new Map<string, DraftedMessage>();
  private readonly unsynced = new Map<object, ObservedWrite[]>();
  private nextMessage: DraftedMessage | undefined;
  private latest: TraceRecord | undefined;

  constructor(design: Topology, locateCall: CallLocator | undefined, secrets?: Secrets) {
    this.design = design;
    this.isCompiled = realProgramOf(design) !== undefined;
    this.secrets = secrets;
    this.files = new FileJournal(secrets);
    this.places = locateCall && new CallPlaces(locateCall);
  }

  noteRecord(record: TraceRecord): void {
    this.latest = record;
    const { data } = record;
    if (isEvent(data, "message-sent", "message-delivered", "message-held", "message-dropped")) return;
    this.files?.noteRecord(record);
    if (isEvent(data, "disk-lost-name", "disk-lost-bytes")) this.addUnsyncedKeys(record.host, data.inode);
    if (isEvent(data, "client-invoked")) this.clients.noteInvoked(data);
    if (isEvent(data, "client-invoked", "client-answered", "client-refused"))
      return this.add({ keys: keysOfCall(data), writes: writesOfCall(data) });
    if (isEvent(data, "key-stored", "key-replayed") && this.clients.isRegister.has(data.key)) {
      const value = data.value === NOTHING ? null : shownValue(String(eventField(data, "value")));
      this.add({ keys: [data.key], writes: [{ key: data.key, value }] });
    }
    const stored = this.stored.takeDataOf(record);
    if (stored !== undefined) this.add(this.draft(() => stored.data));
    if (stored?.isPartial === true) this.add({ gaps: ["cut", "undecoded"] });
    const calledAt = this.places?.current();
    if (calledAt !== undefined) this.add({ calledAt });
  }

  show(host: string, exhibit: Exhibit): void {
    if (exhibit.kind === "numbering") this.clients.noteNumbering(exhibit as Exhibit & NumberingExhibit);
    else this.stored.show(host, exhibit);
  }

  attach(data: unknown): void {
    const key = this.latest?.data["key"];
    this.add(this.draft(() => data, { key: typeof key === "string" ? key : undefined }));
  }

  noteRequest(from: string, to: Endpoint, bytes: Uint8Array): void {
    this.places?.noteRequest(from, to, bytes);
  }

  noteMessage(packet: object, sent: ObservedMessage): void {
    const message = { ...sent, bytes: this.mask(sent.bytes) };
    const { from, to } = message;
    const decoded = this.snapshots.read(message, readMessage(message, this.design));
    // A WASI program puts what it says into an envelope, and links a reply to its request by numbers.
    const body = this.isCompiled ? fieldsOf(decoded)["body"] : undefined;
    const { msg_id: id, in_reply_to: answeredId } = fieldsOf(body);
    const request =
      typeof answeredId === "number"
        ? this.numberedMessages.get(`${to} ${from} ${answeredId}`)
        : message.request && this.messages.get(message.request);
    const key = request?.draft.keys?.length === 1 ? request.draft.keys[0] : undefined;
    const content = this.draft(() => body ?? decoded, { key });
    const drafted: DraftedMessage = {
      draft: { ...content, answers: request?.firstSent, calledAt: this.places?.takePlacesOf(sent) },
    };
    const texts = this.statements.read(message, drafted);
    if (texts.length > 0) drafted.draft = { ...drafted.draft, json: fitBody(texts.join("; ")).json };
    this.messages.set(packet, drafted);
    if (typeof id === "number") this.numberedMessages.set(`${from} ${to} ${id}`, drafted);
  }

  noteDiskMessage(path: string, request: FileServerRequest, reply?: Reply): void {
    const { operation } = request;
    const named = "name" in operation ? operation.name : baseName(path);
    const files = operation.kind === "rename" ? [named, operation.toName] : [named];
    const asked = this.messages.get(request) ?? {
      draft: {
        ...this.draft(() => readDiskRequest(path, this.mask(request)), { files }),
        calledAt: this.places?.current(),
      },
    };
    this.messages.set(request, asked);
    const answer = reply && this.draft(() => readDiskReply(path, request, this.mask(reply)), { files });
    this.nextMessage = answer === undefined ? asked : { draft: { ...answer, answers: asked.firstSent } };
  }

  noteSent(packet: object): void {
    const message = this.nextMessage ?? this.messages.get(packet);
    this.nextMessage = undefined;
    if (message === undefined || this.latest === undefined) return;
    this.add(message.firstSent === undefined ? message.draft : { ...message.draft, repeats: message.firstSent });
    message.firstSent ??= this.latest.index;
  }

  noteWrite(file: object, written: ObservedWrite, traced?: ObservedFile): void {
    const write = this.mask(written);
    if (traced === undefined) this.files = undefined;
    else if (this.latest !== undefined) this.files?.noteWrite(this.latest, traced, write);
    if (traced !== undefined) this.addWrites([write]);
    // The content of the engine's tables comes with the end of their flush or compaction.
    else if (parseFileName(baseName(write.path))?.kind === "table") return;
    const writes = this.unsynced.get(file) ?? [];
    // After a power loss, a file counts its changes anew.
    while ((writes.at(-1)?.change ?? -1) >= write.change) writes.pop();
    writes.push({ ...write, bytes: write.bytes.slice() });
    this.unsynced.set(file, writes);
  }

  noteSync(file: object, after: number, last: number): void {
    const writes = this.unsynced.get(file) ?? [];
    const covered = writes.splice(0, writes.findLastIndex(({ change }) => change <= last) + 1);
    this.addWrites(covered.filter(({ change }) => change > after));
  }

  noteDeferred(work: object): void {
    this.places?.noteDeferred(work);
  }

  noteRunning(work: object | undefined): void {
    this.places?.noteRunning(work);
  }

  /** @param times if the run has too much content, the bodies that are nearest to these times are kept */
  contentsAround(times: readonly number[]): Contents {
    const drafts = [...this.drafts];
    const all = drafts.flatMap(([{ time }, { json }]) => (json === undefined ? [] : { json, time }));
    const bodies = new Map([...selectBodies(all, times)].map((json) => [json, JSON.parse(json) as ContentValue]));
    return drafts.map(([{ index }, { json, gaps = [], ...rest }]) => {
      const body = json === undefined ? undefined : bodies.get(json);
      const isLeftOut = json !== undefined && body === undefined;
      const fields = Object.entries({ ...rest, gaps: isLeftOut ? [...gaps, "left-out"] : gaps });
      const given = fields.filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value !== undefined));
      return { record: index, ...(body === undefined ? {} : { body }), ...Object.fromEntries(given) };
    });
  }

  private addUnsyncedKeys(host: string, inode: number): void {
    // A wiped disk uses its numbers again, so the youngest file is meant.
    const writes = [...this.unsynced.values()].findLast(
      ([first]) => first?.identity?.host === host && first.identity.inode === inode,
    );
    const { keys = [] } = this.draft(() => readWrites(writes ?? []));
    if (keys.length > 0) this.add({ unsyncedKeys: keys });
  }

  private addWrites(writes: readonly ObservedWrite[]): void {
    if (writes.length === 0) return;
    this.add(this.draft(() => readWrites(writes), { files: writes.map(({ path }) => baseName(path)) }));
  }

  private mask<Data>(data: Data): Data {
    return this.secrets?.maskData(data) ?? data;
  }

  /** Adds to the content of the latest record. */
  private add(draft: ContentDraft): void {
    if (this.latest === undefined) return;
    const known = this.drafts.get(this.latest);
    this.drafts.set(this.latest, known === undefined ? draft : { ...known, ...draft });
  }

  private draft(decode: () => unknown, about: { key?: string | undefined; files?: string[] } = {}): ContentDraft {
    const reader = new ContentReader(this.clients, this.isCompiled);
    for (const file of about.files ?? []) if (file !== "") reader.files.add(file);
    let body: ContentValue;
    try {
      body = this.mask(reader.read(decode(), about.key));
    } catch {
      // This runs inside a node's call. An error, as from a user's getter, would crash the node only in recorded runs.
      return { gaps: ["undecoded"] };
    }
    const { json, isCut } = fitBody(body);
    const gaps: ContentGap[] = [];
    if (isCut) gaps.push("cut");
    if (reader.hasUndecoded) gaps.push("undecoded");
    return { json, gaps, writes: [...reader.writes.values()], keys: [...reader.keys], files: [...reader.files] };
  }
}

/**
 * Decodes the full copies that Raft and WAL streaming send. Their first message lists the files, and each chunk names
 * its file only by the position in that list.
 */
class SnapshotReader {
  private readonly filesByLink = new Map<string, readonly unknown[]>();

  /** Returns a chunk with its file's name and its decoded data, and any other message as it is. */
  read({ from, to, port }: ObservedMessage, message: unknown): unknown {
    const link = `${from} ${to} ${port}`;
    // Raft sends a list of a version, the cluster's name and the part.
    const { kind, files, file, offset, bytes } = fieldsOf(Array.isArray(message) ? message[2] : message);
    if (Array.isArray(files)) this.filesByLink.set(link, files);
    if (typeof file !== "number" || typeof offset !== "number" || !(bytes instanceof Uint8Array)) return message;
    const { name } = fieldsOf(this.filesByLink.get(link)?.[file]);
    if (typeof name !== "string" || (kind !== "chunk" && kind !== "piece")) return message;
    return { kind, file: name, offset, data: readFilePart(name, offset, bytes) };
  }
}
