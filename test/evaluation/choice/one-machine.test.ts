import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { looserNeeds, untestedRemedies } from "../../../evaluation/choice/remedies.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { seriesOf } from "../../../evaluation/wanted-runs.ts";
import { SECOND } from "../../../host/time.ts";
import { topologies } from "../../../topologies/families.ts";

const ALONE = SHIPPED["one-machine"];

test("a file with one machine describes the standard system, and a single copy needs a single machine", () => {
  expect(readSystem({ machines: { count: 1 } })).toMatchObject({ system: ALONE.system, mistakes: [] });
  expect(readSystem({ machines: { copies: 1 } }).mistakes.map(({ id }) => id)).toEqual(["system-file-one-copy"]);
});

test("only the designs with one node are measured on one machine", () => {
  const measurable = MAIN_DESIGNS.filter((topology) => seriesOf(topology, ALONE.system).length > 0);
  expect(measurable.map(({ id }) => id)).toEqual(["single", "object-store:backup"]);
});

test("a mode that refuses a single copy has no figure on one machine, and asking for it is no error", () => {
  const modes = [...topologies.values()].filter((mode) => figureOf("minutes-a-year", mode, ALONE) !== undefined);
  expect(modes.map(({ id }) => id).sort()).toEqual(["object-store:backup", "single"]);
});

test("one machine gets a backup if the needs allow it, and otherwise the advice to use three", () => {
  const { system } = readSystem({
    machines: { count: 1 },
    needs: { lost: "1min", writesBackWithin: "8h", minutesAYear: 1_000 },
  });
  const loose = chooseDesign(MAIN_DESIGNS, { ...ALONE, system });
  expect(loose.fitting.map(({ topology }) => topology.id)).toEqual(["object-store:backup"]);
  expect([loose.tooLarge.length, loose.unmeasured]).toEqual([MAIN_DESIGNS.length - 2, []]);
  expect(untestedRemedies(chooseDesign(MAIN_DESIGNS, ALONE))).toMatchObject([
    { design: { id: "raft:read-index" }, changes: [{ value: 3 }, { value: 3 }, { value: 3 }] },
  ]);
});

test("the looser needs for one machine allow the loss that a backup promises", () => {
  const [remedy] = looserNeeds(chooseDesign(MAIN_DESIGNS, ALONE), ALONE);
  expect(remedy?.design.id).toBe("object-store:backup");
  expect(remedy?.changes[0]).toMatchObject({ field: { path: "needs.lostTime" }, value: 3 * SECOND });
});
