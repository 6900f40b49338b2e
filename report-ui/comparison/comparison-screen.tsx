import { useMemo } from "preact/hooks";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { huntsOf } from "../../report/comparison/hunts.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { Decision } from "../decision/decision.tsx";
import { BrokenModes } from "../decision/hunt-results.tsx";
import { chosenSystem, systemsOf } from "../decision/question.ts";
import { usePage } from "../shell/page.ts";
import { FigureTables } from "./figure-tables.tsx";
import "./comparison.css";

/** Answers which design to choose. Every figure comes from `evaluation/`; the report's runs add verdicts and seeds. */
export function ComparisonScreen({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const systems = useMemo(() => systemsOf(report), [report]);
  const hunts = useMemo(() => huntsOf(report), [report]);
  const measured = systems.all.get(chosenSystem(systems, page.settings)) as Measurements;
  return (
    <article class="comparison">
      <Decision systems={systems} measured={measured} hunts={hunts} />
      <BrokenModes hunts={hunts} />
      <FigureTables measurements={measured} />
    </article>
  );
}
