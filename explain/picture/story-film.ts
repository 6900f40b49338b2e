import { NOTHING } from "../../runs/describe-stored.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { hasCopy, type CopyRecord } from "../facts/copy-record.ts";
import { isRunning } from "../facts/outages.ts";
import { Film } from "./film.ts";
import type { PicturedRun } from "./run-index.ts";
import type { CopyScene, NodeScene, Scene, StoreScene } from "./scene.ts";
import type { StoryFocus } from "./story-focus.ts";
import { followTables, tablesIn } from "./story-tables.ts";
import { resultOf } from "./write-index.ts";

/**
 * A cluster up to this size is drawn whole, to show who has the majority. Otherwise only the story's nodes are drawn.
 */
const MAX_NODES = 5;

/** A film that shows only the operations, keys and tables that a story mentions. */
export class StoryFilm extends Film {
  readonly focus: StoryFocus;
  /** The records in which a node stores one of the keys. */
  private readonly stored: readonly TraceRecord[];
  /** The groups that have the keys. */
  private readonly groups: ReadonlySet<unknown>;
  private readonly wipes: readonly TraceRecord[];
  /** The records in which a node stores the story's write. The list is empty unless that write is lost. */
  private readonly copied: readonly TraceRecord[];
  /** For each node, the numbers of the tables to draw. Nodes that share a disk have the same. */
  private readonly tables: ReadonlyMap<string, readonly number[]>;

  constructor(run: PicturedRun, focus: StoryFocus) {
    const { story, steps, operations, write } = focus;
    const all = run.machines.nodes;
    const named = all.filter((node) => story.machines.includes(node));
    const stored = run.records.filter(({ data }) => isEvent(data, "key-stored"));
    // A user's design may keep the write under a key of its own, such as a place in its log.
    const told = stored.filter(({ index }) => steps.some(({ record }) => record === index));
    const keys = [
      ...new Set([
        ...story.keys,
        ...(write ? [write.key] : []),
        ...told.map(({ data }) => String(eventField(data, "key"))),
      ]),
    ];
    super(run, { machines: all.length <= MAX_NODES || named.length === 0 ? all : named, keys, operations });
    this.focus = focus;
    this.stored = stored.filter(({ data }) => keys.includes(String(eventField(data, "key"))));
    // If no node ever applies the write, only the requests for its key name the group.
    const requests = run.records.filter(({ data }) => keys.includes(String(eventField(data, "aboutKey"))));
    this.groups = new Set(
      this.stored.length > 0
        ? this.stored.map(({ data }) => eventField(data, "group"))
        : requests.flatMap(({ data }) => eventField(data, "aboutGroup") ?? []),
    );
    this.wipes = run.records.filter(({ data }) => isEvent(data, "disk-wiped"));
    const isLost = steps.length > 0 && story.harm?.harm === "lost-writes" && write !== undefined;
    this.copied = this.stored.filter(({ data }) => isLost && eventField(data, "value") === resultOf(write));
    const isShared = run.machines.disks.length > 0;
    const versions = run.records.filter(({ data }) => isEvent(data, "version-installed"));
    const tablesOf = (node: string): number[] =>
      followTables(
        steps.filter(({ hosts }) => isShared || hosts.includes(node)).flatMap(tablesIn),
        versions.filter(
          ({ host, data }) =>
            (isShared || host === node) && (this.groups.size === 0 || this.groups.has(eventField(data, "group"))),
        ),
        steps.at(-1)?.record ?? 0,
      );
    this.tables = new Map(all.map((node) => [node, tablesOf(node)]));
  }

  /** Returns the scenes of all steps, for which a picture keeps room so that its boxes stay in place. */
  listScenes(): Scene[] {
    return this.focus.steps.map(({ record }) => this.at(record));
  }

  /** Whether a pair is the story's write, under the client's key or under a key that a user's design chose. */
  isTheWrite({ key, value }: Pair): boolean {
    const { story, write } = this.focus;
    const isOwnKey = this.index.run.hasUnrelatedLogs === true && !story.keys.includes(key);
    return write !== undefined && (key === write.key || isOwnKey) && value !== null && value === resultOf(write);
  }

