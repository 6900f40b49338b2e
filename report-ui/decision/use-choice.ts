import { useMemo } from "preact/hooks";
import { KnownFigures } from "../../evaluation/choice/known-figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { designsToChooseFrom, ownDesignsIn, type OwnDesign } from "../../report/choice/own-designs.ts";
import { conditionalPicks, type ConditionalPick } from "../../report/choice/picks.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { usePage } from "../shell/page.ts";
import { chooseForForm } from "./choose-for-form.ts";
import { chosenSystem, currentSettings, systemsOf, withNeeds } from "./question.ts";

/**
 * Chooses a design for the settings in the URL. `measured` has the system's default needs, and `asked` has the user's
 * needs and load.
 */
export function useChoice(report: SuiteReport | undefined) {
  const { settings } = usePage();
  const systems = useMemo(() => systemsOf(report ?? {}), [report]);
  const system = chosenSystem(systems, settings);
  const measured = systems.all.get(system) as Measurements;
  const { load } = withNeeds(measured.system, currentSettings(settings));
  const known = useMemo(() => new KnownFigures(), [measured, load.rate, load.reads, load.keys]);
  const own = useMemo(() => ownDesignsIn(report, measured), [report, measured]);
  return { systems, system, measured, known, own, ...chooseForForm(measured, settings, own, known) };
}

export function usePicks(measured: Measurements, own: readonly OwnDesign[]): ConditionalPick[] {
  return useMemo(() => conditionalPicks(measured, designsToChooseFrom(own)), [measured, own]);
}
