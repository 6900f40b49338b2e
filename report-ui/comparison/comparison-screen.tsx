import { useMemo } from "preact/hooks";
import { MAIN_MODES } from "../../report/charts/charted-designs.ts";
import { headlineOf, ownStandingText } from "../../report/choice/verdicts.ts";
import { fullName } from "../../messages/design-names.ts";
import { firstStepText, hazardHeadline, worstOutcome } from "../../report/hazard-headline.ts";
import { buildHazardTable, worstCell, type HazardRow } from "../../report/hazard-table.ts";
import { describeDamage, hazardName, hazardSummary } from "../../report/hazard-text.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { ChartsLink } from "../charts/charts.tsx";
import { BrokenWarning } from "../decision/broken-warning.tsx";
import { MissingRow } from "../decision/missing-row.tsx";
import { useChoice } from "../decision/use-choice.ts";
import { capitalise } from "../shell/data-words.tsx";
import { usePage } from "../shell/page.ts";
import { addressOf, HazardNotes, HazardTable } from "./hazard-table.tsx";
import "./comparison.css";

/** Modes that omit a safeguard of a main mode. Nobody should choose them, so no figures are shown for them. */
const SHORTCUTS = ["wal-stream:semi:as-written", "raft:local-reads", "sharded:as-written"];

/** The first screen. Every figure comes from `evaluation/`; a report's runs say what happened to the data. */
export function ComparisonScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const { system, measured, own, choice } = useChoice(report);
  const table = useMemo(() => buildHazardTable(report, measured), [report, measured]);
  const chosen = choice.fitting[0]?.topology.id;
  const rows = table.rows.filter(
    ({ group, topology }) => group === "own" || [...MAIN_MODES, chosen].includes(topology),
  );
  const shortcuts = table.rows.filter(({ topology }) => SHORTCUTS.includes(topology));
  const doHarm = shortcuts.every((row) => worstCell([row])?.harm !== undefined);
  return (
    <article class="comparison">
      <h1>{hazardHeadline(table.rows, chosen, language) ?? headlineOf(choice, language)}</h1>
      <div class="comparison-intro">
        <div>
          <p class="lead">{page.say(own.length === 0 ? "overview-about" : "overview-about-own")}</p>
          {own.length === 0 && (
            <p class="lead first-step">
              <b>{page.say("first-step-question")}</b> {firstStepText(table, chosen, language)}
            </p>
          )}
          <MissingRow design={chosen} />
          {own.map((design) => (
            <p key={design.id} class="lead own-standing">
              {ownStandingText(choice, design, language)}{" "}
              <Watch outcome={rows.filter(({ topology }) => topology === design.id).map(worstOutcome)[0]} />
            </p>
          ))}
          {chosen !== undefined && <BrokenWarning report={report} design={chosen} />}
        </div>
        <div class="comparison-next screen-only">
          <ChartsLink entries={report?.entries ?? []} />
          <a href="#document">{page.say("screen-document")}</a>
        </div>
      </div>
      <HazardTable table={{ ...table, rows }} chosen={chosen} />
      {table.hazards.map(({ id }) => (
        <p key={id} class="hint hazards-key">
          {page.say("overview-labelled", { label: hazardName(id, language), text: hazardSummary(id, language) })}
        </p>
      ))}
      <section class="shortcuts">
        <h2>{page.say(doHarm ? "overview-shortcuts" : "overview-shortcuts-plain")}</h2>
        {shortcuts.map((row) => (
          <Shortcut key={row.topology} row={row} />
        ))}
      </section>
      <HazardNotes table={table} system={system} rate={measured.system.load.rate} />
      <p class="links">
        <a href="#needs">{page.say("screen-needs")}</a>
        <a href="#figures">{page.say("screen-figures")}</a>
        {report !== undefined && <a href="#verdicts">{page.say("overview-runs")}</a>}
      </p>
    </article>
  );
}

function Shortcut({ row }: { readonly row: HazardRow }) {
  const page = usePage();
  if (row.group === "own") return null;
  const worst = worstCell([row]);
  const idea = page.say(`overview-idea-${row.topology}`);
  const harm = describeDamage(worst, page.language.value);
  return (
    <p>
      <b>{fullName(row.topology, page.language.value)}</b>
      {page.say("overview-shortcut", { idea: capitalise(idea), harm })} <Watch outcome={worst} />
    </p>
  );
}

function Watch({ outcome }: { readonly outcome: HazardRow["elsewhere"] }) {
  const page = usePage();
  const address = outcome && addressOf(outcome, page);
  return address === undefined ? null : <a href={address}>{page.say("overview-watch")}</a>;
}
