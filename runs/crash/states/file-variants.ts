import type { RandomStream } from "../../../host/random.ts";
import { pageAfterCrash, possibleFate, sizeAfterCrash } from "../../../sim/fs/power-loss/crash.ts";
import {
  garbageOption,
  pageFate,
  sizesOf,
  tornOption,
  type CrashChoice,
  type PageChoice,
  type PageFate,
  type SizeAfterCrash,
  type SizeChoice,
} from "../../../sim/fs/power-loss/crash-choice.ts";
import type { FileInode } from "../../../sim/fs/inode.ts";
import { PAGE_BYTES } from "../../../sim/fs/page.ts";
import { TRUNCATION, type DataEntry } from "../../../sim/fs/data-entry.ts";
import type { VolumeOptions } from "../../../sim/fs/volume.ts";
import { hashBytes, mixHashes } from "./content-hash.ts";

/** A content that a crash may leave in a file. */
export interface FileVariant {
  /** The options for the size and the pages of the file, in the order of its choices. */
  readonly options: readonly number[];
  readonly hash: number;
}

/** A file with unsynced data, with its choices and their indices among all choices of the disk. */
export interface DirtyFile {
  readonly file: FileInode;
  readonly size: { readonly at: number; readonly choice: SizeChoice } | undefined;
  readonly pages: readonly { readonly at: number; readonly choice: PageChoice }[];
}

/** If there are more combinations than this, a random sample is tried. */
const MAX_COMBINATIONS = 3_000;
/** Sparse sampling limits the number of samples times the dirty pages, so that a large file gets fewer samples. */
const MAX_DRAWN_PAGES = 30_000;
const MIN_DRAWS = 24;
/**
 * For writes of at most this many sectors, every subset of the sectors is tried. For longer writes, only prefixes,
 * suffixes, single sectors and all sectors but one are tried.
 */
const SECTORS_IN_FULL = 4;

const UNTOUCHED: PageFate = { version: 0, torn: 0, garbage: false };

/**
 * How to sample the contents of a file that has too many.
 *
 * - `uniform`: each page is drawn on its own, so that nearly all of them are damaged. This suits code that has a
 *   checksum for every byte.
 * - `sparse`: most contents are intact, or untouched, except for one page or from one page on. This finds code that
 *   looks only at the beginning and the end of what it wrote.
 */
export type Sampling = "uniform" | "sparse";

/** Groups the choices about sizes and pages by file. */
export function dirtyFiles(choices: readonly CrashChoice[]): DirtyFile[] {
  const files = new Map<FileInode, { file: FileInode; size: DirtyFile["size"]; pages: DirtyFile["pages"][number][] }>();
  choices.forEach((choice, at) => {
    if (choice.kind !== "size" && choice.kind !== "page") return;
    let entry = files.get(choice.file);
    if (entry === undefined) files.set(choice.file, (entry = { file: choice.file, size: undefined, pages: [] }));
    if (choice.kind === "size") entry.size = { at, choice };
    else entry.pages.push({ at, choice });
  });
  return [...files.values()];
}

/**
 * Returns the distinct contents that a crash may leave in a file. The first one has no unsynced data, the last one has
 * all of it. The disk offers every set of torn sectors as an option; only options with different contents are tried
 * here.
 *
 * @param floor the number of entries of the file's log that an ordered file system has certainly written
 */
