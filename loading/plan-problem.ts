import type { MessageId } from "../messages/english.ts";
import { caseSchema } from "../runs/plans/case.ts";
import { planSchema, type PlanShapeError } from "../runs/plans/plan-schema.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { text, type Sentence, type Text } from "../terminal/usage-error.ts";

/** The schema's names of types, and the messages with plain words for them. */
const TYPES: ReadonlyMap<string, MessageId> = new Map([
  ["number", "type-number"],
  ["string", "type-text"],
  ["boolean", "type-boolean"],
  ["Array", "type-list"],
  ["Object", "type-object"],
  ["null", "type-nothing"],
  ["NaN", "type-nothing"],
]);

/** Says in plain words what is wrong with a plan. */
export function planProblemText({ said: sentence, mismatch }: PlanShapeError): Text {
  if (mismatch === undefined) return sentence;
  const { place, expected, received } = mismatch;
  // Valibot reports an unknown field of a strict object as expecting "never".
  if (expected === "never") {
    const problem = text("plan-no-field", { place });
    const path = place.replaceAll(/\[\d+\]/g, "").split(".");
    const name = path.pop() ?? "";
    return (
      mistyped(
        problem,
        name,
        fieldsAt(path).filter((field) => field !== name),
      ) ?? problem
    );
  }
  if (received === "undefined") return text("scenario-missing", { place });
  const names = [...expected.matchAll(/"([^"]+)"/g)].map(([, name = ""]) => name);
  const unknown = mistyped(text("plan-unknown", { place, received }), received.replaceAll('"', ""), names);
  if (unknown !== undefined) return unknown;
  return text("plan-must-be", { place }, { expected: typeText(expected), received: typeText(received) });
}

/** The fields through which a Valibot schema refers to nested schemas. */
interface Schema {
  readonly entries?: Readonly<Record<string, Schema>>;
  readonly item?: Schema;
  readonly wrapped?: Schema;
  readonly options?: readonly (Schema | string)[];
  readonly getter?: (input: object) => Schema;
}

/** Returns the fields that an object of a plan or case may have. @param path without the indices of lists */
function fieldsAt(path: readonly string[]): string[] {
  let objects = [planSchema, caseSchema].flatMap((schema) => objectsIn(schema as Schema));
  for (const field of path) objects = objects.flatMap((entries) => objectsIn(entries[field]));
  return [...new Set(objects.flatMap((entries) => Object.keys(entries)))];
}

function objectsIn(schema: Schema | string | undefined): Readonly<Record<string, Schema>>[] {
  if (typeof schema !== "object") return [];
  const { entries, item, wrapped, options = [], getter } = schema;
  return entries === undefined ? [item, wrapped, getter?.({}), ...options].flatMap(objectsIn) : [entries];
}

function typeText(type: string): Text {
  const id = TYPES.get(type);
  if (id !== undefined) return text(id);
  const bound = /^([<>])=(-?\d+)$/.exec(type);
  if (bound !== null) return text(bound[1] === ">" ? "type-at-least" : "type-at-most", { bound: bound[2] ?? "" });
  if (!type.includes(" | ")) return type;
  // One of several values: ("rack" | "region").
  return text("type-one-of", { values: type.replaceAll(/^\(|\)$/g, "").replaceAll(" | ", ", ") });
}

/** Adds what a mistyped name may stand for, which is easier to read than a list of all names. */
function mistyped(problem: Sentence, name: string, known: readonly string[]): Sentence | undefined {
  const [remedy] = known.length === 0 ? [] : didYouMean(name, known);
  return remedy === undefined ? undefined : text("scenario-remedy", {}, { problem, remedy });
}
