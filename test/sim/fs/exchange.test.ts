import { describe, expect, test } from "vitest";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import { applyCrash, settleEverything } from "../../../sim/fs/power-loss/crash.ts";
import type { CrashModel, Volume } from "../../../sim/fs/volume.ts";
import { World } from "./support/world.ts";

/** Exchanges /log, which has 1 byte, and the file "next" of a folder, which has 2. */
function exchange(crashModel: CrashModel, folder: string): Volume {
  const { volume } = new World("seed", false).disk("disk", { crashModel });
  volume.mkdir(volume.root, "other");
  const directory = volume.resolveDirectory(folder);
  volume.truncate(volume.create(volume.root, "log"), 1);
  volume.truncate(volume.create(directory, "next"), 2);
  settleEverything(volume);
  volume.rename(directory, "next", volume.root, "log", "exchange");
  return volume;
}

function sizesAfterCrash(original: Volume, folder: string, outcome: readonly number[]): number[] {
  const volume = copyVolume(original, original.kernel);
  applyCrash(volume, crashChoices(volume), outcome);
  return ["/log", `${folder}next`].map((path) => volume.stat(volume.resolve(path)).size);
}

describe.each(["strict", "ordered"] as const)("%s", (crashModel) => {
  test.each(["/", "/other/"])("a power loss keeps all or nothing of an exchange with a file in %s", (folder) => {
    const volume = exchange(crashModel, folder);
    expect(crashChoices(volume).map(({ options }) => options)).toEqual([2]);
    expect(sizesAfterCrash(volume, folder, [0])).toEqual([1, 2]);
    expect(sizesAfterCrash(volume, folder, [1])).toEqual([2, 1]);
  });

  test("a sync of one folder does not split an exchange between two", () => {
    const volume = exchange(crashModel, "/other/");
    volume.syncDirectory(volume.root, volume.order);
    expect(sizesAfterCrash(volume, "/other/", [])).toEqual([2, 1]);
  });
});
