import { useMemo } from "preact/hooks";
import { fullName } from "../../messages/design-names.ts";
import { findDefaultPick } from "../../report/choice/picks.ts";
import { ownStandingText } from "../../report/choice/verdicts.ts";
import { ownHeadline, worstOutcome } from "../../report/hazard-headline.ts";
import { buildHazardTable, type HazardRow, type HazardTable as Table } from "../../report/hazard-table.ts";
import { showRows } from "../../report/shown-rows.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { DOCUMENT_DESIGNS } from "../../scenarios/suites/comparison-suite.ts";
import { BrokenWarning } from "../decision/broken-warning.tsx";
import { useChoice, usePicks } from "../decision/use-choice.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { FirstScreen } from "./first-screen.tsx";
import { Additions, HazardNotes } from "./hazard-notes.tsx";
import { HazardTable } from "./hazard-table.tsx";
import { RepairsTable } from "./needed-repairs.tsx";
import { Picks } from "./picks.tsx";
import { addressOf } from "./table-cells.tsx";
import { useWhatIf } from "./use-what-if.ts";
import { AddressMistakes } from "./what-if-notes.tsx";
import "./comparison.css";

/**
 * The first screen, or on request the full table of hazards with the picks that follow from it. If the report is about a
 * user's design, its result comes first. Every figure comes from `evaluation/`; a report's runs say what happened to the
 * data.
 */
export function ComparisonScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const { system, measured, own, choice } = useChoice(report);
  const picks = usePicks(measured, own);
  const picked = picks.map(({ chosen }) => chosen.topology.id);
  const usual = findDefaultPick(picks, report)?.chosen.topology.id;
  const whole = useMemo(() => buildHazardTable(report, measured), [report, measured]);
  const whatIf = useWhatIf(report, measured, whole);
  const { modes = "what-if" in page.settings || "curve" in page.settings ? "all" : "main" } = page.settings;
  const isFull = modes === "all";
  const headline = ownHeadline(whole.rows, page.language.value);
  const ownHead =
    headline === undefined ? undefined : (
      <OwnHead headline={headline} table={whole} own={own} choice={choice} repairs={report?.neededRepairs} />
    );
  const links = (
    <>
      <TableLink isFull={isFull} />
      {report !== undefined && <a href="#verdicts">{page.say("overview-runs")}</a>}
    </>
  );
  if (!isFull) {
    // The short table shows one version at a time, which must not hide that a repaired or picked design has failed.
    const trusted = new Set([...DOCUMENT_DESIGNS.map(({ repaired }) => repaired), ...picked]);
    const warnings = [...trusted].map((design) => <BrokenWarning key={design} report={report} design={design} />);
    return <FirstScreen table={whole} warnings={warnings} ownHead={ownHead} defaultPick={usual} links={links} />;
  }
  const table = showRows(whatIf.table, "all");
  return (
    <article class="comparison full-table">
      {ownHead ?? (
        <header class="comparison-head">
          <div>
            <h1>{page.say("overview-title")}</h1>
            <p class="lead">{page.say("overview-about")}</p>
          </div>
        </header>
      )}
      <AddressMistakes whatIf={whatIf} />
      <HazardTable table={table} system={system} picked={picked} defaultPick={usual} whatIf={whatIf} />
      <p class="comparison-foot">
        <span class="comparison-advice">
          {usual && page.say("pick-if-unsure", { design: fullName(usual, page.language.value) })}
        </span>
        {links}
      </p>
      <Additions />
      <HazardNotes table={table} reported={whole} system={system} />
      <h2>{page.say("pick-title")}</h2>
      <Picks picks={picks} report={report} />
    </article>
  );
}

/** Leads from the first screen to the full table, and back. */
function TableLink({ isFull }: { readonly isFull: boolean }) {
  const page = usePage();
  const address = formatRoute({ at: "comparison", settings: { ...page.settings, modes: isFull ? "main" : "all" } });
  return (
    <a class="comparison-other" href={address} onClick={() => scrollTo(0, 0)}>
      {page.say(isFull ? "overview-films" : "overview-full-table")}
    </a>
  );
}

type OwnHeadProps = Pick<ReturnType<typeof useChoice>, "own" | "choice"> & {
  readonly headline: string;
  readonly table: Table;
  readonly repairs: SuiteReport["neededRepairs"];
};

/** Says how the user's designs or variants did. */
function OwnHead({ headline, table, own, choice, repairs }: OwnHeadProps) {
  const page = usePage();
  return (
    <header class="comparison-head">
      <div>
        <h1>{headline}</h1>
        <p class="lead">{page.say(own.length > 0 ? "overview-about-own" : "variant-about")}</p>
        {own.map((design) => (
          <p key={design.id} class="lead own-standing">
            {ownStandingText(choice, design, page.language.value)}{" "}
            <Watch outcome={table.rows.filter(({ topology }) => topology === design.id).map(worstOutcome)[0]} />
          </p>
        ))}
        {repairs?.map((needed) => (
          <RepairsTable key={needed.design} needed={needed} />
        ))}
      </div>
    </header>
  );
}

function Watch({ outcome }: { readonly outcome: HazardRow["elsewhere"] }) {
  const page = usePage();
  const address = outcome && addressOf(outcome, page);
  return address === undefined ? null : <a href={address}>{page.say("overview-watch")}</a>;
}
