import { expect, test } from "vitest";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { hardwareOf } from "../../../evaluation/hardware.ts";
import { objectStoreOf } from "../../../evaluation/object-store.ts";
import { restoreTimeOf } from "../../../evaluation/storage.ts";
import { readSmallFile } from "../../../engine/base/file-io.ts";
import { DEFAULT_OPTIONS } from "../../../engine/index.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { completeTopology } from "../../../topologies/index.ts";
import { Bucket, type Checkpoint } from "../../../topologies/object-store/bucket.ts";
import { DIRECTORIES, type NodeContext } from "../../../topologies/object-store/context.ts";
import { Download } from "../../../topologies/object-store/download.ts";
import { objectStoreBackup } from "../../../topologies/object-store/object-store.ts";
import { objectStoreSettingsOf } from "../../../topologies/object-store/settings.ts";
import { clientDoing, planOf, read, runOn } from "../../runs/support/scripted.ts";

/** A bucket that notes which files are downloaded, and in which a test can publish checkpoints. */
class TestBucket extends Bucket {
  readonly fetched: string[] = [];

  override get(key: string, timeout?: number) {
    this.fetched.push(key);
    return super.get(key, timeout);
  }

  /** Each file contains its key, unless a content is given. */
  async publish(lsn: number, files: readonly string[], content?: Uint8Array): Promise<Checkpoint> {
    for (const key of files) await this.put(key, content ?? new TextEncoder().encode(key));
    const { latest, version } = await this.readManifest();
    const checkpoint = { position: { epoch: 1, lsn }, files };
    await this.replaceManifest({ latest: checkpoint, previous: latest }, version);
    return checkpoint;
  }
}

/** Runs a program on a node that has an empty directory for its database, and returns the program's result. */
async function onNode<Result>(
  program: (download: Download, context: NodeContext & { bucket: TestBucket }) => Promise<Result>,
  hardware: Partial<Plan> = {},
): Promise<Result> {
  const results: Result[] = [];
  const config = { replicas: 0, engine: {} };
  const topology = completeTopology({
    services: ["object-store"],
    async serve(host) {
      const context = { host, config, settings: objectStoreSettingsOf(config), bucket: new TestBucket(host, SECOND) };
      await host.fs("local").mkdir(DIRECTORIES.store);
      results.push(await program(new Download(context), context));
      return async () => ({ ok: true });
    },
  });
  await runOn(topology, planOf([clientDoing("client", [read("a")])], hardware));
  expect(results).toHaveLength(1);
  return results[0]!;
}

async function installedKeys({ host }: NodeContext): Promise<string[]> {
  const fs = host.fs("local");
  const keys = [];
  for (const name of await fs.readdir(DIRECTORIES.store))
    keys.push(new TextDecoder().decode(await readSmallFile(fs, `${DIRECTORIES.store}/${name}`, 100)));
  return keys.sort();
}

/** Publishes a checkpoint of tables of one size, and returns how long its download takes. */
function timeFor(tables: number, bytes: number, hardware: Partial<Plan>): Promise<number> {
  return onNode(async (download, { host, bucket }) => {
    const files = Array.from({ length: tables }, (_, table) => `a/${`${table + 1}`.padStart(6, "0")}.sst`);
    const checkpoint = await bucket.publish(1, files, new Uint8Array(bytes));
    const start = host.clock.monotonic();
    await download.install(checkpoint);
    return host.clock.monotonic() - start;
  }, hardware);
}

const FIRST = ["a/000001.sst", "a/000002.sst", "a/CURRENT"];
/** It shares one table with the first checkpoint, and has another table under the name of the second. */
const LATER = ["a/000001.sst", "c/000002.sst", "c/000003.sst", "c/CURRENT"];

test.each([
  { lacks: "a file", deleted: ["a/CURRENT"] },
  { lacks: "the log after it", deleted: [] },
])("if a checkpoint lacks $lacks by now, only the new files of the latest are fetched", async ({ deleted }) => {
  const result = await onNode(async (download, context) => {
    const { bucket } = context;
    const first = await bucket.publish(1, FIRST);
    await bucket.publish(2, []);
    await bucket.publish(3, LATER);
    for (const key of deleted) await bucket.delete(key);
    const { position } = await download.install(first);
    return { lsn: position.lsn, fetched: bucket.fetched, installed: await installedKeys(context) };
  });
  expect(result).toEqual({ lsn: 3, fetched: [...FIRST, ...LATER.slice(1)], installed: LATER });
});

test("a node that falls behind again keeps the downloaded tables that its database still has", async () => {
  const result = await onNode(async (download, context) => {
    const { host, bucket } = context;
    await download.install(await bucket.publish(1, [...FIRST, "a/000009.sst"]));
    await host.fs("local").unlink(`${DIRECTORIES.store}/000009.sst`);
    bucket.fetched.length = 0;
    await download.install(await bucket.publish(2, [...LATER, "a/000009.sst"]));
    return { fetched: bucket.fetched, installed: await installedKeys(context) };
  });
  expect(result.fetched).toEqual([...LATER.slice(1), "a/000009.sst"]);
  expect(result.installed).toEqual([...LATER, "a/000009.sst"].sort());
});

test("a link that carries little more than one file in a timeout is not filled with repeated replies", async () => {
  const network = { like: "rack", bandwidth: 10_000 } as const;
  expect(await timeFor(20, 7_000, { network })).toBeLessThan(20 * 800 * MILLISECOND);
});

test.each([
  { limit: "the store", file: {} },
  { limit: "the link", file: { roundTrip: { "node-node": "20ms" } } },
])(
  "the calculated time of a restore is that of a download, if $limit limits it",
  { tags: ["long"] },
  async ({ file }) => {
    const [tables, { tableBytes }] = [96, DEFAULT_OPTIONS];
    const { system } = readSystem({ ...file, load: { keys: (tables * tableBytes) / 1024, bytes: 1024 } });
    const time = await timeFor(tables, tableBytes, { ...hardwareOf(system), objectStore: objectStoreOf(system) });
    // The calculation leaves out the slowest requests, and the start and end, during which fewer files are under way.
    expect(time / restoreTimeOf(objectStoreBackup, system)).toBeGreaterThan(1);
    expect(time / restoreTimeOf(objectStoreBackup, system)).toBeLessThan(1.25);
  },
);
