import { expect, test } from "vitest";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SECOND } from "../../../host/time.ts";
import { languages, say } from "../../../messages/render.ts";
import { stageScript } from "../../../report-ui/film/cast.ts";
import type { Frame } from "../../../report-ui/film/frame.ts";
import { layOutPanel, PANEL } from "../../../report-ui/film/panel-layout.ts";
import { filmSession } from "../../../report-ui/film/record-films.ts";
import { FILMS } from "../../../report-ui/film/recorded-films.ts";
import { scriptAddress } from "../../../report-ui/film/script-address.ts";
import { SCRIPTS, type ScriptedHazard } from "../../../report-ui/film/scripts.ts";
import { sessionOf, type ReadSession } from "../../../report-ui/playground/session-address.ts";
import { USER } from "../../../report-ui/playground/session-plan.ts";
import { parseRoute, type ScreenSettings } from "../../../report-ui/shell/route.ts";
import { buildHazardTable, withSeverity, worstFirst } from "../../../report/hazard-table.ts";
import { DOCUMENT_DESIGNS } from "../../../scenarios/suites/comparison-suite.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

const HAZARDS = Object.keys(SCRIPTS) as ScriptedHazard[];
const PANELS = HAZARDS.flatMap((hazard) =>
  DOCUMENT_DESIGNS.flatMap(({ sketched, repaired }) => [sketched, repaired]).map((design) => ({
    hazard,
    design,
    frames: FILMS.frames[hazard][design]!,
  })),
);

const layOut = (frames: readonly Frame[], language: (typeof languages)[number] = "en") =>
  frames.map((frame) => layOutPanel(frame, frames, (id, params) => say(language, id, params)));

function openAddress(hazard: ScriptedHazard, design: string): ReadSession {
  return sessionOf((parseRoute(scriptAddress(hazard, design)!) as { settings: ScreenSettings }).settings);
}

test("every panel has a frame for each of at most six steps", () => {
  for (const { hazard, frames } of PANELS) expect(frames).toHaveLength(SCRIPTS[hazard].length);
  expect(Math.max(...HAZARDS.map((hazard) => SCRIPTS[hazard].length))).toBeLessThanOrEqual(6);
});

test("the worst harm of each film is that of its cell", () => {
  const { rows } = buildHazardTable(undefined, SHIPPED["one-rack"]);
  for (const { hazard, design, frames } of PANELS) {
    const cell = rows.find(({ topology }) => topology === design)!.cells.find((each) => each.hazard === hazard)!;
    const [worst] = frames.flatMap(({ harm }) => (harm === undefined ? [] : [withSeverity(harm)])).sort(worstFirst);
    expect(worst?.result, `${hazard} on ${design}`).toBe(cell.harm && cell.result);
  }
});

test.for([
  { hazard: "compaction", design: "shared-disk:careful", note: "leased" },
  { hazard: "manifest", design: "shared-disk:careful", note: "list-current" },
  { hazard: "crash", design: "shared-disk:careful", note: "promoted" },
  { hazard: "crash", design: "wal-stream:standby", note: "write-waits" },
  { hazard: "partition", design: "shared-disk:careful", note: "fenced" },
  { hazard: "partition", design: "shared-disk:careful", note: "read-fenced" },
  { hazard: "partition", design: "raft:read-index", note: "read-index" },
  { hazard: "crash", design: "raft:read-index", note: "caught-up" },
  { hazard: "crash", design: "sharded:read-index", note: "write-rerouted" },
] as const)("under $hazard, $design shows its remedy: $note", ({ hazard, design, note }) => {
  expect(FILMS.frames[hazard][design]!.map((frame) => frame.note)).toContain(note);
});

test.for([
  { hazard: "crash", design: "wal-stream:standby", step: 5, note: "no-primary" },
  { hazard: "crash", design: "wal-stream:async", step: 5, note: "write-rerouted" },
  { hazard: "disk-lost", design: "raft:local-reads", step: 6, note: "read-empty" },
  { hazard: "crash", design: "raft:local-reads", step: 6, note: "read-unchecked" },
  { hazard: "manifest", design: "wal-stream:async", step: 3, note: "write-arrived" },
] as const)("step $step of $hazard on $design says $note", ({ hazard, design, step, note }) => {
  expect(FILMS.frames[hazard][design]![step - 1]!.note).toBe(note);
});

