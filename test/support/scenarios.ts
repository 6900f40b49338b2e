import { scenarios } from "../../scenarios/catalogue.ts";
import { CHECKLIST_KINDS } from "../../scenarios/checklist/checklist.ts";

/** The scenarios of the catalogue that have plans before a real server was profiled. */
export const drawnWithoutProfile = [...scenarios.values()].filter(
  ({ name }) => !CHECKLIST_KINDS.some((kind) => kind === name),
);
