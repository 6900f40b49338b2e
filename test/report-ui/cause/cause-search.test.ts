import { expect, test } from "vitest";
import { CauseSearch } from "../../../report-ui/cause/cause-search.ts";
import type { Engine, EngineAnswer } from "../../../report-ui/engine-room/engine.ts";
import type { RunOutcome } from "../../../report/recording/run-outcome.ts";
import type { ToEngineRoom } from "../../../report-ui/engine-room/messages.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";

const plan = drawPlan(scenarios.get("compaction-race") as Scenario, "single", 1);
const broken = { kind: "lost-write", claim: undefined } as const;

/** An engine on which a run fails if chance begins to decide only after a moment. */
function engine(failsFrom: number): Engine {
  return {
    run: ({ subject }: ToEngineRoom): Promise<EngineAnswer> => {
      const at = "plan" in subject ? (subject.plan.branch?.at ?? 0) : 0;
      const outcome = { verdict: at >= failsFrom ? "violated" : "holds", findings: at >= failsFrom ? [broken] : [] };
      return Promise.resolve({ type: "done", outcome: outcome as unknown as RunOutcome });
    },
    shrink: () => Promise.resolve({ type: "cancelled" }),
    cancel: () => undefined,
  };
}

test("several engines find the moment that decided a failure, and show a rough curve first", async () => {
  const search = new CauseSearch([engine(600), engine(600)], broken);
  const sizes = new Set<number>();
  const stop = search.tried.subscribe((tried) => sizes.add(tried.length));
  await search.run(plan, { from: 0, to: 1000, strikes: [] });
  stop();
  expect(search.state.value).toBe("done");
  const [before, after] = search.found.value?.turn ?? [];
  expect(before?.at).toBeLessThan(600);
  expect(after?.at).toBeGreaterThanOrEqual(600);
  // Every moment of the first look has a result before any has all of them.
  expect([...sizes]).toContain(12);
  expect(search.tried.value.every(({ futures }) => futures === 20)).toBe(true);
});

test("a search that the reader stops keeps its curve, and draws no conclusion", async () => {
  const search = new CauseSearch([engine(600)], broken);
  search.tried.subscribe(({ length }) => length === 5 && search.stop());
  await search.run(plan, { from: 0, to: 1000, strikes: [] });
  expect(search.state.value).toBe("stopped");
  expect(search.found.value).toBeUndefined();
  expect(search.tried.value).toHaveLength(5);
});
