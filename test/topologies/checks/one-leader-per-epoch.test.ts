import { expect, test } from "vitest";
import { testedText } from "../../../explain/describe-tested.ts";
import { listUntested } from "../../../explain/summarize-tested.ts";
import { addTested } from "../../../runs/results/tested.ts";
import { oneLeaderPerEpoch } from "../../../topologies/index.ts";
import { runOn } from "../../runs/support/scripted.ts";
import { saying } from "../../support/saying.ts";
import { FAULT_FREE, reportingDesign, type NodeScript } from "../support/reporting-design.ts";

const runWith = (...scripts: NodeScript[]) => runOn(reportingDesign([oneLeaderPerEpoch], ...scripts), FAULT_FREE);

const leadsBriefly =
  (epoch: unknown, group = ""): NodeScript =>
  (report) => {
    report({ role: "leader", epoch: epoch as number, group });
    report({ role: "replica" });
  };

test.each([3, "3.b"])("two leaders of epoch %j are found, although each steps down within its step", async (epoch) => {
  const { findings } = await runWith(leadsBriefly(epoch), leadsBriefly(epoch));
  expect(findings.map(({ message }) => message)).toMatchObject([
    { id: "invariant-two-primaries", params: { host: "node-2", other: "node-1", epoch } },
  ]);
});

test("leaders of different epochs or groups keep the invariant, which then counts as checked", async () => {
  for (const second of [leadsBriefly(4), leadsBriefly(3, "other")]) {
    const { findings, tested } = await runWith(leadsBriefly(3), second);
    expect([findings, tested.invariants]).toEqual([[], 1]);
  }
});

test("the invariant is named as not tested, until a leader reports its epoch in some run", async () => {
  const { tested } = await runWith(leadsBriefly(undefined), leadsBriefly(undefined));
  const counts = { seeds: 1, faults: [], tested };
  expect(tested.invariants).toBe(0);
  expect(listUntested(counts, "en").join()).toMatch(saying("untested-invariant", { name: "one-leader-per-epoch" }));
  expect(testedText(counts, "en").join()).toMatch(saying("tested-not-judged", { names: "one-leader-per-epoch" }));
  const both = addTested(tested, (await runWith(leadsBriefly(1))).tested);
  expect(listUntested({ ...counts, tested: both }, "en").join()).not.toContain("invariant");
});

test("an epoch that cannot be compared is refused at the call of report", { tags: ["slow"] }, async () => {
  const { findings } = await runWith(leadsBriefly([3, "b"]));
  expect(findings[0]?.kind).toBe("node-crashed");
  expect(JSON.stringify(findings[0])).toContain("oneLeaderPerEpoch takes a number or a string as the reported epoch");
});
