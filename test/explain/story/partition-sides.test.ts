import { expect, test } from "vitest";
import { findSides } from "../../../explain/story/reruns/needed-faults.ts";

const machines = { nodes: ["n0", "n1", "n2", "n3", "n4"], disks: [], clients: ["alice"] };

const sidesOf = (shape: string, host: string) =>
  findSides(machines, { planned: { fault: { kind: "partition", shape } }, injection: { hosts: [host] } });

test("a partition into halves has its subject in the minority", () => {
  expect(sidesOf("halves", "n4")).toEqual({ side: ["n4", "n0"], otherSide: ["n1", "n2", "n3"] });
});

test("the machine that bridges a partition is on neither side", () => {
  expect(sidesOf("bridge", "n2")).toEqual({ side: ["n0", "n1"], otherSide: ["n3", "n4"] });
});

test("a ring has no two sides", () => {
  expect(sidesOf("ring", "n0")).toBeUndefined();
});
