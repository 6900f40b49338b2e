import { statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { RESERVE_NAME } from "../../engine/base/space-reserve.ts";
import { FaultlineLevel } from "../../library/abstract-level/faultline-level.ts";
import { median } from "../measure.ts";
import { BATCH } from "./contender.ts";
import { keyOf, randomIndexes, shuffledIndexes, VALUE_BYTES, valueSource } from "./entries.ts";
import { importPeer } from "./peers.ts";
import { BASELINE, diskUsage, quiet } from "./runner.ts";

/** The figures of one round by the names of their rows. Less is better in each. */
export type Figures = Record<string, number>;

const READS = 100_000;
const READS_PER_CALL = 100;
const TIMER_MILLISECONDS = 5;
/** The time in which an engine may begin compactions of its own accord. */
const SETTLING_MILLISECONDS = 1_000;

/**
 * Fills, reads and clears a new database with one program of abstract-level for both engines. It needs its own process.
 */
export async function measureLarge(engine: string, peers: string, directory: string, keys: number): Promise<Figures> {
  const Level =
    engine === BASELINE
      ? ((await importPeer(peers, engine)) as { ClassicLevel: typeof FaultlineLevel }).ClassicLevel
      : FaultlineLevel;
  // classic-level syncs only the writes that ask for it.
  const options = { keyEncoding: "view", valueEncoding: "view", sync: false };
  const level = new Level<Uint8Array, Uint8Array>(directory, options);
  await level.open();
  const [shuffled, random, nextValue] = [shuffledIndexes(keys, 1), randomIndexes(keys, 2), valueSource(VALUE_BYTES)];
  const values = Array.from({ length: 10_007 }, nextValue);
  const valueOf = (index: number): Uint8Array => values[index % values.length] as Uint8Array;
  const check = (found: Uint8Array | undefined, expected: Uint8Array): void => {
    if (found === undefined || Buffer.compare(found, expected) !== 0) throw new Error(`${engine} gave a wrong answer`);
  };

  let reserve = 0;
  const fill = await measure(Math.ceil(keys / BATCH), async (call) => {
    const first = call * BATCH;
    const indexes = Array.from({ length: Math.min(BATCH, keys - first) }, (_, i) => shuffled(first + i));
    await level.batch(indexes.map((index) => ({ type: "put", key: keyOf(index), value: valueOf(index) })));
    reserve = Math.max(reserve, statSync(join(directory, RESERVE_NAME), { throwIfNoEntry: false })?.size ?? 0);
  });
  // Compact first. Otherwise the time of the reads would include compactions, which reads can also trigger in LevelDB.
  const compaction = await measure(1, () => level.compactRange(keyOf(0), keyOf(keys)));
  await quiet();
  const space = diskUsage(directory);

  const reads = await measure(READS / READS_PER_CALL, async () => {
    const indexes = Array.from({ length: READS_PER_CALL }, random);
    const found = await level.getMany(indexes.map(keyOf));
    indexes.forEach((index, i) => check(found[i], valueOf(index)));
  });
  const fifth = Math.floor(keys / 5);
  const scan = await measure(1, async () => {
    const iterator = level.iterator({ lt: keyOf(fifth) });
    while ((await iterator.nextv(BATCH)).length > 0);
    if (iterator.count !== fifth) throw new Error(`${engine} has ${iterator.count} of ${fifth} keys`);
    await iterator.close();
  });
  await level.clear({ lt: keyOf(fifth) });
  const seeks = await measure(5, async () => check((await level.keys({ limit: 1 }).all())[0], keyOf(fifth)));
  // Of the keys that are left, every fourth stays. Nobody asks for a compaction.
  const deletion = await measure(Math.ceil(keys / BATCH), async (call) => {
    const indexes = Array.from({ length: Math.min(BATCH, keys - call * BATCH) }, (_, i) => shuffled(call * BATCH + i));
    const doomed = indexes.filter((index) => index >= fifth && index % 4 !== 0);
    await level.batch(doomed.map((index) => ({ type: "del", key: keyOf(index) })));
  });
  const settling = await measure(1, () => sleep(SETTLING_MILLISECONDS).then(quiet));
  const spaceAfterDeletions = diskUsage(directory);
  await level.close();
  return {
    "random fill, s": fill.latencies.reduce((sum, each) => sum + each) / 1e3,
    "random fill, processor s": fill.microseconds / 1e6,
    "worst batch, ms": Math.max(...fill.latencies),
    "full compaction after the fill, processor s": compaction.microseconds / 1e6,
    // An engine may leave more or less of the fill's work to the compaction.
    "fill and compaction, processor s": (fill.microseconds + compaction.microseconds) / 1e6,
    "random read, processor µs": reads.microseconds / READS,
    "scan, processor µs per key": scan.microseconds / fifth,
    "first key after clearing a fifth, ms": median(seeks.latencies),
    "longest block of the event loop in the fill, ms": fill.block,
    "longest block in reads, scans and seeks, ms": Math.max(reads.block, scan.block, seeks.block),
    "space after a compaction, with the reserve, MB": space / 1e6,
    "space after deleting four fifths, with the reserve, MB": spaceAfterDeletions / 1e6,
    "those deletions and their compactions, processor s": (deletion.microseconds + settling.microseconds) / 1e6,
    "largest reserve, MB": reserve / 1e6,
    "peak memory, MB": (process.resourceUsage().maxRSS * 1_024) / 1e6,
  };
}

/**
 * Makes calls one after the other. Returns their CPU time, their latencies, and the longest gap between two
 * timers.
 */
async function measure(
  calls: number,
  call: (number: number) => Promise<void>,
): Promise<{ microseconds: number; latencies: number[]; block: number }> {
  const latencies: number[] = [];
  let [block, lastTimer] = [0, performance.now()];
  const timer = setInterval(() => {
    block = Math.max(block, performance.now() - lastTimer);
    lastTimer = performance.now();
  }, TIMER_MILLISECONDS);
  const before = process.cpuUsage();
  for (let number = 0; number < calls; number++) {
    const start = performance.now();
    await call(number);
    latencies.push(performance.now() - start);
  }
  const { user, system } = process.cpuUsage(before);
  // Only the next timer shows whether the last call has blocked the event loop.
  await sleep(TIMER_MILLISECONDS);
  clearInterval(timer);
  return { microseconds: user + system, latencies, block };
}
