import { describe, expect, test } from "vitest";
import type { Box } from "../../../report-ui/picture/shapes.ts";
import { stageOf, type Stage } from "../../../report-ui/picture/stage.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { Film } from "../../../explain/picture/film.ts";
import type { Scene } from "../../../explain/picture/scene.ts";
import { recorded } from "../../explain/support/recorded.ts";

const words = new Words("en");

function staged(scene: Scene, width: number, zoom?: string): Stage {
  return stageOf({ scene, keys: ["k01"], words, shows: () => true }, { width, height: 420 }, zoom);
}

function overlap(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}

describe.each(["wal-stream:async", "shared-disk:careful", "sharded:read-index"])("the picture of %s", (topology) => {
  test(
    "keeps machines apart and their content inside them, on a phone and on a wide screen",
    { tags: ["slow"] },
    async () => {
      const film = new Film(await recorded("failover", topology, 1), { keys: ["k01"] });
      for (const moment of film.beats.filter((_, beat) => beat % 97 === 0)) {
        const scene = film.at(moment);
        for (const { cards } of [staged(scene, 360), staged(scene, 900), staged(scene, 360, film.nodes[0])]) {
          expect(cards.filter((card) => cards.some((other) => other !== card && overlap(card, other)))).toEqual([]);
          expect(
            cards.flatMap(({ shapes, width }) => shapes.filter((shape) => shape.x + shape.width > width + 0.01)),
          ).toEqual([]);
        }
      }
    },
  );
});

test(
  "a design that does not use the engine shows its roles and fields, also to a screen reader",
  { tags: ["slow"] },
  async () => {
    const run = await recorded("failover", "wal-stream:async", 1);
    const scene = new Film({ ...run, stateSamples: { ...run.stateSamples, stores: [] } }).at(run.records.length - 1);
    const texts = staged(scene, 900)
      .cards.find(({ id }) => id === "node-1")
      ?.shapes.map(({ text }) => text);
    expect(texts).toEqual(expect.arrayContaining(["node-1", "primary", "epoch"]));
    expect(words.scene(scene)).toContainEqual(expect.stringMatching(/^node-1: primary; .*epoch = 1/));
  },
);

test(
  "five nodes fit below the controls of a laptop's screen, and grow on a large one",
  { tags: ["slow"] },
  async () => {
    const film = new Film(await recorded("failover", "wal-stream:async", 1));
    const drawing = { scene: film.at(film.beats.at(-1) ?? 0), keys: [], words, shows: () => true };
    const scaleAt = (width: number): number => width / stageOf(drawing, { width, height: Infinity }, undefined).width;
    expect(film.nodes).toHaveLength(5);
    expect(stageOf(drawing, { width: 830, height: Infinity }, undefined).height).toBeLessThan(530);
    expect(scaleAt(830)).toBe(1);
    expect(scaleAt(1_300)).toBeGreaterThan(1.3);
  },
);
