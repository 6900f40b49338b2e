import { DEFAULT_OPTIONS, WriteBatch, type EngineOptions } from "../../../engine/index.ts";
import { LOG_BLOCK_BYTES, LOG_HEADER_BYTES } from "../../../engine/log/log-format.ts";
import type { RandomStream } from "../../../host/random.ts";
import { encodeKey } from "./database-content.ts";
import {
  batch,
  CHECKPOINT,
  COMPACT,
  COPY,
  FLUSH,
  FOLLOW,
  HOLD,
  later,
  put,
  READ,
  RELEASE,
  remove,
  removeRange,
  REOPEN,
  seek,
  SETTLE,
  VERIFY,
  WALK,
  WALK_ON,
} from "./steps.ts";
import type { Move, TextBounds } from "./iterator-check.ts";
import {
  SMALL,
  type BusyStep,
  type ChangeStep,
  type CrashWorkload,
  type WorkloadStep,
  type WriteStep,
} from "./workload.ts";

/** The sorted key sets to draw from: unrelated keys, keys that are prefixes of others, and keys with 0xff ("ÿ"). */
const KEYS = [
  ["a", "b", "c", "d", "e", "f", "g"],
  ["", "k", "k/1", "k/10", "k/10/a", "k/2", "k".repeat(130)],
  ["a", "aÿ", "aÿa", "b", "ÿ", "ÿa", "ÿÿ"],
] as const;

/** Draws a short workload. */
export function drawWorkload(name: string, random: RandomStream): CrashWorkload {
  const drawn = new StepDrawer(random, random.pick(KEYS));
  const steps: WorkloadStep[] = [];
  const count = random.between(8, 22);
  while (steps.length < count) {
    const draw = random.below(20);
    if (draw < 13) steps.push(drawn.write());
    else if (draw < 15) steps.push({ do: "together", writes: [drawn.write(), drawn.write(), drawn.write()] });
    else if (draw < 16) steps.push(drawn.beside());
    else steps.push(random.pick([FLUSH, FLUSH, COMPACT, drawn.compaction(), SETTLE, drawn.reopening()]));
  }
  steps.push(SETTLE, READ);
  const options = {
    ...SMALL,
    ...drawChangeable(random),
    manifestBytes: random.pick([200, 500, 2_000]),
    walBytesPerSync: random.pick([0, 0, 100]),
    tableReads: random.pick(["buffered", "buffered", "direct"] as const),
    level0SlowdownTrigger: random.pick([8, 8, 2, 1]),
    level0StopTrigger: random.pick([12, 4]),
    levelCount: random.pick([4, 4, 3, 2]),
    maxOpenTables: random.pick([3, 3, 1]),
    concurrentBackground: random.chance(3, 4),
    groupCommitBytes: random.pick([DEFAULT_OPTIONS.groupCommitBytes, 100]),
    followLog: random.pick(["all", "synced", "no"] as const),
  };
  return {
    name,
    summary: "drawn",
    options,
    slowSyncs: random.chance(1, 3),
    noLinks: random.chance(1, 3),
    aged: random.chance(1, 4),
    steps: withOthers(withReaders(steps, drawn, random), random),
    standalone: random.chance(1, 4),
  };
}

const LARGE_KEYS = Array.from({ length: 1_800 }, (_, number) => `key-${String(number).padStart(4, "0")}`);

/** Draws a workload with so many entries that memtables have filters, and tables many blocks. */
export function drawLargeWorkload(name: string, random: RandomStream): CrashWorkload {
  const drawn = new StepDrawer(random, LARGE_KEYS);
  const change = (): ChangeStep => {
    const draw = random.below(40);
    if (draw > 1) return put(random.pick(LARGE_KEYS), 10);
    const from = random.below(LARGE_KEYS.length);
    const key = LARGE_KEYS[from] as string;
    return draw === 1 ? remove(key) : removeRange(key, LARGE_KEYS[from + random.between(1, 20)] ?? `${key}~`);
  };
  const writeBufferBytes = random.pick([20_000, 200_000]);
  const steps: WorkloadStep[] = [
    ...besideBlockEnds(Number(name.replace(/\D/g, ""))),
    { do: "reopen", options: { writeBufferBytes } },
  ];
  for (let round = 0; round < 3; round++) {
    const changes = Array.from({ length: random.between(1_000, 1_500) }, change);
    steps.push({ ...batch(...changes), sync: false }, READ, random.pick([FLUSH, COMPACT, REOPEN, HOLD]));
    steps.push(drawn.wander(), drawn.write());
  }
  steps.push(COMPACT, VERIFY, READ, RELEASE);
  const options = {
    writeBufferBytes: 200_000,
    tableBytes: 8_000,
    blockBytes: 500,
    level1Bytes: 20_000,
    levelSizeMultiplier: 3,
    transferBytes: 4_000,
    tableReads: random.pick(["buffered", "mapped"] as const),
  };
  return { name, summary: "drawn", options, steps };
}

/**
 * Returns writes whose log records end a few bytes before the end of a log block. The gap depends on the workload's
 * number, so consecutive workloads try every gap in which the next record's header just fits or does not fit.
 */
