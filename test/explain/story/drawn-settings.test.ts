// @module-tag slow
import { expect, test } from "vitest";
import { notesOf } from "../../../explain/story/words/notes.ts";
import { storyJson } from "../../../explain/story/story-json.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { type Language, render, say } from "../../../messages/render.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { shrinkViolation } from "../../../runs/shrink/shrink-violation.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { createBatchingDesign, SETTINGS } from "../../runs/support/batching-design.ts";
import { pattern, saying } from "../../support/saying.ts";
import { told } from "./told.ts";

const design = createBatchingDesign();
const plan: Plan = {
  ...drawPlan(completeScenario({}), design.id, 1),
  cluster: { replicas: 0, engine: { groupCommitBytes: 1 }, settings: { batch: 1, eager: true, low: 1, high: 2 } },
  drawnSettings: [
    { in: "settings", names: ["eager"] },
    { in: "settings", names: ["batch"] },
    { in: "settings", names: ["low", "high"] },
    { in: "engine", names: ["groupCommitBytes"] },
  ],
};

async function shrinkWithin(subject: Plan, budget: number): Promise<Plan> {
  const run = (candidate: Plan) => runPlanOn(design, candidate, { drain: new NodeDrain(), unmeasured: true });
  const first = await run(subject);
  return (await shrinkViolation(subject, first, first.findings[0], { run, budget })).plan;
}

async function notesAbout(subject: Plan, language: Language = "en", topology = design): Promise<string> {
  const { story } = await told(subject, undefined, topology);
  return notesOf(story)
    .map((note) => render(note, language))
    .join("\n");
}

test("the story of a shrunk run names only the setting that the finding needs", async () => {
  const shrunk = await shrinkWithin(plan, 2_000);
  expect(shrunk.cluster.settings).toEqual({ batch: 1 });
  expect(shrunk.cluster.engine).not.toHaveProperty("groupCommitBytes");
  expect((await notesAbout(shrunk)).split("\n")).toContain(
    say("en", "story-note-settings-needed", { list: "story-note-setting", setting: "batch", drawn: 1, usual: 1_000 }),
  );
  expect(await notesAbout(shrunk, "zh-CN")).toMatch(/与问题有关，因为.*batch = 1（常用值 1000）。/);
  expect(storyJson((await told(shrunk, undefined, design)).story, "en")).toMatchObject({
    settings: [{ name: "batch", value: 1, usual: 1_000, needed: true }],
  });
});

test("the story of a run that was not shrunk to the end only lists what was drawn", async () => {
  const marked = { ...plan, drawnSettings: plan.drawnSettings.map((drawn) => ({ ...drawn, isNeeded: true })) };
  for (const subject of [plan, await shrinkWithin(marked, 2)]) {
    const notes = await notesAbout(subject);
    const eager = saying("story-note-setting", { setting: "eager", drawn: "true", usual: "false" });
    expect(notes).toMatch(
      saying("story-note-settings-drawn", { list: pattern`${eager}, batch = 1 .*engine\.groupCommitBytes = 1 .*` }),
    );
    expect(notes).not.toMatch(saying("story-note-settings-needed"));
  }
});

test("a story says which drawn setting the design no longer declares", async () => {
  const notes = await notesAbout(plan, "en", createBatchingDesign({ ...SETTINGS, eager: false }));
  expect(notes).toMatch(saying("story-note-settings-undeclared", { list: /eager = true/ }));
  expect(notes).toMatch(saying("story-note-settings-drawn", { list: /batch = 1.*/ }));
});
