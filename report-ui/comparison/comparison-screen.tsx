import { useMemo } from "preact/hooks";
import { designName } from "../../messages/design-names.ts";
import { findDefaultPick } from "../../report/choice/picks.ts";
import { ownStandingText } from "../../report/choice/verdicts.ts";
import { ownHeadline, worstOutcome } from "../../report/hazard-headline.ts";
import { buildHazardTable, type HazardRow } from "../../report/hazard-table.ts";
import { showRows } from "../../report/shown-rows.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { useChoice, usePicks } from "../decision/use-choice.ts";
import { usePage } from "../shell/page.ts";
import { HazardNotes } from "./hazard-notes.tsx";
import { addressOf, HazardTable } from "./hazard-table.tsx";
import { Picks } from "./picks.tsx";
import "./comparison.css";

/**
 * The first screen: the table of hazards, and the picks that follow from it. If the report is about a user's design, its
 * result comes first. Every figure comes from `evaluation/`; a report's runs say what happened to the data.
 */
export function ComparisonScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const { system, measured, own, choice } = useChoice(report);
  const picks = usePicks(measured, own);
  const picked = picks.map(({ chosen }) => chosen.topology.id);
  const usual = findDefaultPick(picks, report)?.chosen.topology.id;
  const whole = useMemo(() => buildHazardTable(report, measured), [report, measured]);
  const showsAll = page.settings["modes"] === "all";
  const table = showRows(whole, showsAll ? "all" : "main");
  const headline = ownHeadline(table.rows, language);
  const advice = usual && page.say("pick-if-unsure", { design: designName(usual, language) });
  return (
    <article class="comparison first-screen">
      <h1>{headline ?? `${page.say("overview-title")} ${advice ?? ""}`.trim()}</h1>
      <p class="lead">{page.say(headline === undefined ? "overview-about" : "overview-about-own")}</p>
      {own.map((design) => (
        <p key={design.id} class="lead own-standing">
          {ownStandingText(choice, design, language)}{" "}
          <Watch outcome={table.rows.filter(({ topology }) => topology === design.id).map(worstOutcome)[0]} />
        </p>
      ))}
      <HazardTable table={table} system={system} picked={picked} defaultPick={usual} />
      <p class="hazards-more screen-only">
        <button
          type="button"
          class="link"
          aria-expanded={showsAll}
          onClick={() => page.set({ modes: showsAll ? undefined : "all" })}
        >
          {showsAll
            ? page.say("overview-hide-rows")
            : page.say("overview-show-rows", { count: whole.rows.length - table.rows.length })}
        </button>
        {report !== undefined && <a href="#verdicts">{page.say("overview-runs")}</a>}
      </p>
      <HazardNotes table={table} system={system} />
      <h2>{page.say("pick-title")}</h2>
      <Picks picks={picks} report={report} />
    </article>
  );
}

function Watch({ outcome }: { readonly outcome: HazardRow["elsewhere"] }) {
  const page = usePage();
  const address = outcome && addressOf(outcome, page);
  return address === undefined ? null : <a href={address}>{page.say("overview-watch")}</a>;
}
