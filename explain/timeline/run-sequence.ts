import { formatRoughly } from "../../messages/format.ts";
import { printable } from "../../messages/printable.ts";
import { say, type Language } from "../../messages/render.ts";
import { eventField } from "../../runs/events.ts";
import { OPERATOR, VERIFIER } from "../../runs/plans/machine-names.ts";
import { selectDistinct } from "./distinct-events.ts";
import { EventSelection, Presence } from "./event-selection.ts";
import { Followables, nameWrite, parseWrite, type FollowTarget } from "./follow.ts";
import { IndexedRun } from "./indexed-run.ts";
import { LevelRows } from "./level-rows.ts";
import { findCopyLifetimes, findFileLifetimes, findPrimaries, type Lifetime } from "../facts/lifetimes.ts";
import { findNeighbours } from "./neighbours.ts";
import { selectRelated, type FollowedEvents } from "./related-events.ts";
import { positionOf } from "./row-position.ts";
import { describeRecord, labelOf } from "./row-text.ts";
import { RunSearch } from "./search-run.ts";
import type {
  Followable,
  GapRow,
  LifetimeBar,
  Repeats,
  RowText,
  Sequence,
  SequenceLevel,
  SequenceOptions,
  SequenceSource,
} from "./sequence.ts";
import { findCopies } from "../facts/find-copies.ts";
import { MAX_STORY_ROWS, selectStory } from "./story-events.ts";
import type { Transmission } from "./transmissions.ts";

/** The result of the last query, which stays the same while a reader changes the level or opens gaps. */
interface Following extends FollowedEvents, Pick<Sequence, "matches" | "problems"> {
  readonly text: string;
  /** The selected record, if the query depends on it. */
  readonly origin: { readonly selected: number | undefined } | undefined;
  related?: EventSelection;
  readonly levels: Partial<Record<SequenceLevel, LevelRows>>;
}

/** Selects and describes the rows of one run. The page, the terminal and JSON all get their rows here. */
export class RunSequence {
  /** The outages, pauses and primaries of the whole run. */
  readonly lifetimes: readonly Lifetime[];
  readonly defaultLevel: SequenceLevel;
  private readonly run: IndexedRun;
  private readonly followables: Followables;
  private readonly search: RunSearch;
  private distinct: EventSelection | undefined;
  private distinctCount: number | undefined;
  private following: Following | undefined;

  constructor(source: SequenceSource) {
    this.run = new IndexedRun(source);
    this.followables = new Followables(this.run);
    this.search = new RunSearch(this.run);
    this.lifetimes = this.run.lifetimes;
    this.defaultLevel = source.story === undefined ? "distinct" : "story";
  }

  select(options: SequenceOptions): Sequence {
    const { run } = this;
    const { opened = [], pinned = [], scope } = options;
    const following = this.follow(options);
    // The story has nothing to say about something else that is followed.
    const isStory = following.isOfStory && run.source.story !== undefined;
    const level = options.level === "story" && !isStory ? "related" : options.level;
    const arrange = (): LevelRows => this.arrangeLevel({ ...options, level }, following);
    const ofLevel = scope === undefined ? (following.levels[level] ??= arrange()) : arrange();
    const selection = new EventSelection(run, ofLevel.selection);
    for (const { first, last } of opened) selection.presence.fill(Presence.OWN_ROW, first, last + 1);
    for (const record of pinned) if (record in run.records) selection.require(record);
    const { rows, arrows, hosts } = ofLevel.extendTo(selection);
    const lanes = this.listLanes(hosts);
    const bars = [
      ...this.listLifetimes(level, rows),
      ...following.lifetimes,
      ...this.listOtherFiles(level, arrows, following),
    ]
      .filter(({ host }) => lanes.includes(host))
      .map((each) => ({ ...each, start: positionOf(rows, each.first), end: positionOf(rows, each.last ?? Infinity) }))
      .filter(({ start, end }) => start < end);
    const { followed, matches, problems } = following;
    return { level, followed, matches, problems, rows, arrows, bars, lanes };
  }

  /** Returns the number of events that have a row at a level. A search without a match has no related events. */
  count(level: SequenceLevel, follow?: string, scope?: SequenceOptions["scope"]): number {
    if (level === "all") return this.run.records.filter(scope ?? (() => true)).length;
    const selected = this.following?.origin?.selected;
    const countRows = (): number => {
      const { rows, matches } = this.select({ level, follow, selected, scope });
      const isEmpty = level === "related" && follow !== undefined && matches === 0;
      return isEmpty ? 0 : rows.filter(({ kind }) => kind === "event").length;
    };
    return level === "distinct" && scope === undefined ? (this.distinctCount ??= countRows()) : countRows();
  }

  describe(record: number, language: Language): RowText {
    return describeRecord(this.run, this.run.at(record), language);
  }

  describeGap({ count, duration }: GapRow, language: Language): string {
    return say(language, count === 1 ? "row-gap-one" : "row-gap", { duration: formatRoughly(duration), count });
  }

  describeRepeats(repeats: Repeats, language: Language): string {
    return say(language, repeats.count === 1 ? "row-repeats-one" : "row-repeats", { ...repeats });
  }

  describeBar(bar: LifetimeBar, { followed }: Pick<Sequence, "followed">, language: Language): string {
    if (bar.kind === "file") return printable(this.run.withPlainFiles(bar.file ?? ""));
    if (bar.kind === "copy") return say(language, "lane-label-copy", { write: followed?.name ?? "" });
    const first = this.run.at(bar.first);
    const isNamed = bar.kind !== "primary" || first.data.kind.startsWith("became-");
    return isNamed ? labelOf(this.run, first, language) : say(language, "lane-label-primary");
  }

