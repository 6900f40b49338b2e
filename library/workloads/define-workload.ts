/** Checks the short form of a workload, and gives it its defaults. */
import * as v from "valibot";
import { checkKeys } from "../../host/check-keys.ts";
import { sourcesOf } from "../../runs/workloads/fit-plan.ts";
import { callWorkload, WorkloadError } from "../../runs/workloads/mistakes.ts";
import { NamedStream } from "../../sim/random.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";
import type { WorkloadOf, WorkloadOperation } from "../../topologies/definition/workload.ts";
import { compileArguments } from "./arguments.ts";
import { createDefaultFinish, judgeInStages } from "./default-finish.ts";
import type { OperationDefinition, WorkloadDefinition, WorkloadRequest } from "./definition.ts";
import { judgeByCheck } from "./judge-by-check.ts";
import { judgeByChecker } from "./judge-by-checker.ts";
import { judgeByModel } from "./judge-by-model.ts";

/** The cost of a search grows exponentially with the changes of a key, whereas a check can follow any number. */
const CHANGES_PER_KEY = { searched: [6, 12], checked: [16, 64, Infinity] };
/** How many arguments of each operation are drawn at once, so that their mistakes show before any run. */
const SAMPLE_DRAWS = 20;

type Rules<Options> = Readonly<Record<keyof Options, readonly [v.GenericSchema, string]>>;

const FUNCTION = [v.function(), "a function"] as const;
const BOOLEAN = [v.boolean(), "true or false"] as const;
const OBJECT = v.pipe(
  v.custom((given) => !Array.isArray(given)),
  v.looseObject({}),
);

const WORKLOAD_RULES: Rules<WorkloadDefinition<unknown>> = {
  operations: [OBJECT, "an object with the operations by their names"],
  model: [v.strictObject({ initial: v.unknown(), step: v.function() }), "{ initial, step(state, operation) }"],
  checker: [
    v.union([v.string(), v.looseObject({ name: v.string() })]),
    'a name such as "set", or { name, ...options }',
  ],
  check: FUNCTION,
  finish: FUNCTION,
  trusted: BOOLEAN,
  changesPerKey: [v.pipe(v.number(), v.integer(), v.minValue(1)), "a whole number of at least 1"],
};

const OPERATION_RULES: Rules<OperationDefinition> = {
  arguments: [v.union([v.function(), OBJECT]), "a function, or an object of arbitraries"],
  readOnly: BOOLEAN,
  weight: [v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(1_000_000)), "a whole number of at least 0"],
  answer: [v.strictObject({ expected: v.string(), fits: v.function() }), "{ expected: text, fits(value) }"],
  run: FUNCTION,
};

/**
 * Makes a workload that a design or `serverDesign` takes as `workload`. Each key is an object of its own, which exists from
 * its first use.
 *
 * @throws TypeError for a mistake in the definition
 */
export function defineWorkload<State, Operation = WorkloadRequest>(
  definition: WorkloadDefinition<State, Operation>,
): WorkloadOf<Operation> {
  checkFields("defineWorkload", definition, WORKLOAD_RULES, { final: "finish", drain: "finish", judge: "check" });
  const { model, checker, check, finish, changesPerKey, trusted = false } = definition;
  const definedAt = new Error("defined here");
  const operations = Object.entries({ ...definition.operations }).map(([name, each]) =>
    compileOperation(name, each, definedAt),
  );
  const probe = operations.find(({ readOnly, weight }) => !readOnly && weight > 0);
  if (probe === undefined)
    throw new TypeError("defineWorkload: 'operations' needs a change: one that is not readOnly, with a weight above 0");
  const readNames = new Set(operations.flatMap(({ name, readOnly }) => (readOnly ? name : [])));
  const plannedReads = new Set(
    operations.flatMap(({ name, readOnly, weight }) => (readOnly && weight > 0 ? name : [])),
  );
  const judges = [
    model && judgeByModel(model, readNames, plannedReads),
    checker !== undefined && judgeByChecker(checker, operations, readNames, finish !== undefined, definedAt),
    check && judgeByCheck(check, readNames),
  ].filter((each) => typeof each === "function");
  const [judge] = judges;
  if (judge === undefined || judges.length > 1)
    throw new TypeError(
      "defineWorkload needs exactly one of 'model', 'checker' and 'check' (docs/scenarios.md#queues-locks-and-your-own-operations)",
    );
  const defaultChanges = CHANGES_PER_KEY[check === undefined ? "searched" : "checked"];
  return {
    operations,
    probe,
    changesPerKey: changesPerKey === undefined ? defaultChanges : [changesPerKey],
    finish:
      finish === undefined
        ? createDefaultFinish(operations, probe, check !== undefined)
        : async (client) => (await finish(client)) !== false,
    judge: check !== undefined && finish === undefined ? judgeInStages(judge, operations) : judge,
    trusted,
    suspect: (model && (Reflect.get(model, "step") as () => unknown)) ?? check ?? definedAt,
  };
}

function compileOperation(name: string, definition: OperationDefinition, definedAt: Error): WorkloadOperation {
  if (!/^\p{L}[\p{L}\p{N}_-]{0,63}$/u.test(name))
    throw new TypeError(
      `defineWorkload: the name ${previewValue(name)} must be a word of letters, digits, '-' and '_'`,
    );
  const synonyms = { args: "arguments", params: "arguments", read: "readOnly", returns: "answer" };
  checkFields(`defineWorkload: operation '${name}'`, definition, OPERATION_RULES, synonyms);
  const { arguments: given = {}, readOnly = false, weight = 1, run, answer } = definition;
  const { draw, shrink } = compileArguments(name, given, definedAt);
  const drawSome = (): string => {
    const random = new NamedStream("trial");
    return JSON.stringify(Array.from({ length: SAMPLE_DRAWS }, (_, place) => draw(sourcesOf(random, `v${place}`))));
  };
  try {
    if (callWorkload("drawing", () => drawSome() !== drawSome()))
      throw new TypeError(`the arguments of '${name}' differ for the same seed; use only 'random' and 'unique'`);
  } catch (error) {
    throw error instanceof WorkloadError ? error.cause : error;
  }
  // Without a weight and without arguments of its own, a read gets its arguments from another operation's `run`.
  const isFinalRead = readOnly && run === undefined && (weight > 0 || definition.arguments !== undefined);
  return { name, readOnly, isFinalRead, weight, draw, shrink, run, answer };
}

function checkFields(
  where: string,
  given: object,
  rules: Readonly<Record<string, readonly [v.GenericSchema, string]>>,
  synonyms: Readonly<Record<string, string>>,
): void {
  checkKeys(where, given, Object.keys(rules), { synonyms });
  for (const [field, [schema, expected]] of Object.entries(rules)) {
    const value: unknown = Reflect.get(given, field);
    if (value !== undefined && !v.is(schema, value)) throw new TypeError(`${where}: '${field}' must be ${expected}`);
  }
}