export function fileVariants(
  volume: Pick<VolumeOptions, "crashModel" | "sectorBytes">,
  { file, size, pages }: DirtyFile,
  floor: number,
  random: RandomStream,
  sampling: Sampling,
): { readonly variants: readonly FileVariant[]; readonly isSample: boolean } {
  const possible = size?.choice ?? sizesOf(file);
  const { latest } = possible;
  const sizes = possible.sizes.length;
  const chosenSizes = possible.sizes.map((_, option) => sizeAfterCrash(possible, option, floor));
  // Consider only sizes at the end of a write, because a size in the middle of the write allows the same pages.
  const wholeSizes = chosenSizes.slice(0, latest + 1);
  // A sparse sample damages one page. It must not pick a page whose content is fixed by the file's size, as in a new
  // file on ext4.
  const isDecided = (choice: PageChoice): boolean => {
    const { page, touching } = choice;
    // A later size forces more of the page's writes to be durable, so test only the earliest and the latest size.
    const covering = wholeSizes.filter((chosen) => inside(choice, chosen));
    return [...covering.slice(0, 1), ...covering.slice(-1)].every((chosen) => {
      const versionUnder = (version: number): number =>
        possibleFate(volume.crashModel, file, page, touching, { ...UNTOUCHED, version }, chosen, floor).version;
      return versionUnder(0) === versionUnder(touching.length);
    });
  };
  const lists = pages.map(({ choice }) =>
    sampling === "sparse" && isDecided(choice) ? [0] : usefulOptions(choice, volume.sectorBytes),
  );
  const contents = new PageHashes(volume, file, pages, floor);
  const found = new Map<number, FileVariant>();
  const add = (sizeOption: number, options: readonly number[]): void => {
    const chosen = chosenSizes[sizeOption] as SizeAfterCrash;
    // Pages beyond the end of the file do not matter, so use the same option for all of them.
    const kept = options.map((option, index) => (inside(pages[index]?.choice, chosen) ? option : 0));
    const hash = contents.hash(chosen, kept);
    if (found.has(hash)) found.delete(hash);
    found.set(hash, { options: size === undefined ? kept : [sizeOption, ...kept], hash });
  };
  const none = lists.map(() => 0);
  const all = pages.map(({ choice }) => choice.touching.length - choice.floor);
  add(0, none);
  const combinations = lists.reduce((product, list) => product * list.length, sizes);
  const affordable = sampling === "uniform" ? Infinity : Math.max(MIN_DRAWS, MAX_DRAWN_PAGES / lists.length);
  const draws = Math.min(MAX_COMBINATIONS, affordable);
  const isSample = combinations > draws;
  if (!isSample) {
    for (let option = 0; option < sizes; option++) {
      for (const options of product(lists)) add(option, options);
    }
  } else {
    for (let option = 0; option < sizes; option += Math.ceil(sizes / affordable) || 1) {
      add(option, none);
      add(option, all);
    }
    for (let draw = 0; draw < draws; draw++) {
      if (sampling === "sparse" && draw % 4 !== 0 && lists.length > 0) {
        add(random.chance(3, 4) ? latest : random.below(sizes), drawSparse(lists, none, all, random));
        continue;
      }
      const drawn = lists.map((list) => random.pick(list));
      add(random.below(sizes), drawn);
    }
  }
  add(latest, all);
  const [first] = [...found.values()].filter(({ options }) => options.every((option) => option === 0));
  const others = [...found.values()].filter((variant) => variant !== first);
  return { variants: first === undefined ? others : [first, ...others], isSample };
}

/** Draws an option for one page. The pages before it have all their writes or none, and so have those after it. */
function drawSparse(
  lists: readonly (readonly number[])[],
  none: readonly number[],
  all: readonly number[],
  random: RandomStream,
): number[] {
  const page = random.below(lists.length);
  const before = random.chance(3, 4) ? all : none;
  const after = random.chance(3, 4) ? all : none;
  const own = random.chance(1, 2) ? 0 : random.pick(lists[page] as readonly number[]);
  return [...before.slice(0, page), own, ...after.slice(page + 1)];
}

/** Returns the hash of the durable content of a file, which is all that remains if no data is unsynced. */
export function hashOfDurable(file: FileInode): number {
  const { durableSize } = file.unsynced;
  let hash = durableSize;
  for (let from = 0; from < durableSize; from += PAGE_BYTES) {
    const content = file.unsynced.durablePage(from / PAGE_BYTES);
    hash = mixHashes(hash, hashBytes(content, Math.min(PAGE_BYTES, durableSize - from)));
  }
  return hash;
}

function inside(choice: PageChoice | undefined, { size }: SizeAfterCrash): boolean {
  return choice !== undefined && choice.page * PAGE_BYTES < size;
}

/** Returns the options of a page that may lead to different contents. */
function usefulOptions(choice: PageChoice, sectorBytes: number): number[] {
  const { floor, touching, file, tears } = choice;
  const steps = touching.length - floor;
  const options: number[] = [];
  for (let version = 0; version <= steps; version++) options.push(version);
  const garbage = garbageOption(choice);
  if (garbage !== undefined) options.push(garbage);
  if (!tears) return options;
  for (let version = 0; version < steps; version++) {
    const entry = file.unsynced.entries[touching[floor + version] as number] as DataEntry;
    for (const mask of tearsOf(sectorsOf(entry, choice.page, sectorBytes))) {
      options.push(tornOption(choice, version, mask));
    }
  }
  return options;
}

