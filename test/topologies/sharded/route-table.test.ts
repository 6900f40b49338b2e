import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FIRST_TOKEN, type Route, RouteTable } from "../../../topologies/sharded/route-table.ts";

const LETTERS = ["a", "b", "c", "d", "e", "f", "g", "h"];

function route(from: string, to: string | undefined, epoch: number, group: number): Route {
  return { from, to, epoch, group };
}

/** A table as text: each route's first token, group and epoch. */
function textOf({ routes }: RouteTable): string {
  return routes.map(({ from, group, epoch }) => `${from}:${group}@${epoch}`).join(" ");
}

const routes = fc
  .record({ bounds: fc.subarray(LETTERS, { minLength: 1, maxLength: 2 }), epoch: fc.nat(6), group: fc.nat(4) })
  .map(({ bounds: [from = "", to], epoch, group }) => route(from, to, epoch, group));

describe("a table of routes", () => {
  test("takes over newer routes, cuts older ones that overlap them, and ignores older ones", () => {
    const table = new RouteTable([route("", "d", 1, 1), route("d", undefined, 3, 2)]);
    expect(textOf(table.joined([route("b", "f", 2, 9)]))).toBe(":1@1 b:9@2 d:2@3");
    expect(textOf(table.joined([route("b", "c", 2, 9)]))).toBe(":1@1 b:9@2 c:1@1 d:2@3");
    expect(textOf(table.joined([route("", undefined, 4, 9)]))).toBe(":9@4");
    expect(table.joined([route("e", "f", 3, 9)])).toBe(table);
  });

  test("covers every token once with the newest known route, in whatever order routes arrive", () => {
    fc.assert(
      fc.property(fc.array(routes, { maxLength: 8 }), (outcome) => {
        const table = new RouteTable([route(FIRST_TOKEN, undefined, 0, 0)]).joined(outcome);
        expect(table.routes[0]?.from).toBe(FIRST_TOKEN);
        table.routes.forEach(({ to }, index) => expect(to).toBe(table.routes[index + 1]?.from));
        for (const token of ["", ...LETTERS, "z"]) {
          const over = outcome.filter(({ from, to }) => from <= token && (to === undefined || token < to));
          expect(table.at(token).epoch).toBe(Math.max(0, ...over.map(({ epoch }) => epoch)));
        }
      }),
      { seed: 1 },
    );
  });
});
