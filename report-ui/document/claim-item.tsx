import {
  ASIDE_MARK,
  claimSentences,
  claimStatement,
  describeNeed,
  describeObservation,
  labelledSentence,
  OUTCOME_MARKS,
} from "../../report/describe-claim.ts";
import { outcomeOf, type DocumentClaim } from "../../report/document/document-claims.ts";
import type { JudgedObservation } from "../../scenarios/claims/judge-claim.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";

/** Shows a claim: its verdict, the document's own words, and on request the figures and seeds behind it. */
export function ClaimItem({
  item: { claim, verdict, judged },
  sourced,
}: {
  readonly item: DocumentClaim;
  /** Whether to say where the verdict comes from. */
  readonly sourced: boolean;
}) {
  const page = usePage();
  const language = page.language.value;
  const statement = claimStatement(claim, language);
  // In Chinese, the statement often repeats the document's words.
  const repeated = statement.replaceAll(" ", "") === claim.words.replaceAll(" ", "");
  // Corrections and remedies speak of results, which a claim that has not been run does not have.
  const isRun = claim.observations.every(({ reason }) => reason !== "not-run");
  const sentences = claimSentences(claim, language).filter(({ kind }) => isRun || kind === "facts");
  const source = judged ? "claim-judged-here" : "claim-recorded";
  return (
    <li class="claim">
      <p class="claim-verdict">
        <b class={`claim-${verdict}`}>{page.say(`verdict-${verdict}`)}</b>
        {sourced && claim.kind === undefined && <span class="hint">{page.say(source)}</span>}
      </p>
      <div>
        <h3>
          <span class="claim-id">{claim.id}</span> {statement}
        </h3>
        {!repeated && (
          <blockquote lang="zh-CN" class="claim-words">
            “{claim.words}”
          </blockquote>
        )}
        {sentences.map((sentence) => (
          <p key={sentence.kind} class="claim-sentence">
            {labelledSentence(sentence, language)}
          </p>
        ))}
        <details open={judged} hidden={claim.observations.length === 0}>
          <summary>{page.say("claim-tests", { count: claim.observations.length })}</summary>
          <ul class="claim-tests">
            {claim.observations.map((observation, place) => (
              <Test key={place} observation={observation} />
            ))}
          </ul>
        </details>
      </div>
    </li>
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
          <SeedLink of={{ scenario, topology, seed }}>
            {figure === null ? page.say("claim-run-seed") : page.say("claim-see-seed", { seed })}
          </SeedLink>
        )}
      </p>
    </li>
  );
}