/** Returns the sectors of a page that a write touches. */
function sectorsOf(entry: DataEntry, page: number, sectorBytes: number): number[] {
  const from = page * PAGE_BYTES;
  const start = Math.max(entry.position, from) - from;
  const end = entry.length === TRUNCATION ? PAGE_BYTES : Math.min(entry.position + entry.length - from, PAGE_BYTES);
  const sectors: number[] = [];
  for (let sector = Math.floor(start / sectorBytes); sector * sectorBytes < end; sector++) sectors.push(sector);
  return sectors;
}

/** Returns the torn combinations of some sectors as bit masks, without the empty and the full set. */
function tearsOf(sectors: readonly number[]): number[] {
  const bits = sectors.map((sector) => 1 << sector);
  const all = bits.reduce((sum, bit) => sum | bit, 0);
  const masks = new Set<number>();
  if (sectors.length <= SECTORS_IN_FULL) {
    for (let subset = 1; subset < (1 << sectors.length) - 1; subset++) {
      masks.add(bits.reduce((mask, bit, index) => ((subset & (1 << index)) === 0 ? mask : mask | bit), 0));
    }
  } else {
    let head = 0;
    for (const bit of bits) {
      head |= bit;
      for (const mask of [head, all & ~head, bit, all & ~bit]) if (mask !== 0 && mask !== all) masks.add(mask);
    }
  }
  return [...masks];
}

function* product(lists: readonly (readonly number[])[]): Generator<number[]> {
  const places = lists.map(() => 0);
  for (;;) {
    yield lists.map((list, index) => list[places[index] as number] as number);
    let at = 0;
    while (at < lists.length && (places[at] as number) + 1 === (lists[at] as readonly number[]).length)
      places[at++] = 0;
    if (at === lists.length) return;
    places[at] = (places[at] as number) + 1;
  }
}

/** Hashes each possible content of each page of a file once. */
class PageHashes {
  private readonly volume: Pick<VolumeOptions, "crashModel" | "sectorBytes">;
  private readonly file: FileInode;
  private readonly floor: number;
  /** The choice of each page that has one, and its index among the options of a variant. */
  private readonly dirty: ReadonlyMap<number, { readonly choice: PageChoice; readonly index: number }>;
  /** For each page, the hashes by fate and length. */
  private readonly known: Map<number, number>[] = [];

  constructor(
    volume: Pick<VolumeOptions, "crashModel" | "sectorBytes">,
    file: FileInode,
    pages: DirtyFile["pages"],
    floor: number,
  ) {
    this.volume = volume;
    this.file = file;
    this.floor = floor;
    this.dirty = new Map(pages.map(({ choice }, index) => [choice.page, { choice, index }]));
  }

  /**
   * Returns the hash of the file under one option per page. It equals {@link hashOfDurable} for a file with the same
   * content.
   */
  hash(chosen: SizeAfterCrash, options: readonly number[]): number {
    let hash = chosen.size;
    for (let page = 0; page * PAGE_BYTES < chosen.size; page++) {
      hash = mixHashes(hash, this.hashOfPage(page, chosen, options));
    }
    return hash;
  }

  private hashOfPage(page: number, chosen: SizeAfterCrash, options: readonly number[]): number {
    const { volume, file, floor } = this;
    const length = Math.min(PAGE_BYTES, chosen.size - page * PAGE_BYTES);
    const dirty = this.dirty.get(page);
    const touching = dirty?.choice.touching ?? [];
    const wanted = dirty === undefined ? UNTOUCHED : pageFate(dirty.choice, options[dirty.index] as number);
    const { version, torn, garbage } = possibleFate(volume.crashModel, file, page, touching, wanted, chosen, floor);
    const key = ((version * 256 + torn) * 2 + Number(garbage)) * PAGE_BYTES + length - 1;
    const known = (this.known[page] ??= new Map<number, number>());
    let hash = known.get(key);
    if (hash === undefined) {
      hash = hashBytes(pageAfterCrash(volume, file, page, touching, wanted, chosen, floor).content, length);
      known.set(key, hash);
    }
    return hash;
  }
}
