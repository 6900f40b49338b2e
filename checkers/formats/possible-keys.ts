import type { OperationRecord } from "./operation-record.ts";
import { isUnknownField } from "./common-fields.ts";

/** The number of entries to look at. */
const MAX_ENTRIES = 1_000;

interface Field {
  /** The number of entries that have the field. */
  entries: number;
  /** For each value of the field: the processes that used the value. */
  readonly processes: Map<string | number, Set<unknown>>;
  /** For each process: its latest value of the field. */
  readonly last: Map<unknown, string | number>;
}

/**
 * Looks for a field that tells objects apart, in a history whose operations have no key. If they are of several
 * objects, and all are checked as one, they seem to contradict each other.
 */
export class PossibleKeys {
  private entries = 0;
  private readonly fields = new Map<string, Field | undefined>();

  add(entry: object, { type, process, key }: Pick<OperationRecord, "type" | "process" | "key">): void {
    if (this.entries === MAX_ENTRIES) return;
    this.entries = key === undefined ? this.entries + 1 : MAX_ENTRIES;
    if (key !== undefined) this.fields.clear();
    else for (const [name, value] of Object.entries(entry)) this.addField(name, value, type === "invoke", process);
  }

  /**
   * Returns a field that behaves like a key: several processes share its values, and an invocation and its completion
   * agree on it.
   */
  get name(): string | undefined {
    for (const [name, field] of this.fields) {
      if (field === undefined || field.entries < this.entries || field.processes.size < 2) continue;
      if ([...field.processes.values()].filter(({ size }) => size > 1).length > 1) return name;
    }
    return undefined;
  }

  private addField(name: string, value: unknown, invokes: boolean, process: unknown): void {
    if (this.fields.has(name) && this.fields.get(name) === undefined) return;
    const known: Field = this.fields.get(name) ?? { entries: 0, processes: new Map(), last: new Map() };
    const { entries, processes, last } = known;
    const differs = !invokes && last.get(process) !== value;
    const fits = (typeof value === "string" || typeof value === "number") && !differs;
    if (!fits || !isUnknownField(name)) {
      this.fields.set(name, undefined);
      return;
    }
    processes.set(value, (processes.get(value) ?? new Set<unknown>()).add(process));
    last.set(process, value);
    this.fields.set(name, { entries: entries + 1, processes, last });
  }
}
