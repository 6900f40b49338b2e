import type { RandomStream } from "../../host/random.ts";
import type { Kernel } from "../kernel.ts";
import { applyCrash, type CrashReport } from "./crash.ts";
import { crashChoices, drawOutcome } from "./crash-choice.ts";
import type { DiskEvent } from "./disk-events.ts";
import { changedNames, pathsOfFiles } from "./path-of.ts";
import type { Volume } from "./volume.ts";

/** What a disk has lost with its power. */
interface PowerCut {
  readonly report: CrashReport;
  /** Reports it to a trace; undefined if nobody keeps one. */
  readonly event: DiskEvent | undefined;
}

/**
 * Cuts the power of a disk.
 *
 * @param outcome one number for each of {@link crashChoices}; drawn if omitted
 */
export function cutPower(
  { kernel, name: disk, volume }: { readonly kernel: Kernel; readonly name: string; readonly volume: Volume },
  random: RandomStream,
  outcome: readonly number[] | undefined,
): PowerCut {
  const choices = crashChoices(volume);
  const chosen = outcome ?? drawOutcome(choices, random);
  for (const option of chosen) kernel.fingerprint.mix(option);
  const before = kernel.tracing ? pathsOfFiles(volume) : undefined;
  const report = applyCrash(volume, choices, chosen);
  if (before === undefined) return { report, event: undefined };
  const model = volume.options.crashModel;
  return { report, event: { kind: "disk-crashed", disk, model, ...report, ...changedNames(before, volume) } };
}
