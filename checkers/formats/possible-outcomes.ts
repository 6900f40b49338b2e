import type { OperationRecord } from "./operation-record.ts";
import { isUnknownField, type Fields } from "./common-fields.ts";
import { ASKING } from "./common-names.ts";

/** The number of entries to look at. */
const MAX_ENTRIES = 1_000;

/**
 * Looks for a field with an unknown name that may say that some operations had no effect, such as "modifiedCount": 0.
 * If these count as done, the history seems invalid.
 */
export class PossibleOutcomes {
  private entries = 0;
  /** For each field, whether it was false or 0, and whether it was anything else. */
  private readonly fields = new Map<string, { refused: boolean; done: boolean }>();

  add(completion: Fields, { type, f }: Pick<OperationRecord, "type" | "f">): void {
    if (this.entries === MAX_ENTRIES || type !== "ok" || ASKING.has(f)) return;
    this.entries++;
    for (const [name, value] of Object.entries(completion)) {
      if ((typeof value !== "boolean" && typeof value !== "number") || !isUnknownField(name)) continue;
      const seen = this.fields.get(name) ?? { refused: false, done: false };
      if (value === false || value === 0) seen.refused = true;
      else seen.done = true;
      this.fields.set(name, seen);
    }
  }

  get name(): string | undefined {
    return [...this.fields].find(([, { refused, done }]) => refused && done)?.[0];
  }
}
