import { expect, test } from "vitest";
import { FindingHistory } from "../../hunt/finding-history.ts";

const NOTHING_KNOWN = { hasOnlyNamed: () => false, findNew: () => undefined };
const PASSED = { verdict: "holds", findings: [] };

test("an earlier finding counts as gone only once its own plan has run again", () => {
  const [failing, other] = [1, 2].map((seed) => ({ scenario: "register", topology: "./store.mjs", seed }));
  const history = new FindingHistory(
    [{ finding: { kind: "lost-write" }, plan: failing, runsNeeded: 5 }],
    NOTHING_KNOWN,
  );
  history.count({ plan: other, run: PASSED });
  expect(history.countGone()).toBe(0);
  history.count({ plan: { ...failing, topology: "store.mjs" }, run: PASSED });
  expect([history.countGone(), history.unresolved.map(({ runsNeeded }) => runsNeeded)]).toEqual([1, [3]]);
});
