/** The parts of `report.json` that only a hunt writes. */
import * as v from "valibot";
import { NEEDS } from "../../runs/faults/needs.ts";
import { brokenRule, count, findingKind, findingName, message, names, problem, rows } from "../schema-parts.ts";
import type { ChecklistResult } from "./checklist-result.ts";
import type { UnreachedCode } from "./unreached.ts";

/** What tells a finding of a hunt from the others; see runs/judge/naming/finding-identity.ts. */
export const namedFinding = v.strictObject({
  kind: findingKind,
  name: v.exactOptional(findingName),
  rule: v.exactOptional(brokenRule),
  claim: v.exactOptional(v.string()),
  detail: v.exactOptional(v.string()),
  stack: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
  line: v.exactOptional(count),
  needs: v.exactOptional(v.picklist(NEEDS)),
  mayNeedLess: v.exactOptional(v.literal(true)),
});

export type NamedFinding = v.InferOutput<typeof namedFinding>;

/** What a hunt knows beyond the results of its scenarios. */
export const huntSchema = v.strictObject({
  /** The name of the server's file. */
  program: v.exactOptional(v.string()),
  /** Each new finding, with the number of runs that had it, and the first of them. */
  findings: rows({
    ...namedFinding.entries,
    message: v.exactOptional(message),
    case: v.nullable(v.string()),
    runs: count,
    number: v.exactOptional(count),
    scenario: v.string(),
    seed: count,
  }),
  /** Whether a finding has ended the search before its limit. */
  hasEndedAtFinding: v.optional(v.boolean(), false),
  /** Why a run could not be judged or repeated. */
  failure: v.exactOptional(message),
  /** Why all runs together are no pass. */
  problems: v.pipe(v.array(problem), v.readonly()),
  /** Why the hunt must go on before it can pass. Missing if it need not. */
  pending: v.exactOptional(v.pipe(v.array(message), v.readonly())),
  /** Present if the hunt was resumed. `gone` counts the findings of earlier hunts that it tried again, and did not see. */
  resumed: v.exactOptional(v.strictObject({ gone: count })),
  /** The kinds of faults in the design's fault model; null if they were not recorded. */
  tolerated: v.nullable(names),
  untried: rows({ scenario: v.string(), reason: v.picklist(["not-possible", "beyond-model", "no-engine"]) }),
  untestedActions: names,
  procedures: v.exactOptional(rows({ name: v.string(), steps: names, broken: names, items: count, tried: count })),
  checklist: v.exactOptional(
    v.strictObject({
      kinds: rows({
        kind: v.string(),
        tried: count,
        passed: count,
        passedAlone: v.exactOptional(count),
        failed: count,
        notReached: count,
      }),
      runsNeeded: count,
      isPartial: v.exactOptional(v.literal(true)),
    }) satisfies v.GenericSchema<unknown, ChecklistResult>,
  ),
  unreached: v.exactOptional(
    v.strictObject({
      functions: v.exactOptional(
        v.strictObject({ total: count, uncalled: rows({ name: v.string(), file: v.string(), line: count }) }),
      ),
      points: v.exactOptional(v.strictObject({ total: count, unreached: names })),
    }) satisfies v.GenericSchema<unknown, UnreachedCode>,
  ),
  /** What to do next: a sentence, and the commands or the code that it introduces. */
  advice: rows({ message, lines: names }),
  /** The command that repeats the hunt; null if it was not recorded. */
  repeat: v.nullable(v.string()),
});

export type HuntDetails = v.InferOutput<typeof huntSchema>;
export type HuntFinding = HuntDetails["findings"][number];
export type HuntAdvice = HuntDetails["advice"][number];
