import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { UNFINISHED } from "../../../engine/checkpoint.ts";
import { CheckpointTargetError, defaultEngineParts, openDatabase } from "../../../engine/index.ts";
import { onDisk } from "../../../library/engine/on-disk.ts";
import { SimulatedMachine } from "../../../library/engine/simulated-machine.ts";
import { temporaryFolder } from "../../library/engine/support/folder.ts";
import { bytes } from "../support/bytes.ts";
import { fileOf, fill, key, make, open, values, valuesOf } from "./databases.ts";

const SLOW = { tags: ["slow"] };

describe("a checkpoint", SLOW, () => {
  it("of two databases to one path has one winner, whose copy is complete", async () => {
    const machine = new SimulatedMachine();
    const [a, b] = [await openDatabase(machine.onDisk("a")), await openDatabase(machine.onDisk("b"))];
    await fill(a, 30, "a");
    await fill(b, 20, "b");
    for (let delay = 0; delay < 30; delay++) {
      const { fs, directory } = machine.onDisk(`copy${delay}`);
      const later = async (): Promise<number> => {
        for (let turn = 0; turn < delay; turn++) await fs.stat("/");
        return b.checkpoint(directory);
      };
      const outcomes = await Promise.allSettled([a.checkpoint(directory), later()]);
      expect(outcomes.filter(({ status }) => status === "rejected")).toMatchObject([
        { reason: expect.any(CheckpointTargetError) as unknown },
      ]);
      const copy = await openDatabase(machine.onDisk(directory));
      expect(await valuesOf(copy)).toEqual(outcomes[0].status === "fulfilled" ? values(30, "a") : values(20, "b"));
      await copy.close();
    }
  });

  it.each<[string, (target: string) => unknown]>([
    ["a database is created at its path", (target) => make(target, 1, "other")],
    ["its directory is removed", (target) => rmSync(target + UNFINISHED, { recursive: true })],
    ["one of its files is removed", (target) => rmSync(fileOf(target + UNFINISHED, ".log"))],
    [
      "another checkpoint is refused, and a file is removed",
      async (target) => {
        await expect((await open(`${target}-rival`)).checkpoint(target)).rejects.toThrow(CheckpointTargetError);
        rmSync(fileOf(target + UNFINISHED, "MANIFEST"));
      },
    ],
  ])("is not reported if meanwhile %s", async (_name, disturb) => {
    const folder = temporaryFolder();
    const target = join(folder, "copy");
    const CurrentFile = class extends defaultEngineParts.CurrentFile {
      override async write(manifest: number): Promise<void> {
        await super.write(manifest);
        if (this.context.directory.endsWith(UNFINISHED)) await disturb(target);
      }
    };
    const database = await openDatabase({
      ...onDisk(join(folder, "db")),
      parts: { ...defaultEngineParts, CurrentFile },
    });
    await expect(database.checkpoint(target)).rejects.toThrow(CheckpointTargetError);
    await database.close();
    expect(existsSync(target + UNFINISHED)).toBe(false);
  });

  it("refuses a name under which it would be deleted later", async () => {
    const path = join(temporaryFolder(), "db");
    const database = await open(path);
    for (const target of [path + UNFINISHED, join(path, "000099.sst")]) {
      await expect(database.checkpoint(target)).rejects.toThrow(CheckpointTargetError);
    }
  });

  it("takes every spelling of a path", async () => {
    const folder = temporaryFolder();
    const database = await open(join(folder, "db"));
    const targets = [`${folder}/1/`, `${folder}//2/.`, `${folder}/db/../3`, relative(".", join(folder, "4"))];
    for (const target of targets) await database.checkpoint(target);
    expect(readdirSync(folder).sort()).toEqual(["1", "2", "3", "4", "db"]);
    await expect(database.checkpoint("")).rejects.toThrow(TypeError);
  });
});

it.each(["/db", "/db/", "//db/.", "/x/../db", "db"])(
  "a write to '%s' survives a power loss by default",
  SLOW,
  async (directory) => {
    for (let seed = 1; seed <= 10; seed++) {
      const machine = new SimulatedMachine({ seed: String(seed) });
      await (await openDatabase({ ...machine.onDisk("db"), directory })).put(key(0), bytes("v0"));
      machine.powerLoss();
      expect(await valuesOf(await openDatabase(machine.onDisk("db")))).toEqual(["v0"]);
    }
  },
);

it("damage to a table spares its checkpoint, unless that was asked to link", { tags: ["slow"] }, async () => {
  const folder = temporaryFolder();
  const [path, copied, linked] = ["db", "copied", "linked"].map((name) => join(folder, name));
  const database = await fill(await open(path), 100, "kept");
  await database.flush();
  await database.checkpoint(copied);
  await database.checkpoint(linked, { link: true });
  const table = fileOf(path, ".sst");
  writeFileSync(table, readFileSync(table).fill(1, 20, 21));
  expect(await valuesOf(await open(copied))).toEqual(values(100, "kept"));
  await expect((await open(linked)).verify()).rejects.toMatchObject({ name: "CorruptionError" });
});
