import type { Choice } from "../../evaluation/choice/choose.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { headlineOf, verdictsOf } from "../../report/choice/verdicts.ts";
import type { Hunt } from "../../report/comparison/hunts.ts";
import { usePage } from "../shell/page.ts";
import { DesignCard } from "./design-card.tsx";
import { BrokenLink } from "./hunt-results.tsx";
import { NeedsForm } from "./needs-form.tsx";
import type { Systems } from "./question.ts";
import "./decision.css";

/** Answers which design to choose for the reader's needs, like `faultline compare --system`. */
export function Decision({
  systems,
  measured,
  choice,
  hunts,
}: {
  readonly systems: Systems;
  /** Those of the chosen system, with its own needs. */
  readonly measured: Measurements;
  readonly choice: Choice;
  readonly hunts: ReadonlyMap<string, Hunt>;
}) {
  const page = usePage();
  const language = page.language.value;
  const design = choice.fitting[0]?.topology.id;
  const headline = headlineOf(choice, language);
  const broken = hunts.get(design ?? "")?.broken;
  return (
    <section class="decision">
      <div class="decision-answer" aria-live="polite">
        <h1>{choice.unmeasured.length === 0 ? headline : page.say("headline-so-far", { headline })}</h1>
        {design === undefined && <p class="faint">{page.say("decide-relax")}</p>}
        {design !== undefined && broken !== undefined && (
          <p class="decision-warning">
            <b>{page.say("decide-warning", { design })}</b> <BrokenLink broken={broken} />
          </p>
        )}
      </div>
      <NeedsForm systems={systems} system={measured.system} />
      <ul class="design-cards">
        {verdictsOf(choice, language).map((verdict) => (
          <DesignCard key={verdict.family} verdict={verdict} measured={measured} />
        ))}
      </ul>
    </section>
  );
}
