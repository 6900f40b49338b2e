import { selectFinding, type Finding } from "../../runs/scenario.ts";
import type { Subject } from "./replay-plan.ts";
import { text, UsageError } from "../terminal/usage-error.ts";

/**
 * Returns the finding to explain: one of the requested kind, else the one that a link names or a saved case shows, else the most important one.
 *
 * @throws UsageError if the run has no finding of the requested kind
 */
export function mainFinding(
  findings: readonly Finding[],
  { expectation, shows, named }: Pick<Subject, "expectation" | "shows" | "named">,
  kind: string | undefined,
): Finding | undefined {
  if (kind === undefined) {
    const saved = findings.find((found) => found.kind === shows?.finding && found.claim === shows.claim);
    return findings.find((found) => found.kind === named) ?? saved ?? selectFinding(findings, expectation);
  }
  const asked = findings.find((found) => found.kind === kind || nameOfFinding(found) === kind);
  if (asked !== undefined) return asked;
  const kinds = [...new Set(findings.flatMap((found) => [found.kind, nameOfFinding(found)]))];
  throw new UsageError(text("error-no-finding", { kind }), text("error-findings", { kinds: kinds.join(", ") || "–" }));
}

/** Returns the word by which `--finding` tells a finding from others: its kind, or the name of its invariant. */
export function nameOfFinding({ kind, message }: Finding): string {
  return kind === "invariant-broken" ? String(message.params["invariant"] ?? kind) : kind;
}
