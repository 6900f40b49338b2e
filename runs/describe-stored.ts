import { decodeUtf8 } from "../host/utf8.ts";
import type { DescribeStored } from "../sim/kernel.ts";
import { nameOfStored } from "../topologies/stored-values.ts";
import { partsOf, type Plan } from "./plan.ts";

/** Stands for the value of a deleted key, as in the checkers' messages. */
export const NOTHING = "nothing";

/** A label is at the start of a value; a design's own encoding may put a few fields before it. */
const SEARCHED_BYTES = 512;

/**
 * Returns a function that reads what an engine stores as clients know it: the name of the key, and the label of the value.
 * It leaves out the keys under which a design keeps its own state.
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
    const plain = partsOf(decodeUtf8(value))?.value;
    if (plain !== undefined && (labels.has(plain) || plan.load !== undefined)) return { ...place, value: plain };
    // A user's design may wrap the value, for example together with a timestamp.
    const text = decodeUtf8(value.subarray(0, SEARCHED_BYTES));
    const found = [...labels].find((label) => text.includes(`${label}|`));
    // The verifier writes values of its own.
    return {
      ...place,
      value: found ?? (plain !== undefined && /^[\w~-]+$/.test(plain) ? plain : `(${value.length} B)`),
    };
  };
}

/** The labels that a plan writes, the longest first, because one may be the end of another. */
function labelsOf({ clients }: Plan): string[] {
  const labels = clients.flatMap(({ steps }) =>
    steps.flatMap(({ operation }) =>
      operation.op === "write" ? operation.value : operation.op === "cas" ? operation.to : [],
    ),
  );
  return labels.sort((one, other) => other.length - one.length);
}
