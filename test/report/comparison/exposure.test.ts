import { expect, test } from "vitest";
import { exposuresOf } from "../../../report/comparison/exposure.ts";
import { reportOf, shared, single, holding } from "../support/suite-reports.ts";

const faults = (...kinds: string[]) => kinds.map((kind) => ({ class: kind, planned: 1, fired: 1 }));

test("a mode that is spared faults which others face had an easier trial", () => {
  const { entries } = reportOf([
    [single, [{ ...holding(1), faults: faults("kill", "partition") }]],
    [shared, [{ ...holding(1), faults: faults("kill") }]],
  ]);
  expect(exposuresOf(entries)).toEqual([
    { faced: ["kill", "partition"], spared: [] },
    { faced: ["kill"], spared: ["partition"] },
  ]);
});

test("an operator's steps are not faults, and a single mode is spared nothing", () => {
  const { entries } = reportOf([[single, [{ ...holding(1), faults: faults("operator", "pause") }]]]);
  expect(exposuresOf(entries)).toEqual([{ faced: ["pause"], spared: [] }]);
});

test("a fault that was planned but never struck does not count", () => {
  const planned = [...faults("kill"), { class: "wipe", planned: 5, fired: 0 }];
  const { entries } = reportOf([[single, [{ ...holding(1), faults: planned }]]]);
  expect(exposuresOf(entries)).toEqual([{ faced: ["kill"], spared: [] }]);
});
