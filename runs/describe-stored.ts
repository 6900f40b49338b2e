import { Codec, CodecError } from "../host/codec.ts";
import { decodeUtf8 } from "../host/utf8.ts";
import type { DescribeStored } from "../sim/kernel.ts";
import { nameOfStored } from "../topologies/operations/stored-values.ts";
import { parsePaddedValue, type Plan } from "./plans/plan.ts";
import { labelsWrittenBy } from "./plans/operation-table.ts";

/** Stands for the value of a deleted key, as in the checkers' messages. */
export const NOTHING = "nothing";

/** Whether a described value is only a size, because no client's value was found in the stored bytes. */
export function isUnreadable(described: string): boolean {
  return /^\(\d+ B\)$/.test(described);
}

/** A label is at the start of a value; a design's own encoding may put a few fields before it. */
const SEARCHED_BYTES = 512;

/**
 * Returns a function that reads what an engine stores as clients know it: the name of the key, and the label of the
 * value. It leaves out the keys under which a design keeps its own state.
 */
export function storedDescriber(plan: Plan): DescribeStored {
  let labels: ReadonlySet<string> | undefined;
  return (key, value) => {
    const named = nameOfStored(key);
    if (named === undefined) return undefined;
    const place = { space: named.kind, key: named.key };
    if (value === undefined) return { ...place, value: NOTHING };
    if (named.kind !== "register") return { ...place, value: decodeUtf8(value) };
    labels ??= new Set(labelsOf(plan));
    const plain = parsePaddedValue(decodeUtf8(value))?.value;
    if (plain !== undefined && (labels.has(plain) || plan.load !== undefined)) return { ...place, value: plain };
    // A user's design may wrap the value, for example together with a timestamp.
    const text = decodeUtf8(value.subarray(0, SEARCHED_BYTES));
    const found = [...labels].find((label) => text.includes(`${label}|`));
    const wrapped = found ?? valueInRecord(value);
    // The verifier's values are not among the plan's labels, so accept any value that looks like a label.
    return {
      ...place,
      value: wrapped ?? (plain !== undefined && /^[\w~-]+$/.test(plain) ? plain : `(${value.length} B)`),
    };
  };
}

/**
 * Reads the field `value` of a record in MessagePack or JSON. A design stores null there to keep the version of a
 * deletion.
 */
function valueInRecord(stored: Uint8Array): string | undefined {
  const text = decodeUtf8(stored);
  try {
    const record: unknown = text.startsWith("{") ? JSON.parse(text) : new Codec().decode(stored);
    const value = (record as { readonly value?: unknown } | null)?.value;
    if (value === null) return NOTHING;
    return typeof value === "string" ? parsePaddedValue(value)?.value : undefined;
  } catch (error) {
    if (error instanceof CodecError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** The labels that a plan writes, the longest first, because one may be the end of another. */
function labelsOf({ clients }: Plan): string[] {
  const labels = clients.flatMap(({ steps }) => steps.flatMap(({ operation }) => labelsWrittenBy(operation)));
  return labels.sort((one, other) => other.length - one.length);
}