test("a primary that rejoins has undone the write that its successor lacks", () => {
  const [disk] = FILMS.frames.crash["wal-stream:async"]!.at(-1)!.disks;
  expect(disk!.writes.map(({ state }) => state)).toEqual(["stored", "lost", "stored"]);
});

test("the arrows of a confirmed write end at a node that leads", () => {
  for (const { hazard, design, frames } of PANELS) {
    for (const [step, { cards, arrows }] of layOut(frames).entries()) {
      const { request } = frames[step]!;
      if (request?.kind !== "write" || request.outcome !== "ok") continue;
      const [x] = arrows.at(-1)!.route.at(-1)![3];
      const reached = cards.find((card) => card.kind === "node" && card.x < x && x < card.x + card.width);
      expect(reached?.look, `${hazard} on ${design}`).toBe("leads");
    }
  }
});

test("only a table in a manifest of the frame is called leased, and only a confirmed write lost", () => {
  for (const { nodes, disks, confirmed } of PANELS.flatMap(({ frames }) => frames)) {
    const listed = nodes.flatMap(({ list = [] }) => list.map(({ table }) => table));
    const leased = disks.flatMap(({ tables }) => tables).filter(({ state }) => state === "leased");
    expect(leased.filter(({ table }) => !listed.includes(table))).toEqual([]);
    const lost = disks.flatMap(({ writes }) => writes).filter(({ state }) => state === "lost");
    expect(lost.filter(({ value }) => value > confirmed)).toEqual([]);
  }
});

test("each step changes the drawing of every panel", () => {
  for (const { hazard, design, frames } of PANELS) {
    const drawings = layOut(frames).map((drawing) => JSON.stringify(drawing));
    const unchanged = [...drawings.keys()].filter((step) => drawings[step] === drawings[step - 1]);
    expect(unchanged, `${hazard} on ${design}`).toEqual([]);
  }
});

test("machines, disks and the files on them keep their places, within the panel", () => {
  for (const { hazard, design, frames } of PANELS) {
    const places = new Map<string, string>();
    for (const card of layOut(frames).flatMap(({ cards }) => cards)) {
      const files = card.kind === "disk" ? card.shapes.filter(({ id }) => id.startsWith("table")) : [];
      for (const { id, x, y, width, height } of [card, ...files]) {
        const [name, place] = [`${card.id} ${id}`, [x, y, width, height].join()];
        expect(place, `${name} under ${hazard} on ${design}`).toBe(places.get(name) ?? place);
        places.set(name, place);
      }
      expect([card.x + card.width <= PANEL.width, card.y + card.height <= PANEL.height]).toEqual([true, true]);
    }
  }
});

