import type { SuiteReport } from "../../report/suite-report.ts";
import type { Case } from "../../runs/plans/case.ts";
import type { KnownRun, OpenedRun } from "../run/run-session.ts";

/**
 * Returns the run of a case that is bundled with the page. Tests ensure that the case still shows its finding, but not
 * that its fingerprint stays the same, so a fingerprint from another build is ignored.
 */
export function keptRun(file: string, { plan, build, fingerprint }: Case, here: string): OpenedRun {
  return { file, subject: { plan }, known: build === here ? { build, fingerprint } : undefined };
}

/** Returns the result that a report contains for a seed, or undefined if the report does not list it. */
export function knownRunOf(
  report: SuiteReport | undefined,
  { scenario, topology, seed }: { readonly scenario: string; readonly topology: string; readonly seed: number },
): KnownRun | undefined {
  if (report === undefined) return undefined;
  const entry = report.entries.find(
    (each) => each.case === null && each.scenario === scenario && each.topology === topology,
  );
  const listed = [
    ...(entry?.runs ?? []),
    ...(entry?.unexpected ?? []),
    ...[...(entry?.counts.findings ?? []), ...(entry?.data?.states ?? []), ...(entry?.data?.harms ?? [])].map(
      ({ smallestSeed, fingerprint }) => ({ seed: smallestSeed, fingerprint }),
    ),
  ];
  const found = listed.find((run) => run.seed === seed && run.fingerprint !== "");
  return found === undefined ? undefined : { build: report.build, fingerprint: found.fingerprint };
}
