import { useMemo } from "preact/hooks";
import type { Choice } from "../../evaluation/choice/choose.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { becauseText, caveatsOf } from "../../report/choice/reason.ts";
import { headlineOf, verdictsOf } from "../../report/choice/verdicts.ts";
import type { Hunt } from "../../report/comparison/hunts.ts";
import { CHARTED, chartsOf } from "../../report/designs/charts.ts";
import { designRows, rowsFor } from "../../report/designs/design-rows.ts";
import { familyOf } from "../../report/designs/family.ts";
import type { Language } from "../../report/messages/render.ts";
import { usePage } from "../shell/page.ts";
import { BarChart } from "./bar-chart.tsx";
import { DesignCard } from "./design-card.tsx";
import { BrokenLink } from "./hunt-results.tsx";
import { NeedsForm } from "./needs-form.tsx";
import type { Systems } from "./question.ts";
import "./decision.css";

/** The first screen. It answers which design to choose for the reader's needs, like `faultline compare --system`. */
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
  const rows = useMemo(() => designRows(measured, CHARTED), [measured]);
  const verdicts = verdictsOf(choice, language);
  // The modes of Raft differ only in their reads, so the charts have room for just the one on its card.
  const raft = verdicts.find(({ family }) => family === "raft")?.best?.topology.id ?? "raft:read-index";
  const charted = MAIN_DESIGNS.map(({ id }) => id).filter((id) => familyOf(id) !== "raft" || id === raft);
  return (
    <section class="decision">
      <p class="decision-tested">{page.say("decide-tested")}</p>
      <Answer choice={choice} measured={measured} hunts={hunts} />
      <NeedsForm systems={systems} system={measured.system} />
      <ul class="design-cards">
        {verdicts.map((verdict) => (
          <DesignCard key={verdict.family} verdict={verdict} measured={measured} />
        ))}
      </ul>
      <ul class="bar-charts">
        {chartsOf(rowsFor(charted, rows), language).map((chart) => (
          <BarChart key={chart.id} chart={chart} chosen={choice.fitting[0]?.topology.id} />
        ))}
      </ul>
    </section>
  );
}

function Answer({
  choice,
  measured,
  hunts,
}: {
  readonly choice: Choice;
  readonly measured: Measurements;
  readonly hunts: ReadonlyMap<string, Hunt>;
}) {
  const page = usePage();
  const language = page.language.value;
  const design = choice.fitting[0]?.topology.id;
  const headline = headlineOf(choice, language);
  const broken = hunts.get(design ?? "")?.broken;
  const seeds = Math.min(...[...choice.fitting, ...choice.others].map(({ cost }) => cost.seeds.length));
  const unmeasured = choice.unmeasured.map(({ id }) => id).join(page.say("list-comma"));
  const caveats = [
    ...(unmeasured === "" ? [] : [page.say("choice-unmeasured", { designs: unmeasured })]),
    ...(measured.size === "burst" ? [page.say("designs-burst")] : []),
    ...(seeds < MIN_SEEDS ? [page.say("choice-sure-few", { seeds })] : []),
    ...caveatsOf(choice, measured.system.machines.zones, language),
  ];
  return (
    <div class="decision-answer" aria-live="polite">
      <h1>{choice.unmeasured.length === 0 ? headline : page.say("headline-so-far", { headline })}</h1>
      <p class="decision-reason">
        {design === undefined ? (
          page.say("decide-relax")
        ) : (
          <span class="decision-because">
            <b data-design={familyOf(design)}>{design}</b>
            {page.say("decide-because", { because: becauseText(choice, language) })}
          </span>
        )}
        <span class="faint">{caveats.map((caveat) => asSentence(caveat, language))}</span>
      </p>
      {design !== undefined && broken !== undefined && (
        <p class="decision-warning">
          <b>{page.say("decide-warning", { design })}</b> <BrokenLink broken={broken} />
        </p>
      )}
    </div>
  );
}

/** Makes a caveat of the terminal's list a sentence that can follow another one. */
function asSentence(caveat: string, language: Language): string {
  const text = caveat.charAt(0).toUpperCase() + caveat.slice(1).replace(/[.。]$/, "");
  return language === "zh-CN" ? `${text}。` : ` ${text}.`;
}
