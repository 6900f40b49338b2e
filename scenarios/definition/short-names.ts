import { warnings } from "../../host/warnings.ts";
import { mapBase } from "../../topologies/definition/variant-name.ts";
import { FAMILIES } from "../../topologies/families.ts";

/** The mode that the bare name of a design stands for. */
export const SHORT_NAMES: ReadonlyMap<string, string> = new Map(
  FAMILIES.flatMap(({ name, defaultMode }) => (defaultMode === undefined ? [] : [[name, defaultMode.id]])),
);

/**
 * Replaces a short name by its mode, and tells the user once. Call it where a user's word comes in, so that plans,
 * cases and reports hold only full names.
 */
export function expandDesignName(word: string): string {
  return mapBase(word, (base) => {
    const mode = SHORT_NAMES.get(base);
    if (mode !== undefined) warnings.add({ kind: "short-name", where: base, key: mode });
    return mode ?? base;
  });
}
