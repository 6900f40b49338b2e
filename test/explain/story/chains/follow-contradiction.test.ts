import { expect, test } from "vitest";
import { oneEntryPerIndex, oneLeaderPerEpoch, serveMessages, type KeyEntry } from "../../../../topologies/index.ts";
import { FAULT_FREE, reportingDesign, type NodeScript } from "../../../topologies/support/reporting-design.ts";
import { told } from "../told.ts";

async function linesOf(...scripts: NodeScript[]): Promise<string[]> {
  const design = reportingDesign([oneLeaderPerEpoch, oneEntryPerIndex], ...scripts);
  return (await told(FAULT_FREE, "invariant-broken", design)).text.split("\n");
}

test("two leaders of an epoch are both told, with the message that made the second one", async () => {
  const voter: NodeScript = (report, _log, host) => {
    report({ role: "leader", epoch: 2 });
    report({ role: "replica" });
    const reply = serveMessages(host, { Ask: (_: null, from: string): void => reply(from, "Vote", null), Vote() {} });
  };
  const candidate: NodeScript = (report, _log, host) => {
    const ask = serveMessages(host, { Ask() {}, Vote: () => report({ role: "leader", epoch: 2 }) });
    ask("node-1", "Ask", undefined);
  };
  expect(await linesOf(voter, candidate)).toMatchInlineSnapshot(`
    [
      "The nodes broke an invariant: one-leader-per-epoch",
      "node-1 reports that it leads epoch 2",
      "node-1 is now replica",
      "node-2 reports that it leads epoch 2",
      "node-1 got Ask from node-2. Before that, node-1 had a log of length 0",
      "node-2 got Vote from node-1. Before that, node-2 had a log of length 0",
      "node-2 and node-1 were both primary in epoch 2",
    ]
  `);
});

test("two entries at an index are both told, with their appends and the truncation between", async () => {
  const entry = (epoch: number): KeyEntry => ({ epoch, key: "x", value: `v${epoch}` });
  const first: NodeScript = async (report, log) => {
    await log.append([entry(1), entry(1)]);
    report({ commit: 2 });
  };
  const second: NodeScript = async (report, log) => {
    await log.append([entry(1), entry(1)]);
    await log.truncate(1);
    await log.append([entry(2), entry(2)]);
    report({ commit: 3 });
  };
  expect(await linesOf(first, second)).toMatchInlineSnapshot(`
    [
      "The nodes broke an invariant: one-entry-per-index",
      "node-1: appends to its log at entry 1",
      "node-1 has committed entry 2: { epoch: 1, key: "x", value: "v1" }",
      "node-2: truncates its log to length 1, and drops the rest",
      "node-2: appends to its log at entry 2",
      "node-2 has committed entry 2: { epoch: 2, key: "x", value: "v2" }",
      "node-2 and node-1 have committed different entries at index 2",
    ]
  `);
});
