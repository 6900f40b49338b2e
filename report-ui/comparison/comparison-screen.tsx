import { useMemo } from "preact/hooks";
import { isFolded } from "../../report/charts/charted-designs.ts";
import { ownStandingText } from "../../report/choice/verdicts.ts";
import { ownHeadline, worstOutcome } from "../../report/hazard-headline.ts";
import { buildHazardTable, type HazardRow } from "../../report/hazard-table.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { useChoice, usePicks } from "../decision/use-choice.ts";
import { usePage } from "../shell/page.ts";
import { addressOf, HazardNotes, HazardTable } from "./hazard-table.tsx";
import { Picks } from "./picks.tsx";
import "./comparison.css";

/**
 * The first screen: the picks, and the table that supports them. If the report is about a user's design, its result
 * comes first. Every figure comes from `evaluation/`; a report's runs say what happened to the data.
 */
export function ComparisonScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const { system, measured, own, choice } = useChoice(report);
  const picks = usePicks(measured, own);
  const picked = picks.map(({ chosen }) => chosen.topology.id);
  const table = useMemo(() => buildHazardTable(report, measured), [report, measured]);
  const headline = ownHeadline(table.rows, language);
  const folded = table.rows.filter(({ topology }) => isFolded(topology) && !picked.includes(topology));
  const showsAll = page.settings["modes"] === "all";
  const rows = table.rows.filter((row) => showsAll || !folded.includes(row));
  return (
    <article class="comparison first-screen">
      <h1>{headline ?? page.say("pick-title")}</h1>
      <p class="lead">{page.say(headline === undefined ? "overview-about" : "overview-about-own")}</p>
      {own.map((design) => (
        <p key={design.id} class="lead own-standing">
          {ownStandingText(choice, design, language)}{" "}
          <Watch outcome={rows.filter(({ topology }) => topology === design.id).map(worstOutcome)[0]} />
        </p>
      ))}
      {headline === undefined && <Picks picks={picks} report={report} />}
      <HazardTable table={{ ...table, rows }} picked={picked} showsAddresses={showsAll} />
      <p class="hazards-more screen-only">
        <button
          type="button"
          class="link"
          aria-expanded={showsAll}
          onClick={() => page.set({ modes: showsAll ? undefined : "all" })}
        >
          {page.say(showsAll ? "overview-hide-rows" : "overview-show-rows")}
        </button>
        {report !== undefined && <a href="#verdicts">{page.say("overview-runs")}</a>}
      </p>
      <HazardNotes table={table} system={system} />
      {headline !== undefined && (
        <>
          <h2>{page.say("pick-title")}</h2>
          <Picks picks={picks} report={report} />
        </>
      )}
    </article>
  );
}

function Watch({ outcome }: { readonly outcome: HazardRow["elsewhere"] }) {
  const page = usePage();
  const address = outcome && addressOf(outcome, page);
  return address === undefined ? null : <a href={address}>{page.say("overview-watch")}</a>;
}
