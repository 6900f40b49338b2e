import type { TraceValue } from "../../host/trace.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { Track } from "./track.ts";

/** The numbers of the tables on one level, newest last. */
export type Level = readonly number[];

interface LevelAt {
  readonly level: number;
  readonly tables: Level;
  readonly before: Level;
  /** The rank of the last change. */
  readonly since: number;
}

/** Events after which a machine's disk is empty. */
const WIPES: ReadonlySet<string> = new Set(["disk-wiped", "host-wiped", "disk-restored"]);

/** The tables on each level of a machine's databases: one for each of its groups, or a single one in most designs. */
export class LevelHistory {
  private readonly groups = new Map<TraceValue, GroupLevels>();
  private readonly places: TablePlaces;

  /** @param places the known levels of tables, shared by all nodes that share a disk */
  constructor(places: TablePlaces) {
    this.places = places;
  }

  /** @returns whether levels changed */
  take(record: TraceRecord): boolean {
    const { kind, group } = record.data;
    if (WIPES.has(kind)) {
      let changed = false;
      for (const levels of this.groups.values()) changed = levels.empty(record.index) || changed;
      return changed;
    }
    let levels = this.groups.get(group);
    if (levels === undefined) this.groups.set(group, (levels = new GroupLevels(this.places)));
    return levels.take(record);
  }

  /** Returns each level that has, or had, tables at `rank`, in order. */
  at(rank: number): (LevelAt & { readonly group: TraceValue })[] {
    return [...this.groups]
      .sort(([one], [other]) => Number(one ?? -1) - Number(other ?? -1))
      .flatMap(([group, levels]) => levels.at(rank).map((level) => ({ ...level, group })));
  }
}

/**
 * The levels of a single database, derived from its engine's events. A read-only instance reports only the tables of its version,
 * not their levels. Those are known from the node that created the tables.
 */
class GroupLevels {
  private readonly levels = new Map<number, Track<string>>();
  /** The output level of each running compaction, by its inputs. */
  private readonly compactions = new Map<string, number>();
  private readonly places: TablePlaces;
  private live = new Set<number>();
  private database: unknown;

  constructor(places: TablePlaces) {
    this.places = places;
  }

  take({ index, data }: TraceRecord): boolean {
    // Groups name their databases alike.
    const database = data["group"] === undefined ? data["database"] : `${data["group"]} ${data["database"]}`;
    switch (data.kind) {
      case "flush-finished":
        this.places.put(database, Number(data["file"]), 0);
        return false;
      case "compaction-started":
        this.compactions.set(keyOf(data["inputs"]), Number(data["outputLevel"]));
        return false;
      case "compaction-finished":
        this.compactions.delete(keyOf(data["inputs"]));
        return false;
      case "version-installed": {
        const removed = numbersOf(data["removed"]);
        const added = numbersOf(data["added"]);
        const into = this.compactions.get(keyOf(data["removed"]));
        if (into !== undefined) for (const file of added) this.places.put(database, file, into);
        // If a full copy has replaced the database, its tables replace the old ones.
        const kept = database === this.database ? this.live : new Set<number>();
        for (const file of removed) kept.delete(file);
        for (const file of added) kept.add(file);
        return this.show(index, database, kept);
      }
      case "replica-ended":
        return this.empty(index);
      case "manifest-read":
        return this.show(index, database, new Set(numbersOf(data["files"])));
      default:
        return false;
    }
  }

  /** Forgets all tables, because their files are gone. */
  empty(rank: number): boolean {
    return this.show(rank, this.database, new Set());
  }

  at(rank: number): LevelAt[] {
    return [...this.levels]
      .sort(([one], [other]) => one - other)
      .flatMap(([level, track]) => {
        const tables = track.at(rank);
        if (tables === undefined) return [];
        const since = track.since(rank);
        return [{ level, tables: numbersOf(tables), before: numbersOf(track.at(since - 1) ?? ""), since }];
      });
  }

  private show(rank: number, database: unknown, live: Set<number>): boolean {
    this.live = live;
    this.database = database;
    const byLevel = new Map<number, number[]>([...this.levels.keys()].map((level) => [level, []]));
    for (const file of live) {
      const level = this.places.levelOf(database, file);
      const tables = byLevel.get(level);
      if (tables === undefined) byLevel.set(level, [file]);
      else tables.push(file);
    }
    let changed = false;
    for (const [level, tables] of byLevel) {
      let track = this.levels.get(level);
      if (track === undefined) this.levels.set(level, (track = new Track()));
      changed = track.set(rank, tables.sort((one, other) => one - other).join(",")) || changed;
    }
    return changed;
  }
}

/** The level on which each table was created. */
export class TablePlaces {
  private readonly places = new Map<string, number>();

  put(database: unknown, file: number, level: number): void {
    this.places.set(`${String(database)} ${file}`, level);
  }

  /** @returns 0 for a table whose level is unknown */
  levelOf(database: unknown, file: number): number {
    return this.places.get(`${String(database)} ${file}`) ?? 0;
  }
}

/** Returns the same key for the same tables in any order. */
function keyOf(list: unknown): string {
  return numbersOf(list)
    .sort((one, other) => one - other)
    .join(",");
}

/** Converts "4,5,6" to numbers. */
function numbersOf(list: unknown): number[] {
  return typeof list !== "string" || list === "" ? [] : list.split(",").map(Number);
}
