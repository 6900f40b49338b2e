import { expect, test } from "vitest";
import { identityOf, isSameFinding } from "../../../runs/judge/finding-identity.ts";
import { findingAt } from "../../../runs/judge/findings.ts";

const crash = (error: string, host = "primary") => identityOf(findingAt("node-crashed", host, 1, { host, error }));
const broken = (invariant: string) => identityOf(findingAt("invariant-broken", "", 1, { invariant }));

test("a crash stays the same on another host and with other values, but not with another error", () => {
  expect(isSameFinding(crash("no entry 17 for k3"), crash("no entry 2 for f12", "replica-1"))).toBe(true);
  expect(isSameFinding(crash("no entry 17"), crash("no epoch 17"))).toBe(false);
});

test("invariants differ by their whole names, unless an older case has saved none", () => {
  expect(isSameFinding(broken("rule-1"), broken("rule-2"))).toBe(false);
  expect(isSameFinding(broken("rule-1"), { kind: "invariant-broken" })).toBe(true);
});
