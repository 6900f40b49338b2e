import { expect, test } from "vitest";
import type { TraceEvent } from "../../../host/trace.ts";
import { render } from "../../../messages/render.ts";
import { messageOf } from "../../../explain/wording/record-message.ts";

const decided = (decision: string, outcome: string, reasons = {}): TraceEvent => ({
  kind: "decided",
  decision,
  outcome,
  ...reasons,
});

test("a decision is a sentence in both languages, followed by the reasons that the sentence has not named", () => {
  const vote = messageOf(decided("vote", "refused", { candidate: "n2", term: 4, lastTerm: 2, votedFor: undefined }));
  expect(render(vote)).toMatchInlineSnapshot(`"refuses n2 its vote in term 4 (lastTerm=2)"`);
  expect(render(vote, "zh-CN")).toBe("在任期 4 拒绝投票给 n2（lastTerm=2）");
});

test("a user's decision needs no sentence, even if it has the name of one of ours, and its durations have units", () => {
  const own = messageOf(decided("vote", "refused", { key: "k1", ageNs: 2_100_000_000, leftNs: -30_000_000 }));
  expect(render(own)).toMatchInlineSnapshot(`"decides vote: refused (key=k1, age=2.1 s, left=-30 ms)"`);
  expect(render(own, "zh-CN")).toContain("对 vote 作出决定：refused（key=k1");
});

test("a fault of a clock says how far it sets the clock", () => {
  const skew = messageOf({ kind: "fault-began", fault: "clock-skew", clockStepNs: -5_000_000_000 });
  expect(skew).toMatchObject({ id: "event-clock-set-back", params: { amount: "5 s" } });
});
