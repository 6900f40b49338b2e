import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { marksOf, openingStep, wordsOf } from "../../../report-ui/story/story-marks.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { filmKeptFile } from "../../../report-ui/story/same-again.tsx";
import { HAZARD_TOPIC } from "../../../explain/story/topic.ts";
import { buildHazardTable, type HazardCell } from "../../../report/hazard-table.ts";
import { StoryFilm } from "../../../explain/picture/story-film.ts";
import { focusIn, focusOf } from "../../../explain/picture/story-focus.ts";
import { recordRun } from "../../../explain/recording/record-run.ts";
import type { Recording } from "../../../explain/recording/run-outcome.ts";
import { listParts, type FactOf } from "../../../explain/story/fact.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import { runPlan, topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { render } from "../../../messages/render.ts";
import { documentSections } from "../../../scenarios/claims/sections.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { expectTrueProtection } from "../../explain/facts/true-copies.ts";
import { showsHazard } from "../../explain/story/shows-hazard.ts";
import { expectTrueTo, firstRun, listFacts, planOf, plansOf } from "../../explain/story/told.ts";
import { pattern, saying } from "../../support/saying.ts";
import { liesOfStory } from "./story-lies.ts";
import { findFact } from "../../explain/story/find-fact.ts";

const LONG = { tags: ["long"] };

/** Records a run and its story as the page does. */
async function filmed(plan: Plan, topic?: string) {
  const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
  const { outcome } = await recordRun(plan, "recording", around, topic);
  const run = outcome.recording as Recording;
  return { run, story: run.story as Story, plan: outcome.shownBy ?? plan, healedAt: outcome.healedAt };
}

const cells = buildHazardTable(undefined, SHIPPED["one-rack"]).rows.flatMap(({ topology, cells: own }) =>
  own.map((cell) => [topology, cell.hazard, cell] as const),
);

const planOfCell = ({ run }: HazardCell): Plan =>
  run.case === null ? planOf(run.scenario, run.topology, run.seed) : keptCases().get(run.case).plan;

/** Without a replica that lags and a file that is replaced, nothing endangers the data. */
const isUneventful = ({ hazard, result }: HazardCell): boolean => hazard === "lag" && result === "no-replica";
const uneventful = cells.filter(([, , cell]) => isUneventful(cell));
const eventful = cells.filter(([, , cell]) => !isUneventful(cell));

test.each(uneventful)("%s under %s: no story claims that the data was in danger", LONG, async (_, __, cell) => {
  expect((await filmed(planOfCell(cell))).story).toBeUndefined();
});

test.each(eventful)("%s under %s: the cell, its story and its pictures agree", LONG, async (topology, _, cell) => {
  const { run, story, plan, healedAt } = await filmed(planOfCell(cell), cell.topic);
  const { harm } = cell;
  expect(showsHazard(story, run.records, cell.hazard)).toBe(true);
  expect(story.isBesideLag === true).toBe(cell.result === "no-added-harm");
  expect([...liesOfStory(run, story, healedAt)]).toEqual([]);

  const trace = new RetainedTrace();
  const report = await runPlan(plan, { drain: new NodeDrain(), trace });
  // The facts of a story hold the very events of its recording.
  const recorded = { records: run.records, causalPast: trace.causalPast.bind(trace) } as RetainedTrace;
  const traced = { topology: topologyOf(plan), plan, report, trace: recorded };
  await expectTrueTo(story, traced);
  const isShared = run.machines.disks.length > 0;
  const synced = story.steps.findIndex(({ fact }) => fact.kind === "synced-on-shared-disk");
  if (story.safe && isShared)
    expect(story.steps.slice(synced, synced + 2).map(({ record }) => run.records[record].data)).toMatchObject([
      { kind: "key-stored", synced: true },
      { kind: "client-answered", op: "write" },
    ]);
  else if (story.safe) await expectTrueProtection(story, traced);
  // The nodes of an object store share its manifest and its checkpoints, so no story may say that they share no file.
  const sharesFiles = isShared || run.machines.nodes.includes("object-store");
  const readsOwnFiles =
    ["compaction", "manifest"].includes(cell.hazard) && !sharesFiles && run.machines.nodes.length > 1;
  expect(listFacts(story).some(({ kind }) => kind === "own-files")).toBe(readsOwnFiles);
  expect(story.safe).toBe(harm === undefined);
  expect(story.harm?.harm).toBe(harm);
  expect(story.explained).toBe(true);
  expect(story.remedy?.message.id).not.toBe("story-remedy-careful");
  const film = new StoryFilm(run, focusOf(run, story));
  const scenes = story.steps.map(({ record }) => film.at(record));
  // The object store has no database whose values a picture could show.
  const running = scenes
    .flatMap(({ nodes }) => nodes)
    .filter(({ host, power }) => power === "on" && host !== "object-store");
  expect(running.some(({ copies = [] }) => copies.length > 0)).toBe(running.length > 0);
  const words = wordsOf(film, "en");
  const drawn = scenes.flatMap((scene) => words.scene(scene)).join("\n");
  const realValues = report.operations.flatMap(({ op, input }) =>
    op === "write" && typeof input === "string" && /\D/.test(input) ? input : [],
  );
  expect(realValues.filter((value) => drawn.includes(`= ${value}`))).toEqual([]);
  const epochs = [...drawn.matchAll(/epoch (\d+)/g)].map(([, epoch]) => Number(epoch));
  expect(Math.max(0, ...epochs)).toBeLessThanOrEqual(story.epochs.length);
  if (cell.hazard === "manifest") {
    const captions = marksOf(film, openingStep(film), words).map(({ caption }) => caption);
    expect([render(story.title), captions.join()]).toEqual(Array(2).fill(expect.stringContaining("manifest")));
    const metadata = documentSections.find(({ id }) => id === "metadata");
    expect([undefined, ...metadata.claims]).toContain(story.claim);
  }
  if (cell.hazard === "crash")
    expect(film.at(openingStep(film).record).nodes.some(({ power }) => power !== "on")).toBe(true);
  if (harm === "offline") {
    const [mark] = marksOf(film, openingStep(film), words);
    expect(mark.caption).toMatch(
      pattern`${saying("told-cause-only-node")}|${saying("told-cause-no-successor")}|${saying("told-cause-successor-unused")}`,
    );
  }
  if (topology.startsWith("sharded")) expect(scenes.at(-1)?.ranges.flatMap(({ keys }) => keys)).toEqual(story.keys);
  const protecting = story.steps.find(({ protects }) => protects);
  expect(run.records[protecting?.record ?? -1]?.data.kind).not.toBe("message-delivered");
  expect(story.remedy?.cures).toBe(harm === undefined ? undefined : true);
});

