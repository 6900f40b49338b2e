import * as v from "valibot";
import type { Plan } from "./plan.ts";
import { checkVersion, describeIssue, mismatchOf, parsePlan, PlanShapeError } from "./plan-schema.ts";
import {
  FINDING_KINDS,
  OTHER_FINDING_NAMES,
  type FindingName,
  type Expectation,
  type Finding,
  type FindingKind,
  type Scenario,
} from "../scenario.ts";
import { NEEDS, type FindingNeed } from "../faults/needs.ts";
import { natural } from "./basic-schemas.ts";
import { MAX_NAME_LENGTH } from "../judge/naming/crash-stack.ts";
import {
  identityOf,
  isSameFinding,
  MAX_DETAIL_LENGTH,
  type FindingIdentity,
} from "../judge/naming/finding-identity.ts";

/** Format version of {@link Case}. */
export const CASE_SCHEMA = 1;

/** In older cases, the error of a crash in a first start ends with this advice. */
const FORMER_ADVICE = / \(check the adapter's .*/;

/**
 * A plan worth keeping, and what it shows. After a change of the code, a seed may draw another plan, but a case
 * contains the plan itself.
 */
export interface Case {
  readonly schema: typeof CASE_SCHEMA;
  /** The build that wrote it. */
  readonly build: string;
  /** The hash of the compiled program that it ran, if any. */
  readonly program?: string;
  /** The version of that program, if its adapter names one. */
  readonly version?: string;
  /** The hashes of the libraries of a Linux program, by their names. */
  readonly libraries?: Readonly<Record<string, string>>;
  /**
   * The hashes of host folders, by the paths at which the program finds them, and of disk images, by their options. A
   * path inside the project is relative to the adapter's folder.
   */
  readonly folders?: Readonly<Record<string, string>>;
  /** The hashes of the further programs of a server, by the options that name them, such as "upgradeFrom". */
  readonly otherPrograms?: Readonly<Record<string, string>>;
  /** The hashes of what the nodes start with, by the options "args", "env" and "files". */
  readonly start?: Readonly<Record<string, string>>;
  /** What the plan shows; see finding-identity.ts. */
  readonly shows: Partial<FindingNeed> & {
    readonly finding: FindingKind;
    readonly name?: FindingName;
    readonly claim?: string;
    readonly detail?: string;
    readonly stack?: readonly string[];
    readonly line?: number;
    readonly build?: "old";
  };
  /** The file of the user's scenario that drew the plan, if it is known. */
  readonly scenarioFile?: string;
  /** The places in `plan.faults` of the faults that did not hit even in the failing run. Default none. */
  readonly idleFaults?: readonly number[];
  /** The fingerprint of its run in that build. */
  readonly fingerprint: string;
  readonly plan: Plan;
}

const contentHash = v.pipe(v.string(), v.hexadecimal(), v.maxLength(100));
const detailSchema = v.pipe(
  v.string(),
  v.maxLength(MAX_DETAIL_LENGTH),
  v.transform((error) => error.replace(FORMER_ADVICE, "")),
);

export const caseSchema = v.strictObject({
  schema: v.literal(CASE_SCHEMA),
  build: v.pipe(v.string(), v.maxLength(100)),
  program: v.exactOptional(contentHash),
  version: v.exactOptional(v.string()),
  libraries: v.exactOptional(v.record(v.string(), contentHash)),
  folders: v.exactOptional(v.record(v.string(), contentHash)),
  otherPrograms: v.exactOptional(v.record(v.string(), contentHash)),
  start: v.exactOptional(v.record(v.string(), contentHash)),
  shows: v.strictObject({
    finding: v.picklist(FINDING_KINDS),
    name: v.exactOptional(v.picklist([...FINDING_KINDS, ...OTHER_FINDING_NAMES])),
    claim: v.exactOptional(v.pipe(v.string(), v.maxLength(100))),
    detail: v.exactOptional(detailSchema),
    stack: v.exactOptional(v.pipe(v.array(v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH))), v.minLength(1))),
    line: v.exactOptional(natural),
    build: v.exactOptional(v.literal("old")),
    needs: v.exactOptional(v.picklist(NEEDS)),
    mayNeedLess: v.exactOptional(v.literal(true)),
  }),
  scenarioFile: v.exactOptional(v.string()),
  idleFaults: v.exactOptional(v.array(natural)),
  fingerprint: v.pipe(v.string(), v.maxLength(100)),
  plan: v.unknown(),
});

/** Checks a case that comes from a file. @throws PlanShapeError with the path of the invalid field */
export function parseCase(input: unknown): Case {
  // Check the version only if the object contains a plan, because a bare plan also has a field `schema`.
  if (typeof input === "object" && input !== null && "plan" in input) checkVersion("case", input, CASE_SCHEMA);
  const result = v.safeParse(caseSchema, input);
  if (!result.success) {
    // A misspelt field is reported both as unknown and as missing. Prefer the first, which shows the misspelling.
    const issue = result.issues.find(({ expected }) => expected === "never") ?? result.issues[0];
    throw new PlanShapeError(`not a case: ${describeIssue(issue)}`, mismatchOf(issue));
  }
  return { ...result.output, plan: parsePlan(result.output.plan) };
}

/** Returns the finding of a run for which a case was saved; undefined if the run does not have it. */
export function findShown(findings: readonly Finding[], shows: Case["shows"]): Finding | undefined {
  const alike = findings.filter((found) => isSameFinding(identityOf(found), identityShown(shows)));
  // Two anonymous functions may throw the same error in one run.
  return alike.find((found) => identityOf(found).line === shows.line) ?? alike[0];
}

export function identityShown({ finding: kind, ...rest }: Case["shows"]): FindingIdentity {
  return { kind, ...rest, isSaved: true };
}

/** Returns what a case says of its finding. */
export function showsOf(identity: FindingIdentity): Case["shows"] {
  const { kind, name, claim, detail, stack, line, build, needs, mayNeedLess } = identity;
  return {
    finding: kind,
    ...(name && { name }),
    ...(claim !== undefined && { claim }),
    ...(detail !== undefined && { detail }),
    ...(stack && { stack }),
    ...(line !== undefined && { line }),
    ...(build && { build }),
    ...(needs && { needs }),
    ...(mayNeedLess && { mayNeedLess }),
  };
}

/** Expects a case to show its finding again. Findings that the case's scenario foresees are allowed too. */
export function expectationOf({ shows, plan }: Case, scenarios: ReadonlyMap<string, Scenario>): Expectation {
  const foreseen = scenarios.get(plan.scenario)?.expectations.get(plan.topology);
  const also = foreseen?.kind === "violates" ? [foreseen.finding, ...foreseen.also] : [];
  return { kind: "violates", finding: shows.finding, claim: shows.claim, withinSeeds: 1, also };
}
