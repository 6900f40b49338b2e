import { expect, test } from "vitest";
import { mainFinding } from "../../../cli/replay/main-finding.ts";
import type { Finding, FindingKind } from "../../../runs/scenario.ts";

const found = (kind: FindingKind, claim?: string): Finding => ({
  kind,
  claim,
  host: "",
  time: 0,
  operation: undefined,
  message: { id: `finding-${kind}`, params: {} },
});
const findings = [found("lost-write"), found("stale-read"), found("stale-version", "SD-3")];
const expectation = { kind: "violates", finding: "stale-version", withinSeeds: 1, also: [] } as const;

test("a saved case is explained by what it was saved for, even if its run shows something unexpected, too", () => {
  const shows = { finding: "stale-version", claim: "SD-3" } as const;
  expect(mainFinding(findings, { expectation, shows }, undefined)?.kind).toBe("stale-version");
  expect(mainFinding(findings, { expectation, shows }, "stale-read")?.kind).toBe("stale-read");
  // Without a case, what nobody expected comes first.
  expect(mainFinding(findings, { expectation }, undefined)?.kind).toBe("lost-write");
  // The case no longer shows its finding.
  expect(mainFinding(findings.slice(0, 2), { expectation, shows }, undefined)?.kind).toBe("lost-write");
  expect(mainFinding([], { expectation, shows }, undefined)).toBeUndefined();
});
