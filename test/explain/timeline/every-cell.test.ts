import { expect, test } from "vitest";
import kafka from "../../../examples/kafka/flawed.ts";
import quorum from "../../../examples/quorum/wall-clock.ts";
import { RunSequence } from "../../../explain/timeline/run-sequence.ts";
import { say } from "../../../messages/render.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import { plansToTry } from "../../support/thorough.ts";
import { register } from "../facts/true-copies.ts";
import { planOf } from "../story/told.ts";
import { recordedPlan } from "../support/recorded.ts";
import { CELLS, expectTrueSequence, findUntruths, recordCell } from "./true-sequence.ts";

/**
 * One cell of each family of designs, one in which a request waits for its connection (A4), and one in which a replica
 * of the shared disk takes over and stores the write (C3). Thorough mode checks all others too.
 */
const SAMPLE = ["A2", "D4", "C9", "A11", "D15", "A4", "C3"];
const ADDRESSES = [...new Set([...SAMPLE, ...CELLS.map(({ address }) => address)])].slice(
  0,
  plansToTry(SAMPLE.length, CELLS.length),
);

test.for(ADDRESSES)(
  "the rows, arrows and states of cell %s agree with its trace",
  { tags: ["slow"] },
  async (address) => {
    expectTrueSequence(await recordCell(address));
  },
);

test.for([
  ["kafka", kafka],
  ["quorum", quorum],
] as const)("so do those of the example %s", { tags: ["slow"] }, async ([name, design]) => {
  expectTrueSequence(await recordedPlan(planOf("primary-crash", register(`./${name}.ts`, design), 1)));
});

test(
  "a saved case agrees with its trace, also without contents, and a falsified sequence does not",
  { tags: ["slow"] },
  async () => {
    const plan = [...keptCases()].find(([name]) => name.includes("lost-acknowledged-write"))?.[1].plan;
    const recording = await recordedPlan(plan);
    expectTrueSequence(recording);
    expectTrueSequence({ ...recording, contents: undefined });
    const sequence = new RunSequence(recording).select({ level: "all" });
    const shifted = sequence.arrows.map((arrow) => ({ ...arrow, end: arrow.end + 1 }));
    for (const change of [{ rows: sequence.rows.toReversed() }, { arrows: shifted }, { arrows: [] }, { bars: [] }]) {
      expect(findUntruths(recording, { ...sequence, ...change })).not.toEqual([]);
    }
  },
);

test("the leaders of different groups do not seem to share a term", { tags: ["slow"] }, async () => {
  const run = new RunSequence(await recordedPlan(planOf("calm-move-shard", "sharded:read-index", 1)));
  const sequence = run.select({ level: "related" });
  const leaders = sequence.bars.filter(({ kind }) => kind === "primary");
  expect(new Set(leaders.map((bar) => run.describeBar(bar, sequence, "en")))).toEqual(
    new Set([say("en", "lane-label-group-leader")]),
  );
});
