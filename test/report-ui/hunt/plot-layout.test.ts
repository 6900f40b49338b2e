import { expect, test } from "vitest";
import type { StoryStep } from "../../../explain/story/story.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { layOutPlot, PIN_RADIUS } from "../../../report-ui/hunt/plot-layout.ts";
import type { RunOverview } from "../../../report/hunt/shown-run.ts";

const overview: RunOverview = {
  machines: { nodes: ["n0"], disks: [], clients: ["writer"] },
  operations: [
    { name: "write", from: SECOND - MILLISECOND, to: SECOND, outcome: "ok" },
    { name: "read", from: 0, to: 0, outcome: "fail" },
  ],
  faults: [{ name: "power-loss", from: SECOND, to: 60 * SECOND }],
  log: [],
  omittedLines: 0,
};

function stepOn(host: string): StoryStep {
  return { record: 0, time: SECOND, hosts: [host], message: { id: "", params: {} }, wrong: false };
}

test("a client's step points to its operation, but a fault at the same moment does not", () => {
  const { pins, dots } = layOutPlot(overview, [stepOn("writer"), stepOn("n0")], 800);
  expect(pins.map(({ dot }) => dot?.y)).toEqual([dots[0].y, undefined]);
});

test("on a phone, fifteen steps at one moment neither cover each other nor leave the plot", () => {
  const places = layOutPlot(
    overview,
    Array.from({ length: 15 }, () => stepOn("n0")),
    340,
  ).pins.map(({ labelX }) => labelX);
  for (const [at, x] of [...places, 340 + PIN_RADIUS].entries())
    expect(x - (places[at - 1] ?? -PIN_RADIUS)).toBeGreaterThanOrEqual(2 * PIN_RADIUS);
});

test("an operation without latency, and a fault that outlasts all operations, stay inside the plot", () => {
  const { dots, lanes, bottom, right } = layOutPlot(overview, [], 800);
  expect([dots[1].y, lanes[0].spans[0].right]).toEqual([bottom, right]);
});

test("the plot ends soon after the story, and counts the operations that it leaves out", () => {
  const { dots, laterOperations } = layOutPlot(overview, [{ ...stepOn("n0"), time: 10 * MILLISECOND }], 800);
  expect([dots.length, laterOperations]).toEqual([1, 1]);
});
