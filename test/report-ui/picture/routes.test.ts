import { range } from "d3";
import { expect, test } from "vitest";
import { Film } from "../../../explain/picture/film.ts";
import { pointOn, readingRouteOf, routeOf } from "../../../report-ui/picture/routes.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { recorded } from "../../explain/support/recorded.ts";

const SIZES = [360, 620, 900, 1400].flatMap((width) => [420, Infinity].map((height) => ({ width, height })));

test("no line passes behind a machine that it does not touch, in any layout", { tags: ["slow"] }, async () => {
  const film = new Film(await recorded("failover", "shared-disk:careful", 1));
  const real = film.at(film.beats.at(-1)!);
  const crossed = new Set();
  let checked = 0;
  for (const count of [1, 2, 3, 4, 5, 7, 9]) {
    const nodes = range(count).map((at) => ({ ...real.nodes[0]!, host: `node-${at}` }));
    const clients = range(1 + (count % 4)).map((at) => ({ ...real.clients[0]!, host: `client-${at}` }));
    const drawing = { scene: { ...real, nodes, clients }, keys: [], words: new Words("en"), shows: () => true };
    for (const size of SIZES) {
      const stage = stageOf(drawing, size, undefined);
      for (const from of stage.cards.filter(({ kind }) => kind === "node")) {
        for (const to of stage.cards.filter((card) => card !== from)) {
          const files = to.kind === "disk" ? [to.x + 10, to.x + to.width - 60] : [];
          const reads = files.map((x) => readingRouteOf(from, to, { x, y: to.y + 40, width: 50, height: 20 }, stage));
          for (const route of [routeOf(from, to, stage), ...reads]) {
            checked++;
            for (const [x, y] of range(0, 1, 0.005).map((share) => pointOn(route, share))) {
              const card = stage.cards.find(
                (box) => x > box.x && x < box.x + box.width && y > box.y && y < box.y + box.height,
              );
              if (card !== undefined && card !== from && card !== to)
                crossed.add(`${count} nodes in ${size.width}: ${from.id} to ${to.id} behind ${card.id}`);
            }
          }
        }
      }
    }
  }
  expect(checked).toBeGreaterThan(1000);
  expect([...crossed]).toEqual([]);
});
