import fc from "fast-check";
import { expect, it } from "vitest";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import { applyCrash } from "../../../sim/fs/power-loss/crash.ts";
import { crashChoices, drawOutcome } from "../../../sim/fs/power-loss/crash-choice.ts";
import type { CrashModel, Volume } from "../../../sim/fs/volume.ts";
import { Kernel } from "../../../sim/kernel.ts";
import { NamedStream } from "../../../sim/random.ts";
import { carryOut, sequence } from "./support/operations.ts";
import { onDisk, treeOf } from "./support/world.ts";

const MODELS: readonly CrashModel[] = ["strict", "ordered", "lossy", "none"];

function tree(volume: Volume): Record<string, string | undefined> {
  return treeOf({ volume });
}

/** Crashes a volume with the draws of a seed, and returns what is left. */
function crashed(volume: Volume, seed: number): Record<string, string | undefined> {
  const choices = crashChoices(volume);
  applyCrash(volume, choices, drawOutcome(choices, new NamedStream(`${seed}`)));
  return tree(volume);
}

it.each(MODELS)(
  "a copy has the same content as its original, and the same content after a crash (%s)",
  { tags: ["slow"] },
  async (crashModel) => {
    const kernel = new Kernel({ seed: "copies" });
    let unsynced = 0;
    for (const [index, operations] of fc.sample(sequence, { numRuns: 80, seed: 7 }).entries()) {
      const left: Record<string, string | undefined>[] = [];
      await onDisk(
        async (fs, _host, _world, { volume }) => {
          await carryOut(fs, operations);
          const before = tree(volume);
          const first = copyVolume(volume, kernel);
          const second = copyVolume(first, kernel);
          unsynced += crashChoices(first).length;
          expect(tree(first)).toEqual(before);
          left.push(crashed(first, index));
          // Crashing the first copy has changed neither the original nor the other copy.
          expect(tree(volume)).toEqual(before);
          expect(tree(second)).toEqual(before);
          left.push(crashed(second, index), crashed(volume, index));
        },
        { crashModel },
      );
      for (const one of left) expect(one).toEqual(left[0]);
    }
    expect(unsynced > 100).toBe(crashModel === "strict" || crashModel === "ordered");
  },
);
