import type { FigureId } from "../../evaluation/figures/definitions.ts";
import {
  ASIDE_MARK,
  claimStatement,
  describeNeed,
  describeObservation,
  evidenceShows,
  evidenceTitle,
  labelledSentence,
  measureTitle,
  OUTCOME_MARKS,
} from "../../report/describe-claim.ts";
import { fullName } from "../../messages/design-names.ts";
import { proofOf, sentencesOf } from "../../report/document/claim-lead.ts";
import { outcomeOf, type DocumentClaim } from "../../report/document/document-claims.ts";
import { hasTable } from "../../scenarios/claims/compared.ts";
import type { JudgedObservation } from "../../scenarios/claims/judge-claim.ts";
import { Fold } from "../shell/fold.tsx";
import { claimAddress, figureAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";

const PLAIN_MARKS = { "✅": "✔", "⚠️": "△", "❌": "✘", "⭐": "★" };

/** Replaces the document's emoji by characters that every system font contains. */
function withPlainMarks(words: string): string {
  return Object.entries(PLAIN_MARKS).reduce((text, [mark, plain]) => text.replaceAll(mark, plain), words);
}

/** Shows a claim: what the document said, what is true, the proof, and on request all figures and seeds behind it. */
export function ClaimItem({
  item,
  asked,
  sourced,
}: {
  readonly item: DocumentClaim;
  /** Whether the address names the claim. */
  readonly asked: boolean;
  /** Whether to say where the verdict comes from. */
  readonly sourced: boolean;
}) {
  const page = usePage();
  const language = page.language.value;
  const { claim, verdict, judged } = item;
  const { lead, others } = sentencesOf(item, language);
  const proof = proofOf(item);
  const source = judged ? "claim-judged-here" : "claim-recorded";
  return (
    <li class={asked ? "claim asked" : "claim"} data-claim={claim.id}>
      <h3>
        <b class={`claim-${verdict}`}>{page.say(`verdict-${verdict}`)}</b> · {claimStatement(claim, language)}
      </h3>
      {lead !== undefined && (
        <p class="claim-lead">
          {page.say("overview-labelled", {
            label: page.say(lead.kind === "facts" ? "claim-lead-facts" : "claim-lead-correction"),
            text: lead.text,
          })}
        </p>
      )}
      {others.map((sentence) => (
        <p key={sentence.kind}>{labelledSentence(sentence, language)}</p>
      ))}
      <p class="claim-proof hint">
        {claim.repeats !== undefined && (
          <a href={claimAddress(claim.repeats)}>{page.say("claim-same-as", { claim: claim.repeats })}</a>
        )}{" "}
        {proof !== undefined && <Proof claim={claim.id} observation={proof} />}
      </p>
      <Fold name="tests" title={page.say("claim-tests")} opensFor={asked ? claim.id : undefined}>
        {() => (
          <>
            <p>
              <a class="claim-id" href={claimAddress(claim.id)}>
                {claim.id}
              </a>{" "}
              <q lang="zh-CN">{withPlainMarks(claim.words)}</q>{" "}
              {sourced && claim.kind === undefined && page.say(source)}
            </p>
            <ul>
              {claim.observations.map((observation, place) => (
                <Test key={place} observation={observation} />
              ))}
            </ul>
          </>
        )}
      </Fold>
    </li>
  );
}

/** Leads to the run or the figure that decided a verdict. */
function Proof({ claim, observation }: { readonly claim: string; readonly observation: JudgedObservation }) {
  const page = usePage();
  const { figure, measure, scenario, topology } = observation;
  if (measure.of === "comparison") {
    if (!hasTable(scenario)) return null;
    const address = figureAddress(measure.figure as FigureId, topology, { system: scenario });
    return (
      <a href={address}>
        {page.say("claim-proof-figure", {
          claim,
          figure: measureTitle(measure, page.language.value),
          topology: fullName(topology, page.language.value),
        })}
      </a>
    );
  }
  const what = evidenceTitle(observation, page.language.value);
  // No single run shows that something never happens, and a measuring run has no story to tell.
  if (figure === null || figure.value === 0 || what === undefined) return null;
  return (
    <SeedLink of={{ scenario, topology, seed: figure.seed }} finding={evidenceShows(observation)}>
      <span aria-hidden="true">▶</span> {page.say("claim-proof-run", { claim, what })}
    </SeedLink>
  );
}

function Test({ observation }: { readonly observation: JudgedObservation }) {
  const page = usePage();
  const language = page.language.value;
  const { figure, measure, scenario, topology, awaits } = observation;
  const outcome = observation.aside === true ? "aside" : outcomeOf(observation);
  const seed = figure?.seed ?? 1;
  return (
    <li>
      <span class={`outcome-${outcome}`}>
        <span aria-hidden="true">{outcome === "aside" ? ASIDE_MARK : OUTCOME_MARKS[outcome]}</span>
        <span class="hidden-text">{page.say(`claim-outcome-${outcome}`)}</span>
      </span>
      <p>
        {figure === null ? describeNeed(observation, language) : describeObservation(observation, language)}{" "}
        {awaits === undefined && measure.of !== "comparison" && (
          <SeedLink of={{ scenario, topology, seed }} finding={evidenceShows(observation)}>
            {figure === null ? page.say("claim-run-seed") : page.say("claim-see-seed", { seed })}
          </SeedLink>
        )}
      </p>
    </li>
  );
}
