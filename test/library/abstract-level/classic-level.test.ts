// @module-tag long
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { importPeer, installPeers } from "../../../bench/engine/peers.ts";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import { temporaryFolder } from "../engine/support/folder.ts";

const BENCH = join(import.meta.dirname, "../../../bench");
let ClassicLevel: typeof FaultlineLevel;

beforeAll(async () => {
  installPeers(BENCH);
  ({ ClassicLevel } = (await importPeer(BENCH, "classic-level")) as { ClassicLevel: typeof FaultlineLevel });
});

const key = fc.string({ unit: fc.constantFrom("a", "b", "é"), maxLength: 3 });
const value = fc.oneof(
  key,
  fc.constantFrom(5_000, 20_000).map((length) => "v".repeat(length)),
);
const bounds = { gt: key, gte: key, lt: key, lte: key, reverse: fc.boolean(), limit: fc.nat(5) };
const change = fc.record({ type: fc.constantFrom("put", "put", "del"), key, value });
const reading = { keys: fc.boolean(), values: fc.boolean(), highWaterMarkBytes: fc.constantFrom(0, 3, 9_000) };
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ op: fc.constant("batch"), changes: fc.array(change, { maxLength: 8 }) }) },
  fc.record({ op: fc.constantFrom("put", "del", "get", "has"), key: fc.option(key, { freq: 12 }), value }),
  fc.record({ op: fc.constant("getMany"), keys: fc.array(key) }),
  fc.record({ op: fc.constant("clear"), range: fc.record(bounds, { requiredKeys: [] }) }),
  fc.record({ op: fc.constant("compactRange"), start: key, end: key }),
  fc.record({ op: fc.constantFrom("snapshot", "release", "reopen", "close") }),
  {
    weight: 3,
    arbitrary: fc.record({
      op: fc.constant("iterate"),
      options: fc.record({ ...bounds, ...reading }, { requiredKeys: [] }),
      moves: fc.array(fc.oneof(key, fc.integer({ min: 1, max: 6 })), { maxLength: 4 }),
    }),
  },
);

type Step = typeof step extends fc.Arbitrary<infer Each> ? Each : never;

/** What a program can tell of an error without reading its text. */
function describeError(error: unknown): object {
  const { code, cause } = error as { code?: string; cause?: { code?: string } };
  return { code, cause: code === "LEVEL_DATABASE_NOT_OPEN" ? cause?.code : undefined };
}

async function run(level: FaultlineLevel, steps: readonly Step[]): Promise<unknown[]> {
  let snapshot: ReturnType<typeof level.snapshot> | undefined;
  async function iterate({ options, moves }: Extract<Step, { op: "iterate" }>): Promise<unknown> {
    // A seek in an empty database can end the process with an assertion of classic-level 3.0.0.
    if ((await level.keys({ limit: 1, snapshot }).all()).length === 0) return "empty";
    // With neither keys nor values, classic-level returns no entries, although abstract-level asks for empty ones.
    const iterator = level.iterator({ ...options, ...(options.keys === false && { values: true }), snapshot });
    const seen = [];
    for (const move of moves) seen.push(typeof move === "string" ? iterator.seek(move) : await iterator.nextv(move));
    return [...seen, await iterator.all()];
  }
  async function take(each: Step): Promise<unknown> {
    if (each.op === "batch") return level.batch(each.changes);
    if (each.op === "put") return level.put(each.key, each.value);
    if (each.op === "del") return level.del(each.key);
    if (each.op === "get") return level.get(each.key, { snapshot });
    if (each.op === "has") return level.has(each.key, { snapshot });
    if (each.op === "getMany") return level.getMany(each.keys, { snapshot });
    if (each.op === "clear") return level.clear({ ...each.range, snapshot });
    if (each.op === "compactRange") return level.compactRange(each.start, each.end);
    if (each.op === "iterate") return iterate(each);
    if (each.op === "snapshot") return void (snapshot = level.snapshot());
    await (each.op === "release" ? snapshot?.close() : level.close());
    snapshot = undefined;
    return each.op === "reopen" ? level.open() : undefined;
  }
  await level.open();
  const results = [];
  for (const each of steps) results.push(await take(each).catch(describeError));
  await level.close();
  return results;
}

test("drawn programs get the same results and errors as from classic-level", async () => {
  const property = fc.asyncProperty(fc.array(step, { maxLength: 25, size: "max" }), async (steps) => {
    const folder = temporaryFolder();
    const ours = await run(new FaultlineLevel(join(folder, "ours"), { sync: false }), steps);
    expect(ours).toEqual(await run(new ClassicLevel(join(folder, "theirs")), steps));
  });
  await fc.assert(property, { numRuns: 200 });
});

const garble = (path: string, pattern: RegExp): void => {
  for (const name of readdirSync(path).filter((each) => pattern.test(each)))
    writeFileSync(join(path, name), readFileSync(join(path, name)).reverse());
};

test.each<[string, (path: string) => void, string]>([
  ["a damaged manifest", (path) => garble(path, /^MANIFEST/), "LEVEL_CORRUPTION"],
  ["a damaged table", (path) => garble(path, /\.(sst|ldb)$/), "LEVEL_CORRUPTION"],
])("%s has the code of classic-level", async (_, damage, code) => {
  const failures = [];
  for (const Level of [ClassicLevel, FaultlineLevel]) {
    const path = join(temporaryFolder(), "db");
    const level = new Level(path);
    await level.put("a", "b");
    await level.compactRange("a", "z");
    await level.close();
    damage(path);
    const calls = [() => level.open(), () => level.get("a"), () => level.iterator().all()];
    const errors = [];
    for (const call of calls) errors.push(await (async () => call())().then(() => undefined, describeError));
    failures.push(errors);
    await level.close();
  }
  expect(failures[1]).toEqual(failures[0]);
  expect(JSON.stringify(failures[1])).toContain(code);
});
