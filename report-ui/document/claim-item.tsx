import type { RenderableProps } from "preact";
import {
  ASIDE_MARK,
  claimStatement,
  describeNeed,
  describeObservation,
  evidenceTitle,
  evidenceTopic,
  labelledSentence,
  OUTCOME_MARKS,
} from "../../report/describe-claim.ts";
import { fullName } from "../../messages/design-names.ts";
import { comparedFigureOf, findQuotedFigure, proofOf, sentencesOf } from "../../report/document/claim-lead.ts";
import { outcomeOf, type DocumentClaim } from "../../report/document/document-claims.ts";
import type { QuotedFigure } from "../../report/document/quoted-figures.ts";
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
        <Proof item={item} />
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

/** Leads to the run or the figure that decided a verdict, or else to the figure that the facts quote. */
function Proof({ item }: { readonly item: DocumentClaim }) {
  const page = usePage();
  const language = page.language.value;
  const claim = item.claim.id;
  const proof = proofOf(item);
  const what = proof && evidenceTitle(proof, language);
  if (proof !== undefined && what !== undefined) {
    return (
      <RunLink observation={proof}>
        <span aria-hidden="true">▶</span> {page.say("claim-proof-run", { claim, what })}
      </RunLink>
    );
  }
  const figure = (proof && comparedFigureOf(proof)) ?? findQuotedFigure(item.claim);
  if (figure === undefined) return null;
  const params = { claim, figure: page.say(`measured-${figure.id}`), topology: fullName(figure.design, language) };
  return <FigureLink figure={figure}>{page.say("claim-proof-figure", params)}</FigureLink>;
}

function RunLink({ observation, children }: RenderableProps<{ readonly observation: JudgedObservation }>) {
  const { scenario, topology, figure } = observation;
  const topic = evidenceTopic(observation);
  if (figure === null || topic === undefined) return null;
  return (
    <SeedLink of={{ scenario, topology, seed: figure.seed }} finding={topic}>
      {children}
    </SeedLink>
  );
}

function FigureLink({ figure, children }: RenderableProps<{ readonly figure: QuotedFigure }>) {
  return <a href={figureAddress(figure, { system: figure.system })}>{children}</a>;
}

function Test({ observation }: { readonly observation: JudgedObservation }) {
  const page = usePage();
  const language = page.language.value;
  const { figure } = observation;
  const outcome = observation.aside === true ? "aside" : outcomeOf(observation);
  const compared = figure === null ? undefined : comparedFigureOf(observation);
  return (
    <li>
      <span class={`outcome-${outcome}`}>
        <span aria-hidden="true">{outcome === "aside" ? ASIDE_MARK : OUTCOME_MARKS[outcome]}</span>
        <span class="hidden-text">{page.say(`claim-outcome-${outcome}`)}</span>
      </span>
      <p>
        {figure === null ? describeNeed(observation, language) : describeObservation(observation, language)}{" "}
        {figure && <RunLink observation={observation}>{page.say("claim-see-seed", { seed: figure.seed })}</RunLink>}
        {compared && <FigureLink figure={compared}>{page.say("claim-see-figure")}</FigureLink>}
      </p>
    </li>
  );
}