function besideBlockEnds(number: number): WorkloadStep[] {
  const key = "a";
  const overhead =
    new WriteBatch().put(encodeKey(key), new Uint8Array(LOG_BLOCK_BYTES / 2)).byteLength - LOG_BLOCK_BYTES / 2;
  const room = (2 * number) % (LOG_HEADER_BYTES + 1);
  const lengths = [room, room + 1].map((left) => LOG_BLOCK_BYTES - LOG_HEADER_BYTES - overhead - left);
  return [...lengths, 10].map((length) => later(put(key, length)));
}

/** Draws options that may differ each time a database is opened. */
function drawChangeable(random: RandomStream): Partial<EngineOptions> {
  return {
    writeBufferBytes: random.pick([200, 400, 800, 2_000]),
    level0CompactionTrigger: random.pick([1, 2, 4]),
    level1Bytes: random.pick([300, 800, 2_000]),
    blockBytes: random.pick([64, 128, 512]),
    bloomBitsPerKey: random.pick([10, 10, 2, 0]),
    blockCacheBytes: random.pick([1_024, 1_024, 0]),
    compression: random.pick(["none", "snappy", "deflate"] as const),
  };
}

/** Draws single steps on given keys. */
class StepDrawer {
  private readonly random: RandomStream;
  private readonly keys: readonly string[];

  constructor(random: RandomStream, keys: readonly string[]) {
    this.random = random;
    this.keys = keys;
  }

  write(): WriteStep {
    const { random } = this;
    const several = random.chance(1, 5);
    const sync = random.chance(1, 4);
    const changes = Array.from({ length: several ? random.below(6) : 1 }, () => this.change());
    return { ...(several ? batch(...changes) : (changes[0] as ChangeStep)), sync };
  }

  /** Draws steps that run with a concurrent reader. */
  beside(): WorkloadStep {
    const { random } = this;
    const steps = Array.from({ length: random.between(2, 6) }, (): BusyStep =>
      random.chance(3, 4) ? this.write() : random.pick([FLUSH, COMPACT]),
    );
    return { do: "beside", steps, copies: random.chance(1, 3) };
  }

  compaction(): WorkloadStep {
    const [from, to] = [this.key(), this.key()].sort() as [string, string];
    return { do: "compact", from, to };
  }

  reopening(): WorkloadStep {
    const { random } = this;
    const writes = random.chance(1, 3) ? [this.write(), this.write(), this.write()] : [];
    return {
      do: "reopen",
      writes,
      ...(random.chance(1, 2) ? { during: random.pick([FLUSH, COMPACT, VERIFY, CHECKPOINT, READ]) } : {}),
      ...(random.chance(1, 2) ? { options: drawChangeable(random) } : {}),
    };
  }

  seek(): WorkloadStep {
    return seek(this.key());
  }

  /** Draws a walk that often turns round, because that is where an iterator easily loses its position. */
  wander(): WorkloadStep {
    const { random } = this;
    const moves = Array.from({ length: random.between(3, 12) }, (): Move => {
      const to = random.pick([
        "next",
        "next",
        "next",
        "previous",
        "previous",
        "seek",
        "seek-back",
        "first",
        "last",
        "take",
      ] as const);
      if (to === "take") return { to, count: random.between(1, 4) };
      return to === "seek" || to === "seek-back" ? { to, key: this.place() } : { to };
    });
    return { do: "wander", bounds: this.bounds(), reverse: random.chance(1, 2), moves, held: random.chance(1, 2) };
  }

  private key(): string {
    return this.random.pick(this.keys);
  }

  /** Draws a key, or a string that sorts shortly after a key. */
  private place(): string {
    return `${this.key()}${this.random.pick(["", "", "~"])}`;
  }

  private change(): ChangeStep {
    const { random } = this;
    const draw = random.below(10);
    if (draw < 7) return put(this.key(), random.pick([0, 10, 30, 60, 120, 300]));
    if (draw < 9) return remove(this.key());
    const [one, other] = [this.key(), this.key()];
    return one < other ? removeRange(one, other) : removeRange(other, `${one}~`);
  }

  /** Draws any combination of bounds, mostly none or one. */
  private bounds(): TextBounds {
    const names = (["gte", "gt", "lte", "lt", "prefix"] as const).filter(() => this.random.chance(1, 5));
    return Object.fromEntries(names.map((name) => [name, name === "prefix" ? this.key() : this.place()]));
  }
}

/** Adds snapshots, iterators and seeks between the other steps, so that compactions must spare what they see. */
function withReaders(steps: readonly WorkloadStep[], drawn: StepDrawer, random: RandomStream): WorkloadStep[] {
  const all = [...steps];
  for (let count = random.between(2, 8); count > 0; count--) {
    const step = random.pick([HOLD, HOLD, HOLD, RELEASE, WALK, WALK_ON, drawn.seek(), drawn.wander(), VERIFY]);
    all.splice(random.below(all.length), 0, step);
  }
  return [...all, drawn.wander(), drawn.wander()];
}

/** Adds copies to a quarter of the workloads, and readers in other processes to half of them. */
function withOthers(steps: readonly WorkloadStep[], random: RandomStream): readonly WorkloadStep[] {
  const all = [...steps];
  if (random.chance(1, 4)) all.splice(random.below(all.length), 0, random.pick([COPY, CHECKPOINT]));
  if (random.chance(1, 2)) return all;
  for (let count = random.between(1, 4); count > 0; count--) all.splice(random.below(all.length), 0, FOLLOW);
  return all;
}
