import { expect, test } from "vitest";
import { RunIndex } from "../../../explain/picture/run-index.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { saying } from "../../support/saying.ts";

test("a node shows the fault of each single program with its name, for as long as that fault lasts", () => {
  const records = [
    { kind: "fault-began", fault: "kill-process", program: "my server" },
    { kind: "fault-began", fault: "kill-process", program: "keeper" },
    { kind: "fault-ended", fault: "kill-process", program: "keeper" },
  ].map((data, index) => ({ index, event: index, time: index, host: "n0", incarnation: 1, data }));
  const index = new RunIndex({ records, states: [], machines: { nodes: ["n0"], clients: [] } } as never);
  index.extend();
  const labelsAt = (moment: number) =>
    index.faults
      .get("n0")
      ?.at(moment)
      ?.map((fault) => new Words("en").fault(fault));
  const killed = (program: string): unknown => expect.stringMatching(saying("lane-label-kill-process", { program }));
  expect(labelsAt(1)).toEqual([killed("my server"), killed("keeper")]);
  expect(labelsAt(2)).toEqual([killed("my server")]);
});