  describeFollowed({ kind, name }: Followable, language: Language): string {
    return say(language, `followed-${kind}`, { name });
  }

  /** Returns what the story calls a machine. */
  nameOf(host: string): string {
    return printable(this.run.plainName("client", host));
  }

  followablesOf(record: number): Followable[] {
    return this.followables.ofRecord(record);
  }

  suggestions(): Followable[] {
    return this.followables.suggest();
  }

  /** Returns the nearest causes of a record, beginning with the nearest. */
  causesOf(record: number): number[] {
    return findNeighbours(this.run, record, "causes");
  }

  effectsOf(record: number): number[] {
    return findNeighbours(this.run, record, "effects");
  }

  /** Returns the message of a record. That of a client's operation is its first request, or its last reply. */
  messageAt(record: number): Readonly<Transmission> | undefined {
    return this.run.messages.byRecord[record];
  }

  private arrangeLevel(options: SequenceOptions, following: Following): LevelRows {
    const { run } = this;
    const { level, scope } = options;
    const selection = new EventSelection(run, this.selectLevel(options, following));
    if (level === "all") selection.presence.fill(Presence.OWN_ROW);
    if (scope !== undefined)
      for (const record of run.records) if (!scope(record)) selection.presence[record.index] = Presence.HIDDEN;
    return new LevelRows(run, selection, following.found, level === "story" ? MAX_STORY_ROWS : Infinity);
  }

  private selectLevel({ level, scope }: SequenceOptions, following: Following): EventSelection | undefined {
    const distinct = (): EventSelection => (this.distinct ??= selectDistinct(this.run));
    if (level === "story") return selectStory(this.run);
    if (level === "related") return (following.related ??= selectRelated(this.run, following, distinct));
    if (level === "all") return undefined;
    return scope === undefined ? distinct() : selectDistinct(this.run, scope);
  }

  private follow({ follow = "", selected }: SequenceOptions): Following {
    const known = this.following;
    if (known?.text === follow && (known.origin === undefined || known.origin.selected === selected)) return known;
    const subject = this.followables.ofStory();
    const asked = this.followables.resolve(follow);
    const target = asked.followed === undefined ? this.followables.resolve(subject?.query ?? "") : asked;
    const { followed, query, phrase } = target;
    const found =
      followed === undefined ? new Uint8Array(this.run.records.length) : this.search.find(query, selected, phrase);
    const isRelative = query.tokens.some(({ values }) => values.includes("past") || values.includes("future"));
    this.following = {
      text: follow,
      origin: isRelative ? { selected } : undefined,
      levels: {},
      followed,
      isOfStory: followed?.query === subject?.query,
      found,
      matches: found.reduce((sum, each) => sum + each, 0),
      problems: asked.query.problems,
      lifetimes: this.findLifetimesOf(target),
    };
    return this.following;
  }

  private findLifetimesOf({ followed, real }: FollowTarget): Lifetime[] {
    const { records, story, stateSamples } = this.run.source;
    if (followed?.kind === "file") return findFileLifetimes(records, real);
    if (followed?.kind !== "write") return [];
    if (story?.copies && nameWrite(story.copies) === real) return findCopyLifetimes(records, story.copies.changes);
    const write = parseWrite(real);
    if (stateSamples === undefined || write.value === null) return [];
    return [...new Set(stateSamples.stores.map(({ group }) => group))].flatMap((group) => {
      const { changes, hasGap } = findCopies({ records, stateSamples }, { ...write, group, isUnique: false }, Infinity);
      // A copy that seems to be gone may be in a table whose content was not recorded.
      return findCopyLifetimes(records, changes).map((copy) => (hasGap ? { ...copy, isLost: false } : copy));
    });
  }

  /** Almost every node of a sharded cluster leads some group, so only the groups of the related events count. */
  listLifetimes(level: SequenceLevel, rows: Sequence["rows"]): readonly Lifetime[] {
    if (level === "distinct" || level === "all") return this.lifetimes;
    const groups = new Set(
      rows.flatMap((row) => (row.kind === "gap" ? [] : (eventField(this.run.at(row.record).data, "group") ?? []))),
    );
    if (groups.size === 0) return this.lifetimes;
    return [...this.lifetimes.filter(({ kind }) => kind !== "primary"), ...findPrimaries(this.run.source, groups)];
  }

  /** Beside a followed file on a shared disk stand the few other files that related messages name. */
  private listOtherFiles(
    level: SequenceLevel,
    arrows: Sequence["arrows"],
    { lifetimes, related }: Following,
  ): Lifetime[] {
    const followed = lifetimes[0]?.file;
    if (level !== "related" || followed === undefined) return [];
    const files = new Set(arrows.flatMap(({ sent, file }) => (related?.has(sent) === true ? (file ?? []) : [])));
    files.delete(followed);
    return [...files].flatMap((file) => findFileLifetimes(this.run.records, file));
  }

  private listLanes(used: ReadonlySet<string>): string[] {
    const { clients, nodes, disks } = this.run.source.machines;
    const users = clients.filter((client) => client !== OPERATOR && client !== VERIFIER);
    // A shared disk stands between its readers and its writer, so that their arrows do not cross other lanes.
    const writer = disks.length > 0 ? this.lifetimes.find(({ kind }) => kind === "primary")?.host : undefined;
    const others = nodes.filter((node) => node !== writer);
    return [...new Set([...users, ...others, ...disks, ...nodes, OPERATOR, VERIFIER, ...used])].filter((host) =>
      used.has(host),
    );
  }
}
