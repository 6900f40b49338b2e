import { describe, expect, it } from "vitest";
import { removeDirectory } from "../../engine/base/file-io.ts";
import { openDatabase } from "../../engine/index.ts";
import { MILLISECOND } from "../../host/time.ts";
import { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { CrashModel } from "../../sim/fs/volume.ts";
import { run, simulation } from "../sim/support/simulate.ts";
import { bytes, TINY } from "./support/bytes.ts";
import { contentOf, Ledger } from "./support/ledger.ts";

/**
 * Writes in every incarnation of a machine that is killed or loses power again and again.
 *
 * @param syncsSlowly what the disk says; logs are written accordingly
 */
async function ordeal(
  seed: string,
  crashModel: CrashModel,
  deaths: number,
  syncsSlowly = false,
): Promise<{ fingerprint: string; recoveries: number }> {
  const world = simulation({ seed });
  const disk = new VirtualDisk(world.kernel, "disk", {
    crashModel,
    writeBack: { min: MILLISECOND, max: 20 * MILLISECOND },
  });
  const ledger = new Ledger();
  const chance = world.kernel.random("test");
  const failures: string[] = [];
  let kept: "synced" | "acknowledged" = "acknowledged";
  let recoveries = 0;
  let write = 0;

  const machine = world.host(
    "primary",
    async (host) => {
      const options = { ...TINY, writeBufferBytes: 400 };
      const fs = Object.assign(host.fs("local"), { syncsSlowly });
      const database = await openDatabase({ host, fs, directory: "/db", options });
      const wrong = ledger.settle(await contentOf(database), kept);
      if (wrong !== undefined) failures.push(`recovery ${recoveries}: ${wrong}`);
      recoveries++;
      // Recovery has moved everything that it found into tables. Until then, an earlier power loss decided what had to survive.
      kept = "acknowledged";
      for (;;) {
        const key = `k${host.random("key").below(20)}`;
        const sync = host.random("sync").chance(1, 5);
        const value = host.random("value").chance(1, 6)
          ? undefined
          : `${write++}-${"x".repeat(host.random("value").below(40))}`;
        ledger.begin([key, value]);
        if (value === undefined) await database.delete(bytes(key), { sync });
        else await database.put(bytes(key), bytes(value), { sync });
        ledger.acknowledge(sync);
      }
    },
    { mounts: { local: disk } },
  );

  let died = 0;
  const die = (): void => {
    if (died++ === deaths) return;
    if (chance.chance(1, 3)) {
      machine.kill();
    } else {
      machine.powerLoss();
      kept = "synced";
    }
    machine.restart();
    world.at(chance.below(8 * MILLISECOND), die);
  };
  world.at(chance.below(8 * MILLISECOND), die);
  const result = await run(world, { until: () => died > deaths || failures.length > 0, maxEvents: 2_000_000 });
  expect(failures, `seed ${seed}`).toEqual([]);
  expect(
    result.crashes.map(({ error }) => String(error)),
    `seed ${seed}`,
  ).toEqual([]);
  expect(result.end, `seed ${seed}: ${String(result.failure)}`).toBe("done");
  return { fingerprint: result.fingerprint, recoveries };
}

describe("on a simulated disk", () => {
  it.each(["strict", "ordered", "lossy", "none"] as const)(
    "keeps its promises through kills and power losses, even during recovery, under the %s model",
    { tags: ["slow"] },
    async (model) => {
      let recoveries = 0;
      const seeds = model === "strict" ? 6 : 3;
      for (let seed = 0; seed < seeds; seed++) {
        recoveries += (await ordeal(`${model}-${seed}`, model, 12, seed % 2 === 1)).recoveries;
      }
      expect(recoveries).toBeGreaterThan(seeds * 4);
    },
  );

  it("takes no data for damaged that is deleted after the database was closed during a read", async () => {
    const world = simulation();
    const disk = new VirtualDisk(world.kernel, "disk");
    let told = "";
    world.host(
      "node",
      async (host) => {
        const fs = host.fs("local");
        const settings = { host, fs, directory: "/db", options: { level0CompactionTrigger: 10 } };
        // Each start makes another table, in all of which the read must look for the key.
        for (const key of ["m", "n", "n", "n", "n", "n", "n", "n"]) {
          const database = await openDatabase(settings);
          for (const each of ["a", key, "z"]) await database.put(bytes(each), bytes("1"));
          await database.close();
        }
        const database = await openDatabase(settings);
        const reading = database.get(bytes("m")).then(
          () => "found",
          (error: unknown) => (error as Error).name,
        );
        await database.close();
        await removeDirectory(fs, "/db");
        told = await reading;
      },
      { mounts: { local: disk } },
    );
    expect((await run(world)).crashes).toEqual([]);
    expect(told).toBe("DatabaseClosedError");
  });

  it("gives the same run for the same seed", async () => {
    const first = await ordeal("again", "strict", 8);
    expect(await ordeal("again", "strict", 8)).toEqual(first);
  });
});
