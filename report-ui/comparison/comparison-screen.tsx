import { useEffect, useMemo, useState } from "preact/hooks";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { KnownFigures } from "../../evaluation/choice/known-figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { huntsOf } from "../../report/comparison/hunts.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { Candidates } from "../decision/candidates.tsx";
import { Decision } from "../decision/decision.tsx";
import { chosenSystem, currentSettings, systemsOf, withNeeds } from "../decision/question.ts";
import { usePage } from "../shell/page.ts";
import { FigureTables } from "./figure-tables.tsx";
import "./comparison.css";

/** Answers which design to choose. Every figure comes from `evaluation/`; a report's runs add verdicts and seeds. */
export function ComparisonScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const systems = useMemo(() => systemsOf(report ?? {}), [report]);
  const hunts = useMemo(() => huntsOf(report ?? { entries: [] }), [report]);
  const system = chosenSystem(systems, page.settings);
  const measured = systems.all.get(system) as Measurements;
  const known = useMemo(() => new KnownFigures(), [measured]);
  // The intervals of all figures take longer than the whole first screen, so the tables follow once that is visible.
  const [hasTables, setHasTables] = useState("figure" in page.settings);
  useEffect(() => setHasTables(true), []);
  const measurements = { ...measured, system: withNeeds(measured.system, currentSettings(page.settings)) };
  const choice = chooseDesign(MAIN_DESIGNS, measurements, { known });
  return (
    <article class="comparison">
      <Decision systems={systems} measured={measured} choice={choice} hunts={hunts} />
      {hasTables && <FigureTables system={system} measurements={measured} />}
      {hasTables && <Candidates choice={choice} measurements={measurements} hunts={hunts} />}
    </article>
  );
}
