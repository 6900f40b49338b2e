import type { Suite } from "../../runs/suite.ts";
import { modeOf } from "../../topologies/definition/family.ts";
import { careful } from "./careful-suite.ts";
import { SWEEP } from "../procedures/sweep.ts";

export const CAREFUL_MODES: readonly string[] = [
  ...new Set(careful.entries.flatMap(({ topologies = [] }) => topologies.map(modeOf))),
];

export const sweepSuite: Suite = {
  name: SWEEP,
  summary: "for any design: holds each kind of message during each action of an operator",
  entries: [],
  sweep: { topologies: CAREFUL_MODES },
  cases: [],
};
