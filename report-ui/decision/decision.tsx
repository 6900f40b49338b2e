import { useMemo } from "preact/hooks";
import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import { KnownFigures } from "../../evaluation/choice/known-figures.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import type { System } from "../../evaluation/system.ts";
import { caveatsOf, factsOf, recommendationText } from "../../report/choice/reason.ts";
import type { Hunt } from "../../report/comparison/hunts.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { systemText } from "../../report/designs/notes.ts";
import { usePage } from "../shell/page.ts";
import { Candidates } from "./candidates.tsx";
import { BrokenLink } from "./hunt-results.tsx";
import { NeedsForm } from "./needs-form.tsx";
import { currentSettings, withNeeds, type Systems } from "./question.ts";
import "./decision.css";

/** Answers which design to choose for the reader's needs, like `faultline compare --system`. */
export function Decision({
  systems,
  measured,
  hunts,
}: {
  readonly systems: Systems;
  /** Those of the chosen system. */
  readonly measured: Measurements;
  readonly hunts: ReadonlyMap<string, Hunt>;
}) {
  const page = usePage();
  const known = useMemo(() => new KnownFigures(), [measured]);
  const measurements = { ...measured, system: withNeeds(measured.system, currentSettings(page.settings)) };
  const choice = chooseDesign(MAIN_DESIGNS, measurements, { known });
  return (
    <section class="decision">
      <div class="decision-top">
        <Answer choice={choice} system={measurements.system} hunts={hunts} />
        <NeedsForm systems={systems} system={measured.system} />
      </div>
      <Candidates choice={choice} measurements={measurements} hunts={hunts} />
    </section>
  );
}

function Answer({
  choice,
  system,
  hunts,
}: {
  readonly choice: Choice;
  readonly system: System;
  readonly hunts: ReadonlyMap<string, Hunt>;
}) {
  const page = usePage();
  const language = page.language.value;
  const [chosen] = choice.fitting;
  const headline = recommendationText(choice, language);
  const design = chosen?.topology.id ?? "";
  const hunt = hunts.get(design);
  const seeds = Math.min(...[...choice.fitting, ...choice.others].map(({ cost }) => cost.seeds.length));
  const caveats = [
    ...(seeds < MIN_SEEDS ? [page.say("choice-sure-few", { seeds })] : []),
    ...caveatsOf(choice, system.machines.zones, language),
  ];
  return (
    <div class="decision-answer" aria-live="polite">
      <h1>{choice.unmeasured.length === 0 ? headline : page.say("choice-so-far", { headline })}</h1>
      {hunt?.broken !== undefined && (
        <p class="decision-warning">
          <b>{page.say("decide-warning", { design })}</b> <BrokenLink broken={hunt.broken} />
        </p>
      )}
      <p class="decision-system">{systemText(system, language)}</p>
      {chosen !== undefined && (
        <ul class="decision-facts">
          {factsOf(chosen, language).map((fact) => (
            <li key={fact}>{fact}</li>
          ))}
        </ul>
      )}
      <ul class="decision-notes">
        {hunt?.held === true && (
          <li>
            {page.say("decide-kept", { runs: hunt.runs, kinds: hunt.kinds, share: zeroFailureUpperBound(hunt.runs) })}
          </li>
        )}
        {caveats.map((caveat) => (
          <li key={caveat}>{caveat}</li>
        ))}
      </ul>
    </div>
  );
}
