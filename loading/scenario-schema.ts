import * as v from "valibot";
import { isMessageId, type MessageId } from "../messages/english.ts";
import { planSchema } from "../runs/plans/plan-schema.ts";
import { FINDING_KINDS } from "../runs/scenario.ts";
import { topologyNamed } from "../scenarios/catalogue.ts";
import { topologies } from "../topologies/families.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { text, type Sentence } from "../terminal/usage-error.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { misspeltFields } from "./misspelt-fields.ts";

/** Makes a schema's issue carry the id of a message, which {@link problemsOf} renders with the place and the input. */
const saying = (id: MessageId): string => id;

const words = v.pipe(v.string(saying("scenario-text")), v.nonEmpty(saying("scenario-empty-text")));

const findingKind = v.picklist(FINDING_KINDS, saying("scenario-finding"));

const violation = v.looseObject({
  kind: v.literal("violates"),
  finding: findingKind,
  claim: v.exactOptional(words),
  withinSeeds: v.exactOptional(v.pipe(v.number(saying("scenario-seeds")), v.safeInteger(), v.minValue(1))),
  also: v.exactOptional(v.array(findingKind, saying("scenario-also"))),
});

/** Choose the schema by `kind` instead of using one union, so that an error names the field that is wrong. */
const expectation = v.lazy((given) =>
  typeof given === "object" && given !== null && "kind" in given && given.kind === "violates"
    ? violation
    : v.union(
        [v.literal("holds"), v.looseObject({ kind: v.literal("holds"), except: v.optional(v.array(findingKind)) })],
        saying("scenario-expectation"),
      ),
);

const topology = v.pipe(
  v.string(),
  v.check((id) => isOwnDesign(id) || isTopology(id), saying("scenario-topology")),
);

function isTopology(id: string): boolean {
  try {
    return topologyNamed(id) !== undefined;
  } catch {
    // The name begins like a mode of a built-in design, but has an unknown part.
    return false;
  }
}

const scenarioSchema = v.object(
  {
    name: v.exactOptional(v.pipe(words, v.regex(/^[A-Za-z0-9][\w.-]*$/, saying("scenario-name")))),
    summary: v.exactOptional(words),
    claims: v.exactOptional(v.array(words, saying("scenario-claims"))),
    expectations: v.exactOptional(
      v.lazy((given) =>
        Array.isArray(given)
          ? v.pipe(v.array(topology), v.minLength(1, saying("scenario-no-expectations")))
          : given instanceof Map
            ? v.pipe(v.map(topology, expectation), v.minSize(1, saying("scenario-no-expectations")))
            : v.record(topology, expectation, saying("scenario-expectations")),
      ),
    ),
    plan: v.exactOptional(v.union([v.function(), v.record(v.string(), v.unknown())], saying("scenario-plan"))),
    drawsSettings: v.exactOptional(v.boolean()),
    illustrate: v.exactOptional(v.function()),
  },
  saying("scenario-export"),
);

const FIELDS = Object.keys(scenarioSchema.entries);
const EXPECTATION_FIELDS = [...Object.keys(violation.entries), "meets"];
/** The fields of a plan that a scenario decides. */
const PLAN_FIELDS = Object.keys(v.omit(planSchema, ["schema", "scenario", "topology", "seed"]).entries);

/** Lists everything that keeps a module's default export from being a scenario. @param where what warnings call it */
export function problemsOf(exported: object, where: string): Sentence[] {
  const parsed = v.safeParse(scenarioSchema, exported);
  return [...(parsed.issues ?? []).flatMap(describeIssue), ...mistypedFields(exported, where)];
}

function describeIssue(issue: v.BaseIssue<unknown>): Sentence[] {
  const { message, expected, received, input } = issue;
  const place = v.getDotPath(issue) ?? "";
  if (!isMessageId(message)) {
    // Valibot gives the name of a missing field as what it expected.
    if (received === "undefined") return [text("scenario-missing", { place })];
    return [text("report-field", { place, expected: expected ?? "–", received })];
  }
  const problem = text(message, { place, input: received });
  if (message !== "scenario-topology" && message !== "scenario-finding") return [problem];
  const known = message === "scenario-finding" ? FINDING_KINDS : [...topologies.keys()];
  const [remedy = text("error-valid", { names: known.join(", ") })] = didYouMean(String(input), known);
  return [text("scenario-remedy", {}, { problem, remedy })];
}

/**
 * Wrong field names that users are likely to try, with the right names. Ignoring such a field would test the built-in
 * designs instead of the user's design, or run without the user's faults.
 */
const SYNONYMS = Object.fromEntries([
  ...["topology", "topologies", "design", "designs"].map((word) => [word, "expectations"] as const),
  ["scenario", "plan"] as const,
]);

/** Finds fields that would silently have no effect. */
function mistypedFields(exported: object, where: string): Sentence[] {
  if ("default" in exported) return [text("scenario-whole-module")];
  const { plan, expectations } = exported as { readonly plan?: unknown; readonly expectations?: unknown };
  // A field outside `plan` is not misplaced if `plan` is a function that may read it, for example through `this`.
  const isRead = (field: string): boolean =>
    typeof plan === "function" && new RegExp(`this|\\.${field}\\b`).test(String(plan));
  const outside = PLAN_FIELDS.filter((field) => field in exported && !isRead(field));
  const others = Object.fromEntries(Object.entries(exported).filter(([field]) => !PLAN_FIELDS.includes(field)));
  const expected: unknown[] =
    expectations instanceof Map ? [...expectations.values()] : Object.values(expectations ?? {});
  return [
    ...outside.map((field) => text("scenario-outside-plan", { field })),
    ...misspeltFields(where, others, FIELDS, { synonyms: SYNONYMS }),
    ...expected.flatMap((each) => misspeltFields(`${where}: expectations`, each, EXPECTATION_FIELDS)),
  ];
}
