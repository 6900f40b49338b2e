import { expect, test } from "vitest";
import { oneEntryPerIndex, type KeyEntry } from "../../../topologies/index.ts";
import { runOn } from "../../runs/support/scripted.ts";
import { FAULT_FREE, reportingDesign, WITH_RESTART, type NodeScript } from "../support/reporting-design.ts";

const put = (value: string, epoch = 1): KeyEntry => ({ epoch, key: "x", value });
const [A, B, C] = [put("a"), put("b"), put("c")];

async function findingsOf(scripts: NodeScript[], plan = FAULT_FREE) {
  const { findings } = await runOn(reportingDesign([oneEntryPerIndex], ...scripts), plan);
  return findings.map(({ message: { id, params } }) => ({ id, ...params }));
}

const commits =
  (entries: KeyEntry[], commit = entries.length): NodeScript =>
  async (report, log) => {
    await log.append(entries);
    report({ commit });
  };

test("a difference is found among several entries that one report commits", async () => {
  expect(await findingsOf([commits([A, B, C]), commits([A, C, C])])).toMatchObject([
    { id: "invariant-two-entries", index: 2, host: "node-2", entry: '{ epoch: 1, key: "x", value: "c" }' },
  ]);
});

test("entries may differ until they are committed, and equal ones may order their fields differently", async () => {
  expect(await findingsOf([commits([A, B]), commits([{ value: "a", key: "x", epoch: 1 }, C], 1)])).toEqual([]);
});

test("entries that differ only far into a value are shown with that difference", async () => {
  const long = (end: string): KeyEntry => put(`${"-".repeat(30)}${end}`);
  expect(await findingsOf([commits([long("a")]), commits([long("b")])])).toMatchObject([
    { otherEntry: `value: "${long("a").value}"`, entry: `value: "${long("b").value}"` },
  ]);
});

test("a node that replaces a committed entry is found without a further report", async () => {
  const replaces: NodeScript = async (report, log, host) => {
    await commits([A, B])(report, log, host);
    await log.truncate(1);
    await log.append([put("b", 2)]);
  };
  expect(await findingsOf([replaces])).toMatchObject([{ id: "invariant-entry-changed", index: 2 }]);
});

test("a restart forgets a node's commit index, but not what the node had committed", async () => {
  const losesItsEntry =
    (commitsAgain: boolean): NodeScript =>
    async (report, log, host) => {
      if (host.incarnation === 1) return commits([A])(report, log, host);
      await log.truncate(0);
      return commits([B], Number(commitsAgain))(report, log, host);
    };
  expect(await findingsOf([losesItsEntry(false)], WITH_RESTART)).toEqual([]);
  expect(await findingsOf([losesItsEntry(true)], WITH_RESTART)).toMatchObject([{ index: 1 }]);
});

test("entries that a node drops before it reports their commit are still compared", async () => {
  const dropsFirst: NodeScript = async (report, log) => {
    await log.append([B, B]);
    await log.dropPrefix(2);
    report({ commit: 2 });
  };
  expect(await findingsOf([commits([A, B]), dropsFirst])).toMatchObject([{ index: 1 }]);
});

test("after a snapshot has replaced a log, only the entries behind the snapshot are compared", async () => {
  const installs =
    (next: KeyEntry): NodeScript =>
    async (report, log) => {
      await log.append([C]);
      await log.reset(2, 1);
      await log.append([next]);
      report({ commit: 3 });
    };
  expect(await findingsOf([commits([A, B, C]), installs(C)])).toEqual([]);
  expect(await findingsOf([commits([A, B, C]), installs(A)])).toMatchObject([{ index: 3 }]);
});

test("entries that a design reports itself are all compared, and its logs are not", async () => {
  const applies =
    (logged: KeyEntry, ...entries: string[]): NodeScript =>
    async (report, log) => {
      await log.append([logged]);
      for (const [place, appliedEntry] of entries.entries()) report({ applied: place + 1, appliedEntry, commit: 1 });
      // This stands for a snapshot, of whose last entry the earlier report says nothing.
      report({ applied: 9 });
    };
  expect(await findingsOf([applies(A, "a", "b"), applies(B, "a")])).toEqual([]);
  expect(await findingsOf([applies(A, "a", "b", "c"), applies(A, "a", "c", "c")])).toMatchObject([
    { index: 2, otherEntry: "b", entry: "c" },
  ]);
});

test("a commit index without any entry tests nothing", async () => {
  const { tested } = await runOn(reportingDesign([oneEntryPerIndex], commits([], 5)), FAULT_FREE);
  expect(tested).toMatchObject({ invariants: 0, observations: [{ name: "one-entry-per-index", count: 0 }] });
});

test.each([
  [{ commit: "1" }, "a whole number in report({ commit })"],
  [{ appliedEntry: "a" }, "an index in report({ applied, appliedEntry })"],
  [{ applied: 1, appliedEntry: A }, "a string or a number as the reported appliedEntry"],
])("the report %j is refused", async (fields, expected) => {
  const findings = await findingsOf([(report) => report(fields as never)]);
  expect(JSON.stringify(findings)).toContain(`oneEntryPerIndex takes ${expected}`);
});
