import { existsSync } from "node:fs";
import { resolve } from "node:path";
import JSON5 from "json5";
import * as v from "valibot";
import { didYouMean } from "../../terminal/arguments.ts";
import { text } from "../../terminal/usage-error.ts";
import { importSettings } from "../../loading/import-module.ts";
import { loadProblem } from "../../loading/load-problem.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { parseJsonFile } from "../../files/parse-json-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { isScenarioFile } from "../../loading/scenario-word.ts";
import { pathBeside } from "../../files/user-file.ts";
import { expandDesignName } from "../../scenarios/definition/short-names.ts";

/** A scenario of a user's suite, and how to run it. Paths are relative to the working directory. */
export interface OwnEntry {
  /** A name, or the path of a file. */
  readonly scenario: string;
  /** If this is empty, the designs that the scenario lists are used. */
  readonly topologies: readonly string[];
  readonly seeds?: number | undefined;
}

const settings = {
  designs: v.optional(v.array(v.string())),
  // An older name for `designs`.
  topologies: v.optional(v.array(v.string())),
  seeds: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
};
const entrySchema = v.strictObject({ scenario: v.string(), ...settings });
const suiteSchema = v.strictObject({
  scenarios: v.pipe(
    v.array(
      v.pipe(
        v.unknown(),
        v.transform((given) => (typeof given === "string" ? { scenario: given } : given)),
        entrySchema,
      ),
    ),
    v.minLength(1),
  ),
  ...settings,
});
const FIELDS = ["scenarios", "scenario", "designs", "topologies", "seeds"];

/**
 * Reads a user's suite: a JSON file, or a module with the same data as its default export.
 *
 * @throws UsageError that names the file and the field that is wrong
 */
export async function loadSuite(path: string): Promise<OwnEntry[]> {
  const parsed = v.safeParse(suiteSchema, await contentOf(path));
  if (!parsed.success) {
    // Report an unknown field first: a typo also causes a "missing field" issue, which is less helpful.
    const issue = parsed.issues.find(({ expected }) => expected === "never") ?? parsed.issues[0];
    const place = v.getDotPath(issue) ?? "–";
    const field = place.slice(place.lastIndexOf(".") + 1);
    const isUnknown = issue.expected === "never";
    const reason = isUnknown
      ? text("suite-unknown-field", { place })
      : issue.received === "undefined"
        ? text("scenario-missing", { place })
        : text("report-field", { place, expected: issue.expected ?? issue.type, received: issue.received });
    throw fileError(
      "suite",
      path,
      reason,
      ...(isUnknown
        ? didYouMean(
            field,
            FIELDS.filter((name) => name !== field),
          )
        : []),
      text("suite-example"),
    );
  }
  const { scenarios, seeds } = parsed.output;
  const near = (word: string): string => pathBeside(path, word);
  return scenarios.map((entry) => ({
    scenario: isScenarioFile(entry.scenario) ? near(entry.scenario) : entry.scenario,
    topologies: (designsOf(entry) ?? designsOf(parsed.output) ?? []).map((word) =>
      isOwnDesign(word) ? near(word) : expandDesignName(word),
    ),
    seeds: entry.seeds ?? seeds,
  }));
}

function designsOf({ designs, topologies }: Omit<v.InferOutput<typeof entrySchema>, "scenario">): string[] | undefined {
  return designs === undefined ? topologies : [...new Set([...designs, ...(topologies ?? [])])];
}

async function contentOf(path: string): Promise<unknown> {
  if (/\.[cm]?[jt]s$/i.test(path) && existsSync(path)) {
    try {
      return (await importSettings(resolve(path)))["default"];
    } catch (error) {
      throw fileError("suite", path, loadProblem(resolve(path), error));
    }
  }
  return parseJsonFile("suite", path, readTextFile("suite", path), { json5: JSON5, hints: [text("suite-example")] });
}
