import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Shape } from "../../../report-ui/picture/shapes.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { planOfSession } from "../../../report-ui/playground/session-plan.ts";
import type { Act } from "../../../report-ui/playground/session.ts";
import { Film } from "../../../explain/picture/film.ts";
import type { Scene } from "../../../explain/picture/scene.ts";
import { watch } from "./true-state.ts";

async function scenesOf(acts: readonly Act[], seed = 1): Promise<Scene[]> {
  const until = (acts.at(-1)?.at ?? 0) + SECOND;
  const { run } = await watch({ ...planOfSession({ design: "single", nodes: 2, acts, until }), seed }, until);
  const film = new Film(run);
  return film.beats.map((moment) => film.at(moment));
}

function shapesOf(scene: Scene, language: "en" | "zh-CN" = "en"): Shape[] {
  const drawing = { scene, keys: [], words: new Words(language), shows: () => true };
  return stageOf(drawing, { width: 660, height: Infinity }, scene.nodes[0]?.host).cards.flatMap(({ shapes }) => shapes);
}

const WRITES = Array.from("abcdefghabcdefghabcd").map((key, place): Act => ({
  kind: "write",
  key,
  at: (place + 1) * 50 * MILLISECOND,
}));

test(
  "no key vanishes in a flush or a merge, and the MANIFEST names the tables in use",
  { tags: ["slow"] },
  async () => {
    const scenes = await scenesOf(WRITES);
    const seen = new Set<string>();
    for (const scene of scenes) {
      const shapes = shapesOf(scene);
      const texts = shapes.flatMap(({ text = "", lines = [] }) => [text, ...lines.map((line) => line.text)]);
      const keys = texts.flatMap((text) => /^(\w) = /.exec(text)?.[1] ?? []);
      expect([...seen].filter((key) => !keys.includes(key))).toEqual([]);
      for (const key of keys) seen.add(key);
      const tablesIn = (pattern: RegExp): unknown[] =>
        shapes.flatMap(({ id, look }) => pattern.exec(`${id} ${look}`)?.[1] ?? []).sort();
      expect(tablesIn(/^manifest (\d+)/)).toEqual(tablesIn(/^table (\d+) .*(live|merging)/));
    }
    const tables = scenes.at(-1)?.nodes[0]?.stores[0]?.tables ?? [];
    expect(Math.max(...tables.map(({ level, keyCount = 0 }) => (level > 0 ? keyCount : 0)))).toBeGreaterThan(3);
  },
);

test("a write that a power loss takes is in the page cache only until the restart", async () => {
  const [at, host] = [50 * MILLISECOND, "primary"];
  const write: Act = { kind: "write", key: "x", at };
  const isIn =
    (state: string) =>
    ({ nodes }: Scene): boolean =>
      nodes[0]?.stores[0]?.log?.[0]?.state === state;
  // A power loss may also spare what was not synced.
  let scenes: Scene[] = [];
  for (let seed = 1; seed < 20 && !scenes.some(isIn("lost")); seed++) {
    const faultFree = await scenesOf([write], seed);
    const invoked =
      faultFree.find(({ clients }) => clients.some(({ operation }) => operation !== undefined))?.time ?? 0;
    const off: Act = { kind: "off", host, at: at + (faultFree.find(isIn("unsynced"))?.time ?? 0) - invoked + 10_000 };
    scenes = await scenesOf(
      [write, off, { kind: "on", host, at: SECOND }, { kind: "read", key: "x", at: 2 * SECOND }],
      seed,
    );
  }
  const rowOfEntry = (scene: Scene | undefined): string | undefined => {
    const shapes = shapesOf(scene as Scene);
    const entry = shapes.find(({ id, look }) => id === "entry 1" && look.includes("lost"));
    return shapes.find(({ look, y }) => look === "" && y === entry?.y)?.id;
  };
  expect(rowOfEntry(scenes.find(({ nodes }) => nodes[0]?.power === "off"))).toBe("page-cache");
  expect(rowOfEntry(scenes.at(-1))).toBe("gone");
});

test("a Chinese picture names requests and their failures in Chinese", async () => {
  const scenes = await scenesOf([
    { kind: "write", key: "x", at: MILLISECOND },
    { kind: "off", host: "primary", at: SECOND },
    { kind: "read", key: "x", at: 2 * SECOND },
    { kind: "repair", at: 5 * SECOND },
  ]);
  const texts = scenes.flatMap((scene) =>
    shapesOf(scene, "zh-CN").flatMap(({ id, text }) => (id === "operation" ? text : [])),
  );
  expect(texts).toEqual(expect.arrayContaining(["写 x = 1 ✔", expect.stringMatching(/^读 x . 无法连接$/)]));
});