  /** Returns the scene at a moment. At a step of the story, only the message that the step mentions is drawn. */
  override at(moment: number): Scene {
    const scene = super.at(moment);
    const sent = this.index.run.records[moment];
    if (sent === undefined || !this.focus.steps.some(({ record }) => record === moment)) return scene;
    const { kind, from, to } = sent.data;
    const dropped = kind === "message-dropped" || kind === "message-held";
    const message = {
      sent,
      from: String(from),
      to: String(to),
      progress: kind === "message-delivered" ? 0.7 : 0.3,
      dropped,
    };
    return { ...scene, messages: kind.startsWith("message-") ? [message] : [] };
  }

  protected override stillAt(moment: number): Scene {
    const scene = super.stillAt(moment);
    const { steps, operations } = this.focus;
    // A story about the nodes' own state, such as two leaders in a term, needs their whole logs.
    if (this.keys.length === 0 && operations.length === 0) return scene;
    // The record of copies is valid only for the story's own run. A film of another run has no steps.
    const record = steps.length > 0 ? this.focus.story.copies : undefined;
    const isAboutDurability = this.focus.story.safe && this.focus.story.why.kind !== "read-held-back";
    const isAboutLoss = this.focus.story.harm?.harm === "lost-writes";
    const tables = [...this.tables.values()].flat();
    const { groups } = this;
    // A ring of hashes has dozens of ranges. If the keys stay in one group, one bar without bounds stands for each
    // group.
    const shards = scene.ranges
      .filter((range) => range === scene.ranges.find(({ group }) => group === range.group))
      .map((range) => ({
        ...range,
        isOrdered: false,
        move: undefined,
        keys: groups.has(range.group) ? this.keys : [],
      }));
    return {
      ...scene,
      nodes: scene.nodes.map((whole) => {
        // The node's card omits refusals, because the message and the client's card already show them.
        const node = { ...whole, refusals: [] };
        const stores = node.stores.filter(({ group }) => group === undefined || groups.has(group));
        const copies = record
          ? [
              ...drawCopies(
                record,
                node.host,
                Math.ceil(moment),
                (pair) => this.index.writes.isOutdated(pair, moment),
                { isAboutDurability, isAboutLoss },
              ),
              ...stores.flatMap((store) => this.drawTables(node.host, store, false)),
            ]
          : stores.flatMap((store) =>
              this.copiesIn(node, store, moment).map((copy) =>
                groups.size > 1 ? { ...copy, group: store.group } : copy,
              ),
            );
        const [store] = stores;
        if (store === undefined) return node.stores.length === 0 ? node : { ...node, copies };
        if (groups.size > 1) return { ...node, stores, copies };
        // Only one group matters to the story, so the node is drawn with its role in that group.
        return { ...node, role: store.role, stores: [{ ...store, group: undefined }], copies };
      }),
      disks: scene.disks.map((disk) => ({
        ...disk,
        // A wiped disk stays marked after the fault has ended, because its data is still gone.
        faults: [...new Set([...disk.faults, ...(this.wipeOf(disk.host, moment) < 0 ? [] : ["wipe"])])],
        files: disk.files.filter(({ path }) => tables.includes(Number(/(\d+)\.sst$/.exec(path)?.[1]))),
      })),
      sides: scene.nodes.length > MAX_NODES ? scene.sides : [],
      ranges: groups.size > 1 ? scene.ranges.filter(({ keys }) => keys.length > 0) : shards,
    };
  }

