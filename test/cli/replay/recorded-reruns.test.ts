import { expect, test } from "vitest";
import { subjectOf } from "../../../cli/replay/subject.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { planOf } from "../../../report-ui/engine-room/carry-out.ts";
import { textTerminal } from "../../../terminal/terminal.ts";

test("a replay writes the plan of a cell exactly as the page does, or it could not use the recorded reruns", async () => {
  const { plan } = await subjectOf("replay", "D4", {}, { err: textTerminal("en") });
  const { scenario, topology, seed } = plan;
  expect(JSON.stringify(plan)).toBe(JSON.stringify(await planOf({ scenario, topology, seed }, new NodeDrain())));
});
