import { expect, test } from "vitest";
import { judgePart } from "../../../report/document/part-verdict.ts";

const judge = (id: string, ...verdicts: string[]) =>
  judgePart({ id, items: verdicts.map((verdict, place) => ({ verdict, claim: { id: `SD-${place + 1}` } })) });

test.each([
  ["log", ["confirmed", "qualified", "refuted"], "part-problem-real", "claim-SD-3"],
  ["log", ["qualified", "assumptions"], "part-problem-limited", "claim-SD-1"],
  ["log", ["refuted"], "part-problem-absent", "claim-SD-1"],
  ["raft", ["confirmed", "refuted"], "part-plan-broken", "claim-SD-2"],
  ["raft", ["confirmed", "qualified"], "part-plan-limited", "claim-SD-2"],
])("the part %s with the claims %j is judged as %s, because of %s", (id, verdicts, verdict, claim) => {
  expect(judge(id, ...verdicts).params).toMatchObject({ verdict, claim });
});

test("claims that no run has decided count neither for nor against a part", () => {
  expect(judge("raft", "confirmed", "judgement")).toEqual({ id: "part-plan-holds", params: { all: 1 } });
  expect(judge("raft", "judgement").id).toBe("part-undecided");
});