test(
  "a lost write opens at the takeover, and with the remedy it is never acknowledged by one node alone",
  LONG,
  async () => {
    const { plan } = await firstRun(plansOf("primary-partition", "wal-stream:async"), { kind: "lost-writes" });
    const { run, story } = await filmed(plan, "lost-writes");
    const film = new StoryFilm(run, focusOf(run, story));
    expect(run.records[openingStep(film)?.record ?? -1]?.data.kind).toBe("epoch-began");

    const { run: other } = await filmed({ ...plan, topology: "wal-stream:semi" });
    const again = new StoryFilm(other, focusIn(other, run, film.focus));
    const { key, value } = findFact(listParts(story.why), "change");
    expect(again.focus.write).toMatchObject({ key, value });
    const isAlone = (each: StoryFilm): boolean => {
      const { nodes } = each.at(each.focus.write?.answered ?? 0);
      const holders = nodes.filter(({ copies }) =>
        copies?.some((copy) => "pair" in copy && each.isTheWrite(copy.pair)),
      );
      return each.focus.write?.outcome === "ok" && holders.length === 1;
    };
    expect([film, again].map(isAlone)).toEqual([true, false]);
  },
);

test("the step of a compaction shows the tables that it merges", LONG, async () => {
  const { plan } = await firstRun(plansOf("hazard-compaction", "shared-disk:as-written"), { kind: "failed-reads" });
  const { run, story } = await filmed(plan, "failed-reads");
  const step = story.steps.find(({ record }) => run.records[record]?.data.kind === "compaction-started");
  const [primary] = new StoryFilm(run, focusOf(run, story)).at(step?.record ?? 0).nodes;
  expect(primary?.copies?.slice(0, 2)).toMatchObject([
    { table: { state: "merging" } },
    { table: { state: "merging" } },
  ]);
});

test(
  "a read of a deleted file opens at the deletion, and its remedy shows a lease that keeps a file",
  LONG,
  async () => {
    const { plan } = await firstRun(plansOf("hazard-compaction", "shared-disk:as-written"), { kind: "failed-reads" });
    const { run, story } = await filmed(plan, "failed-reads");
    const film = new StoryFilm(run, focusOf(run, story));
    const record = openingStep(film)?.record ?? -1;
    expect(run.records[record].data.kind).toBe("file-unlinked");
    // The compaction's result is on the disk beside the deleted file.
    expect(film.at(record).disks[0].files.map(({ state }) => state)).toEqual(
      expect.arrayContaining(["gone", "synced"]),
    );

    const [words, others] = [wordsOf(film, "en"), film.listScenes()];
    const frames = story.steps.map((step, at) => {
      const drawing = { scene: others[at], others, keys: film.keys, words, shows: () => true };
      return {
        cards: stageOf(drawing, { width: 680, height: 500 }, undefined).cards,
        marks: marksOf(film, step, words),
      };
    });
    const places = frames.map(({ cards }) => cards.map(({ id, x, y, height }) => [id, x, y, height]).join());
    expect(new Set(places).size).toBe(1);
    expect(new Set(frames.map((frame) => JSON.stringify(frame))).size).toBe(frames.length);

    const { run: other } = await filmed({ ...plan, topology: story.remedy.topology }, HAZARD_TOPIC);
    const keeping = filmKeptFile(film, other);
    const step = openingStep(keeping);
    const [mark] = marksOf(keeping, step, wordsOf(keeping, "en"));
    const file = keeping
      .at(step.record)
      .disks[0].files.find(({ path }) => isDeepStrictEqual(mark.on, { host: "disk", file: path }));
    expect([mark.tone, file.state, file.holders]).toEqual([
      "good",
      "synced",
      expect.arrayContaining([(other.story.why as FactOf<"table-kept">).host]),
    ]);
  },
);

test("a picture that misses the cut links is noticed", LONG, async () => {
  const { run, story, healedAt } = await filmed(planOf("primary-partition", "raft:read-index", 1));
  const uncut = { ...run, stateSamples: { ...run.stateSamples, cuts: [] } };
  expect([...liesOfStory(uncut, story, healedAt)]).toContainEqual(expect.stringContaining("is drawn wrongly"));
});
