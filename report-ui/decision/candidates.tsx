import { useMemo } from "preact/hooks";
import type { Choice } from "../../evaluation/choice/choose.ts";
import { NEEDS, type Candidate, type Need, type NeedJudgement } from "../../evaluation/choice/judgements.ts";
import { findRunsOf } from "../../evaluation/choice/other-copies.ts";
import { costDependsOnLoad } from "../../evaluation/figures/cost.ts";
import type { Source } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { shippedCopiesOf } from "../../evaluation/saved/shipped.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { chanceText } from "../../report/choice/evidence.ts";
import { achievedText, reasonText } from "../../report/choice/reason.ts";
import { machinesText } from "../../report/designs/conditions.ts";
import { designRows, figureIn } from "../../report/designs/design-rows.ts";
import { playablePlan } from "../../report/designs/figure-runs.ts";
import { fullName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { measuredRunAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { isInDollars } from "./question.ts";

const RAFT = { sketched: "raft:local-reads", repaired: "raft:read-index" };

const HEADS = {
  lost: "measured-lost-writes",
  consistency: "head-measured-primary-reads",
  writesBackWithin: "choice-need-writesBackWithin",
  failures: "head-failures",
  lossAYear: "head-loss-a-year",
  storage: "head-storage",
  rate: "head-measured-highest-rate",
  minutesAYear: "head-measured-minutes-a-year",
  writeP99: "head-measured-write-p99-under-load",
  readP99: "head-measured-read-p99-under-load",
  budget: "head-measured-monthly-cost",
} as const;

/** Shows a table of what each design achieves for each need, the preferred design first. */
export function Candidates({
  choice: { fitting, others, unmeasured, tooLarge, system },
  measurements,
}: {
  readonly choice: Choice;
  /** As they were made, so that a link repeats the very run. */
  readonly measurements: Measurements;
}) {
  const page = usePage();
  const language = page.language.value;
  const candidates = [...fitting, ...others];
  const withoutFigures = [
    ...unmeasured.map(({ id }) => ({ id, reason: page.say("measured-untested") })),
    ...tooLarge.map(({ id }) => ({ id, reason: page.say("needs-more-machines") })),
  ];
  const needs = NEEDS.filter(
    (need) =>
      need === "budget" ||
      need === "lossAYear" ||
      candidates.some(({ judgements }) => judgements.some((each) => each.need === need)),
  );
  return (
    <section class="candidates">
      <h2>{page.say("decide-all")}</h2>
      <p class="compare-note">{page.say("decide-fits")}</p>
      <div class="table-frame" tabIndex={0} role="region" aria-label={page.say("decide-all")}>
        <table class="compare-table">
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {needs.map((need) => (
                <th key={need} scope="col">
                  {page
                    .say(need === "budget" && isInDollars(system) ? "needs-cost-dollars" : HEADS[need])
                    .replace("|", "\n")}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {candidates.map((candidate) => (
              <tr key={candidate.topology.id} class="candidate" data-topology={candidate.topology.id}>
                <th scope="row">
                  {fullName(candidate.topology.id, language)}
                  <small>{machinesText(candidate.topology, candidate.system, language)}</small>
                  {candidate.system.machines.copies !== system.machines.copies && (
                    <small>{page.say("cell-copies", { copies: candidate.system.machines.copies })}</small>
                  )}
                  {candidate.readsFrom === "replica" && <small>{page.say("choice-fact-replicas")}</small>}
                  {candidate.guarantees.assumesClocks && <small>{page.say("choice-fact-clocks")}</small>}
                </th>
                {needs.map((need) => (
                  <NeedCell key={need} need={need} candidate={candidate} measurements={measurements} />
                ))}
              </tr>
            ))}
            {withoutFigures.map(({ id, reason }) => (
              <tr key={id} class="candidate" data-topology={id}>
                <th scope="row">{fullName(id, language)}</th>
                <td colSpan={needs.length} class="faint">
                  {reason}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="compare-note">
        {page.say(isInDollars(system) ? "decide-prices-dollars" : "decide-prices", {
          price: system.prices.machineMonth,
        })}{" "}
        {page.say("yearly-assumptions")} {measurements.size !== "burst" && page.say("decide-runs-about")}
      </p>
    </section>
  );
}

function NeedCell({
  need,
  candidate,
  measurements,
}: {
  readonly need: Need;
  readonly candidate: Candidate;
  readonly measurements: Measurements;
}) {
  const page = usePage();
  const language = page.language.value;
  const judgement = candidate.judgements.find((each) => each.need === need);
  if (judgement === undefined && need === "lossAYear") return <YearlyLossCell candidate={candidate} />;
  if (judgement === undefined && need !== "budget") return <td>{page.say("measured-untested")}</td>;
  if (judgement === undefined) {
    const isScaled = candidate.measuredLoad !== undefined && costDependsOnLoad(candidate.topology, measurements.system);
    return (
      <td>
        {roundValue(candidate.cost.value, "money")}
        {isScaled && <small>{page.say("cell-scaled")}</small>}
      </td>
    );
  }
  const value = achievedText(judgement, language);
  const source = sourceOf(judgement);
  const origin = judgement.need !== "consistency" && source !== "simulation" && (
    <small>
      {page.say(`cell-${source}`, {
        rate: candidate.measuredLoad?.rate ?? 0,
        reads: candidate.measuredLoad?.reads ?? 0,
      })}
    </small>
  );
  if (judgement.is === "met")
    return (
      <td>
        ✔ {value}
        {origin}
        {need === "rate" && candidate.topology.id === RAFT.repaired && <SketchedPeak measurements={measurements} />}
      </td>
    );
  const run = runAddress(candidate, judgement, measurements);
  return (
    <td data-need={need}>
      <details class="reasons">
        {judgement.is === "unsure" ? (
          <summary class="warn">? {value}</summary>
        ) : (
          <summary class="bad">✘ {value}</summary>
        )}
        {reasonText(judgement, language)} {run !== undefined && <a href={run}>{page.say("decide-run")}</a>}
        {judgement.finding && <code>{formatCommand("replay", ...judgement.finding.replay)}</code>}
      </details>
      {origin}
    </td>
  );
}

function sourceOf(judgement: NeedJudgement): Source | "median" | "counted" {
  if (!("figure" in judgement)) return judgement.need === "lossAYear" ? "formula" : "counted";
  return judgement.isMedian ? "median" : judgement.figure.source;
}

function YearlyLossCell({ candidate: { yearlyLoss, verdict } }: { readonly candidate: Candidate }) {
  const page = usePage();
  if (verdict?.is === "broken") return <td>–</td>;
  return (
    <td>
      {chanceText(yearlyLoss.chance, page.language.value)}
      <small>{page.say("cell-formula")}</small>
    </td>
  );
}

/** The first screen shows a higher peak for Raft, so this says which one that is. */
function SketchedPeak({ measurements }: { readonly measurements: Measurements }) {
  const page = usePage();
  const row = useMemo(
    () => designRows(measurements, []).find(({ design }) => design === RAFT.sketched),
    [measurements],
  );
  const peak = row && figureIn(row, "highest-rate");
  return peak && <small>{page.say("cell-sketched-peak", { rate: roundValue(peak.value, "per-second") })}</small>;
}

/** Returns the address of the run that shows a judgement, if the page can repeat it. */
function runAddress(candidate: Candidate, judgement: NeedJudgement, measurements: Measurements): string | undefined {
  if (!("figure" in judgement) || judgement.witness === undefined) return undefined;
  const runs = findRunsOf(candidate, { ...measurements, otherCopies: shippedCopiesOf(measurements.system) });
  const plan = playablePlan(candidate.topology, judgement.witness, runs);
  return plan && measuredRunAddress(plan, judgement.figure);
}
