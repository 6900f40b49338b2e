import { expect, test } from "vitest";
import type { EventRow } from "../../../explain/timeline/sequence.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import { listLeadershipBars, listSides } from "../../../report/hunt/cluster-bars.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import type { PartitionShape } from "../../../runs/faults/network-faults.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

const REPORT = { kind: "state-reported" };
const begins = (epoch?: number): TraceEvent => ({ kind: "epoch-began", epoch });

/** Gives each record a row. */
function layOut(events: readonly (readonly [time: number, host: string, data: TraceEvent])[]) {
  const records = events.map(([time, host, data], index) => ({ index, time, host, data }) as TraceRecord);
  const rows = records.map(({ index, time, host }) => ({ kind: "event", record: index, time, host }) as EventRow);
  return { records, rows };
}

test("each epoch has a bar, but not a role that a server names without its epoch, or only for an instant", () => {
  const { records, rows } = layOut([
    [1, "n0", begins()],
    [2, "n0", REPORT],
    [2, "n0", begins(1)],
    [3, "n2", begins()],
    [3, "n2", REPORT],
    [4, "n1", begins(2)],
    [5, "n0", REPORT],
  ]);
  expect(listLeadershipBars(records, rows)).toMatchObject([
    { host: "n0", epoch: 1, start: 2, end: 6 },
    { host: "n1", epoch: 2, start: 5, end: 6.5 },
  ]);
});

test.each<[PartitionShape, string[], string[][]]>([
  ["halves", ["n3"], [["n3", "n4"]]],
  ["between", ["n0", "n2"], [["n0"], ["n2"]]],
  ["from-clients", ["n0"], []],
])("the sides of a partition of the shape %s leave out the majority", (shape, hosts, sides) => {
  const { records, rows } = layOut([
    [1, hosts[0], { kind: "fault-began", fault: "partition" }],
    [5, hosts[0], { kind: "fault-ended", fault: "partition" }],
  ]);
  const fault = {
    planned: { fault: { kind: "partition", shape } },
    injection: { hosts, from: 1, to: 5 },
  } as unknown as FaultReport;
  const machines = { nodes: ["n0", "n1", "n2", "n3", "n4"], disks: [], clients: ["client"] };
  expect(listSides(records, rows, machines, [fault])).toMatchObject(
    sides.map((each) => ({ hosts: each, start: 0, end: 1 })),
  );
});
