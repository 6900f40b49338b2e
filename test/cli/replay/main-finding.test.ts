import { expect, test } from "vitest";
import { mainFinding } from "../../../cli/replay/main-finding.ts";
import type { FoundHarm } from "../../../runs/judge/data-outcome.ts";
import type { Finding, FindingKind } from "../../../runs/scenario.ts";
import { saying } from "../../support/saying.ts";

const found = (kind: FindingKind, claim?: string): Finding => ({
  kind,
  claim,
  host: "",
  time: 0,
  operation: undefined,
  message: { id: `finding-${kind}`, params: {} },
});
const findings = [found("lost-write"), found("stale-read"), found("stale-version", "SD-3")];
const runWith = (some: readonly Finding[], harms: readonly FoundHarm[] = []) =>
  ({ findings: some, data: { state: "broken", harms } }) as const;
const expectation = { kind: "violates", finding: "stale-version", withinSeeds: 1, also: [] } as const;

test("a saved case is explained by what it was saved for, even if its run shows something unexpected, too", () => {
  const shows = { finding: "stale-version", claim: "SD-3" } as const;
  expect(mainFinding(runWith(findings), { expectation, shows }, undefined)?.kind).toBe("stale-version");
  expect(mainFinding(runWith(findings), { expectation, shows }, "stale-read")?.kind).toBe("stale-read");
  // Without a case, what nobody expected comes first.
  expect(mainFinding(runWith(findings), { expectation }, undefined)?.kind).toBe("lost-write");
  // The case no longer shows its finding.
  expect(mainFinding(runWith(findings.slice(0, 2)), { expectation, shows }, undefined)?.kind).toBe("lost-write");
  expect(mainFinding(runWith([]), { expectation, shows }, undefined)).toBeUndefined();
});

test("a harm can be asked for like a finding, and one that the run lacks is refused", () => {
  const finding = found("stale-read");
  const evidence = { finding, read: undefined, write: undefined, key: undefined };
  const run = runWith([found("no-recovery")], [{ harm: "stale-reads", allowed: true, count: 1, since: 0, evidence }]);
  expect(mainFinding(run, { expectation }, "stale-reads")).toBe(finding);
  expect(mainFinding(run, { expectation, named: "stale-reads" }, undefined)).toBe(finding);
  expect(() => mainFinding(run, { expectation }, "lost-writes")).toThrow(
    saying("error-no-finding", { kind: "lost-writes" }),
  );
});
