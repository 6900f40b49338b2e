import { isNamedAnomaly } from "../../../runs/judge/naming/anomaly-name.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { Weight, type Trail } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { operationClue } from "../steps/value-clues.ts";

/**
 * Shows the operations of a user's workload, or the transactions of a real server, that contradict each other. Nothing
 * tells how their data is stored, so no cause is named. Returns undefined for any other finding.
 */
export function followCalls(run: ToldRun, finding: Finding): Trail | undefined {
  const { kind, operation = -1, related = [] } = finding;
  const isOfWorkload = kind === "workload-violated" || kind === "workload-loss";
  if (!isOfWorkload && !(run.isCompiled && isNamedAnomaly(finding))) return undefined;
  const calls = [operation, ...related].flatMap((index) => run.operations[index] ?? []);
  const clues = calls.flatMap((call) => operationClue(run, call, Weight.ESSENTIAL));
  return {
    clues: clues.map((clue, at) => ({ ...clue, wrong: at === 0 })),
    needsAllClues: true,
    why: undefined,
    keys: calls.slice(0, 1).flatMap(({ key }) => key ?? []),
  };
}
