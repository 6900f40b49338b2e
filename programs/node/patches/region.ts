import { fixRegion } from "../../region/fix-region.ts";
import { findLocale } from "../../region/region.ts";
import { currentProcess } from "../process/current.ts";
import type { Patches } from "./patches.ts";

/** Gives each process the time zone and the locale that its own variables name. */
export function patchRegion(patches: Patches): void {
  patches.onUndo(fixRegion(() => currentProcess()?.process.env));
  // Since Node 21.
  const { navigator } = globalThis as { readonly navigator?: object };
  if (navigator === undefined) return;
  patches.perProcess(navigator, "language", (node) => findLocale(node.process.env));
  patches.perProcess(navigator, "languages", (node) => [findLocale(node.process.env)]);
}
