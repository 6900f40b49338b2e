import { expect, test } from "vitest";
import { describeCause } from "../../explain/describe-cause.ts";

const moment = (at: number, failed: number) => ({ at, futures: 20, failed });

test.each([
  ["cause-turn", 1, 20],
  ["cause-rise", 1, 12],
])("a turn is the moment of the decision: %s", (id, before, after) => {
  const turn = [moment(1e6, before), moment(2e6, after)] as const;
  expect(describeCause({ curve: turn, turn })).toMatchObject({ id, params: { before: "5 %", at: "2.000 ms" } });
});

test.each([
  ["cause-plan", 20],
  ["cause-likely", 15],
  ["cause-gradual", 4],
])("without a turn, the beginning tells whether the plan is the cause: %s", (id, failed) => {
  expect(describeCause({ curve: [moment(0, failed)], turn: undefined }).id).toBe(id);
});
