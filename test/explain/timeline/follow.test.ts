// @module-tag slow
import { beforeAll, describe, expect, test } from "vitest";
import { Film } from "../../../explain/picture/film.ts";
import type { Recording } from "../../../explain/recording/run-outcome.ts";
import { RunSequence } from "../../../explain/timeline/run-sequence.ts";
import { findStateChanges } from "../../../explain/timeline/state-changes.ts";
import { formatMoment } from "../../../messages/format.ts";
import { say } from "../../../messages/render.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { pattern, saying } from "../../support/saying.ts";
import { sentencesOf } from "./scripted-run.ts";
import { findUntruths, recordCell } from "./true-sequence.ts";

const inOrder = (steps: readonly RegExp[]): RegExp => new RegExp(steps.map(({ source }) => source).join("[^]*"));

describe("in the run of a lost write", () => {
  let recording: Recording;
  let run: RunSequence;
  const follow = (query?: string) => run.select({ level: "related", follow: query });
  beforeAll(async () => {
    recording = await recordCell("D4");
    run = new RunSequence(recording);
  });

  test("a screenful of rows leads from the request over the log to the failing read", () => {
    const sentences = sentencesOf(run, { level: "related" });
    expect(sentences.length).toBeLessThanOrEqual(35);
    const written = { key: "x", value: "1" };
    const steps = [
      saying("row-client-invoked-write", { rowHost: "row-host", host: "Alice", ...written }),
      saying("row-write-logged", written),
      saying("row-client-answered-write", { rowHost: "row-host", host: "Alice" }),
      saying("row-host-restarted"),
      saying("row-client-answered-read", { key: "x" }),
    ];
    expect(sentences.join("\n")).toMatch(inOrder(steps));
    expect(follow().rows.at(-1)).toMatchObject({ tone: "harm" });
  });

  test.each([
    ["x=1", "write", "x = 1"],
    ["write x = 1", "write", "x = 1"],
    ["x", "key", "x"],
    ["key:x", "key", "x"],
    ["alice", "node", "Alice"],
    ["node:primary", "node", "primary"],
    ["file 6.sst", "file", "6.sst"],
    ["message:promote", "message", "promote"],
    ["Alice x s:ok", "search", "Alice x s:ok"],
  ])("'%s' follows a %s", (query, kind, name) => {
    const sequence = follow(query);
    expect(sequence.followed).toMatchObject({ kind, name });
    expect(sequence.rows).toContainEqual(expect.objectContaining({ tone: "followed" }));
    expect(follow(sequence.followed.query).rows).toEqual(sequence.rows);
    expect(findUntruths(recording, sequence)).toEqual([]);
  });

  test("everything that a row offers can be followed", () => {
    const offers = follow().rows.flatMap((row) => (row.kind === "gap" ? [] : run.followablesOf(row.record)));
    expect(new Set(offers.map(({ kind }) => kind))).toEqual(new Set(["write", "key", "file", "message", "node"]));
    for (const query of new Set(offers.map((offer) => offer.query)))
      expect(follow(query).matches, query).toBeGreaterThan(0);
  });

  test.for(["en", "zh-CN"] as const)("a search finds each text that a row shows in %s", (language) => {
    const records = follow().rows.flatMap((row) => (row.kind === "gap" ? [] : row.record));
    for (const record of records) {
      const { sentence, notes, reference, content } = run.describe(record, language);
      for (const text of [sentence, ...notes, reference, content].filter(Boolean))
        expect(follow(text).rows, text).toContainEqual(expect.objectContaining({ record }));
      for (const text of [sentence, ...notes]) expect(follow(text).matches, text).toBeGreaterThan(0);
    }
  });

  test.for(["en", "zh-CN"] as const)("a search in %s finds where a node's state begins to have words", (language) => {
    const film = new Film(recording);
    const isUnsynced = ({ index, host }: TraceRecord): boolean =>
      film
        .at(index)
        .nodes.some((node) => node.host === host && node.stores[0]?.log?.some(({ state }) => state === "unsynced"));
    const { rows } = follow(say(language, "picture-cell-unsynced"));
    const first = recording.records.find(isUnsynced)?.index;
    expect(rows).toContainEqual(expect.objectContaining({ record: first, tone: "followed" }));
    const changes = findStateChanges(recording);
    const found = recording.records.filter(({ index }) =>
      changes.get(index)?.some(({ id }) => id === "picture-cell-unsynced"),
    );
    expect(found.filter((record) => !isUnsynced(record))).toEqual([]);
  });

  test("a search finds a row by its number and by its time", () => {
    const { index, time } = recording.records[100] as TraceRecord;
    for (const text of [`#${index}`, formatMoment(time), formatMoment(time).replace(" ms", "")])
      expect(follow(text).rows, text).toContainEqual(expect.objectContaining({ record: index }));
  });

  test("a gap opens to all its events", () => {
    const gap = follow().rows.find((row) => row.kind === "gap");
    const { rows } = run.select({ level: "related", opened: [gap] });
    const inside = rows.filter((row) => row.kind === "event" && row.record >= gap.first && row.record <= gap.last);
    expect(inside).toHaveLength(gap.last - gap.first + 1);
  });

  test("without the story, the samples give copies only where the story's own record has them", () => {
    const options = { level: "all", follow: follow().followed.query } as const;
    const copiesIn = (each: RunSequence) => each.select(options).bars.filter(({ kind }) => kind === "copy");
    const told = copiesIn(run);
    const sampled = copiesIn(new RunSequence({ ...recording, story: undefined }));
    expect(sampled).not.toEqual([]);
    for (const { host, start, end } of sampled) {
      expect(told.some((bar) => bar.host === host && bar.start <= start && end <= bar.end)).toBe(true);
    }
  });
});

test("a vanished table is followed from its creation to the read that needed it", async () => {
  const run = new RunSequence(await recordCell("A2"));
  const sentences = sentencesOf(run, { level: "related" });
  expect(sentences.length).toBeLessThanOrEqual(35);
  const steps = [
    pattern`disk ${saying("event-file-created", { path: /(\d+\.sst)/ })}`,
    /GETATTR MANIFEST/,
    pattern`disk ${saying("event-file-unlinked", { path: pattern`\1` })}`,
    saying("event-get-failed", { file: pattern`\1` }),
  ];
  expect(sentences.join("\n")).toMatch(inOrder(steps));
  const { arrows, bars } = run.select({ level: "related" });
  expect(arrows.some(({ from, start, end }) => from === "disk" && end > start + 1)).toBe(true);
  expect(bars).toContainEqual(
    expect.objectContaining({ kind: "file", host: "disk", last: expect.any(Number) as unknown }),
  );
});