  private copiesIn({ host, power }: NodeScene, store: StoreScene, moment: number): CopyScene[] {
    const { steps, write } = this.focus;
    const { index } = this;
    const storeIn = ({ nodes }: Scene): StoreScene | undefined =>
      nodes.find((node) => node.host === host)?.stores.find(({ group }) => group === store.group);
    const fall = index.fallBefore(host, moment);
    const isWiped = this.wipeOf(host, moment) >= Math.max(0, fall) && store.values.length === 0;
    const isDown = !isRunning(power);
    const values = isWiped ? [] : isDown ? (storeIn(super.stillAt(fall - 0.001))?.values ?? []) : store.values;
    // In a user's design, a node that never stores a key may well have its value in another form.
    const canLack = (key: string): boolean =>
      index.run.hasUnrelatedLogs !== true ||
      this.stored.some(
        (each) =>
          each.host === host && eventField(each.data, "key") === key && eventField(each.data, "value") !== NOTHING,
      );
    const gone = store.tables.flatMap(({ state, answers }) => (state === "missing" && !isDown ? answers : []));
    const copies = values
      .filter(({ key }) => !gone.some((each) => each.key === key))
      .filter(({ key, value }) => value !== null || (!isDown && canLack(key)))
      .map((pair): CopyScene => ({ pair, state: isDown ? "last" : pair.outdated ? "outdated" : "stored" }));
    const logged = isWiped ? undefined : this.entryIn(store);
    const hasIt = values.some((pair) => this.isTheWrite(pair));
    if (logged !== undefined && !hasIt) copies.push(logged);
    // Without a record of copies, as on a shared disk, a write is lost where it was stored and is outdated or wiped.
    const hadIt = this.copied.some(
      (each) => each.host === host && each.index <= moment && eventField(each.data, "group") === store.group,
    );
    const isOutdated = store.values.some(({ key, outdated }) => key === write?.key && outdated);
    if (write !== undefined && hadIt && (isWiped || (!hasIt && isOutdated)) && logged === undefined)
      copies.push({ pair: { key: write.key, value: resultOf(write) }, state: "lost" });
    // A story of a missing file does not depend on the values.
    return [
      ...(write === undefined && steps.flatMap(tablesIn).length > 0 ? [] : copies),
      ...this.drawTables(host, store, gone.length > 0),
    ];
  }

  /** Returns the story's tables on a node. If tables matter there, those with the story's keys count too. */
  private drawTables(host: string, store: StoreScene, lacksTable: boolean): CopyScene[] {
    const named = this.tables.get(host) ?? [];
    const tables = store.tables.filter(
      ({ number, answers }) => named.includes(number) || ((named.length > 0 || lacksTable) && answers.length > 0),
    );
    return tables.map((table) => ({ table }));
  }

  /** Returns the record of the last wipe of a disk; -1 without one. */
  private wipeOf(disk: string, moment: number): number {
    return (
      this.wipes.findLast(({ host, index }) => host === disk && this.index.startOfStep(index) <= moment)?.index ?? -1
    );
  }

  /** Finds the story's write in a replicated log. */
  private entryIn(store: StoreScene): CopyScene | undefined {
    const pair = loggedPairs(store).find((each) => this.isTheWrite(each));
    return pair && { pair, state: "logged" };
  }
}

/** Returns what a node has of the write according to the record of copies, and the value that it has instead. */
function drawCopies(
  { key, value, changes }: CopyRecord,
  host: string,
  moment: number,
  isOutdated: (pair: Pair) => boolean,
  { isAboutDurability, isAboutLoss }: { readonly isAboutDurability: boolean; readonly isAboutLoss: boolean },
): CopyScene[] {
  const own = changes.filter((change) => change.host === host && change.record <= moment);
  const { copy = "none", current, storedAs, isDown = false } = own.at(-1) ?? {};
  const copies: CopyScene[] = [];
  // A design that stores the value under keys of its own never has the client's key.
  const usesKey =
    changes.every((change) => change.storedAs === undefined) || changes.some((change) => change.current === value);
  // "No x" beside a copy in the log seems to contradict it, and matters only if a read could miss the write.
  const hidesAbsence = isDown || (isAboutDurability && hasCopy({ copy }));
  if (usesKey && current !== undefined && current !== value && !(hidesAbsence && current === null))
    copies.push({
      pair: { key, value: current },
      state: isDown ? "last" : isOutdated({ key, value: current }) ? "outdated" : "stored",
    });
  const pair = { key: storedAs ?? key, value };
  // A rewind loses a write by storing the successor's value over it. In other stories, that is an ordinary later write.
  const isGone = copy === "none" || (copy === "replaced" && isAboutLoss);
  if (copy === "synced") copies.push({ pair, state: storedAs === undefined ? "synced" : "stored" });
  else if (copy === "unsynced" || copy === "unknown") copies.push({ pair, state: copy });
  else if (isGone && own.some(hasCopy)) copies.push({ pair, state: "lost" });
  return copies;
}

function loggedPairs({ log = [] }: StoreScene): Pair[] {
  return log.filter(({ term, state }) => term !== undefined && state !== "lost").flatMap(({ pairs }) => pairs);
}