test.each(languages)("in %s, every drawing has words instead of ids and gaps", (language) => {
  const texts = PANELS.flatMap(({ frames }) => layOut(frames, language))
    .flatMap(({ cards }) => cards)
    .flatMap(({ shapes }) => shapes.flatMap(({ text }) => text ?? []));
  expect(texts.filter((text) => /film-|picture-|undefined|NaN|\{|= 0/.test(text))).toEqual([]);
});

test("the playground reads the address of every script on every recorded mode", () => {
  for (const [design, cast] of Object.entries(FILMS.casts)) {
    for (const hazard of HAZARDS) {
      const { session, invalid } = openAddress(hazard, design);
      const { nodes, shards, acts } = stageScript(hazard, design, cast).session;
      expect([invalid, session.nodes, session.shards, session.acts]).toEqual([undefined, nodes, shards, acts]);
    }
  }
  expect([scriptAddress("lag", "raft:lease"), scriptAddress("crash", "./mine.mjs")]).toEqual([undefined, undefined]);
});

test("every frame of a sharded cluster, and no other, has a second shard", () => {
  for (const { design, frames } of PANELS)
    expect(frames.map(({ otherShard }) => otherShard?.length)).toEqual(
      frames.map(() => (design.startsWith("sharded") ? 3 : undefined)),
    );
});

test.for(["sharded:as-written", "sharded:read-index"])(
  "on %s, another shard takes writes while all machines of the script's shard are down",
  { tags: ["slow"] },
  async (design) => {
    const cast = FILMS.casts[design]!;
    const { session, ends } = stageScript("crash", design, cast);
    const at = ends[1]!;
    const acts = [
      ...session.acts.filter((act) => act.at < at),
      { kind: "off", host: cast.primary, at },
      ..."abcdefghijklmnop".split("").map((key, place) => ({ kind: "write", key, at: at + place + 1 })),
    ];
    const { film } = await filmSession({ ...session, acts }, at + SECOND, new NodeDrain());
    const served = film.index.operations.filter(({ key, outcome }) => key !== "x" && outcome === "ok");
    expect(served.length).toBeGreaterThan(0);
  },
);

/** Compares a frame with the records up to its step's end, without the code that has made the frame. */
function expectAgreement(frame: Frame, records: readonly TraceRecord[]): void {
  const last = (host: string, ...kinds: string[]) =>
    records.findLast((record) => record.host === host && kinds.includes(record.data.kind));
  const asked = last(USER, "client-invoked")!;
  const ofUser = records.filter(({ host }) => host === USER).map(({ data }) => data);
  const answerTo = (process: unknown) =>
    ofUser.find((data) => data["process"] === process && ["client-answered", "client-refused"].includes(data.kind));
  const written = ofUser.filter(({ kind, op }) => kind === "client-invoked" && op === "write");
  const confirmed = written.findLast(({ process }) => answerTo(process)?.kind === "client-answered");
  expect(frame.confirmed).toBe(Number(confirmed?.["value"]));

  if (frame.request !== undefined) {
    const answer = answerTo(asked.data["process"]);
    const outcome = answer?.kind === "client-answered" ? "ok" : (answer?.["outcome"] ?? "waiting");
    const value = asked.data["op"] === "write" ? asked.data["value"] : answer?.["value"];
    expect(frame.request).toMatchObject({ kind: asked.data["op"], outcome });
    expect(frame.request.value?.toString()).toBe(value ?? undefined);
    if (outcome === "ok") expect(frame.request.node).toBe(answer?.["node"]);
    const node = frame.nodes.find(({ host }) => host === frame.request?.node);
    if (outcome === "ok" && frame.request.kind === "read") expect(node?.value).toBe(frame.request.value);
  }
  const isAffected = (host: string, ...faults: string[]): boolean => {
    const own = records.filter((record) => record.host === host && faults.includes(String(record.data["fault"])));
    return own.at(-1)?.data.kind === "fault-began";
  };
  for (const { host, state } of frame.nodes) {
    expect([host, state === "off", state === "paused"]).toEqual([
      host,
      isAffected(host, "power-loss", "wipe"),
      isAffected(host, "suspend"),
    ]);
  }
  for (const { host, isDestroyed, tables } of frame.disks) {
    expect(isDestroyed).toBe(isAffected(host, "wipe"));
    for (const { table, state } of tables) {
      const ofFile = records.filter(
        (record) => record.host === host && String(record.data["path"]).endsWith(`0${table}.sst`),
      );
      expect(ofFile.map(({ data }) => data.kind)).toContain("file-created");
      expect([table, state === "deleted"]).toEqual([table, ofFile.some(({ data }) => data.kind === "file-unlinked")]);
    }
  }
}

test.for(PANELS)(
  "the frames of $hazard on $design agree with the trace of the playground's run",
  { tags: ["slow"] },
  async ({ hazard, design, frames }) => {
    const { ends } = stageScript(hazard, design, FILMS.casts[design]!);
    const { film, momentAt } = await filmSession(openAddress(hazard, design).session, ends.at(-1)!, new NodeDrain());
    expect(frames).toHaveLength(ends.length);
    for (const [step, frame] of frames.entries())
      expectAgreement(frame, film.index.run.records.slice(0, Math.floor(momentAt(ends[step]!)) + 1));
  },
);
