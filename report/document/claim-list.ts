import type { Claim } from "../../scenarios/claims/claim.ts";
import { standingOf, STANDINGS, type JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import { documentSections } from "../../scenarios/claims/sections.ts";
import {
  ASIDE_MARK,
  claimSentences,
  claimStatement,
  describeNeed,
  describeObservation,
  evidenceCommand,
  labelledSentence,
  OUTCOME_MARKS,
  verdictWord,
} from "../describe-claim.ts";
import { say, type Language } from "../../messages/render.ts";

/**
 * Writes the reference page of all claims in Markdown: an index by verdict, and then each claim with its evidence, in
 * the order of the document.
 *
 * @param judge returns undefined for a claim that has not been judged yet
 */
export function claimList(
  claims: readonly Claim[],
  judge: (claim: Claim) => JudgedClaim | undefined,
  language: Language,
): string {
  const sections = documentSections
    .map(({ id, title, claims: ids }) => ({
      title: language === "zh-CN" ? title : `${say(language, `section-${id}`)} (${title})`,
      members: claims.filter((claim) => ids.includes(claim.id)).map((claim) => ({ claim, judged: judge(claim) })),
    }))
    .filter(({ members }) => members.length > 0);
  const all = sections.flatMap(({ members }) => members);
  const index = STANDINGS.flatMap((standing) => {
    const links = all
      .filter(({ judged }) => (judged === undefined ? "undecided" : standingOf(judged)) === standing)
      .map(({ claim }) => linkTo(claim.id));
    return links.length === 0
      ? []
      : [`| ${say(language, `verdict-${standing}`)} | ${links.length} | ${links.join(", ")} |`];
  });
  return [
    `# ${say(language, "findings-title")}`,
    say(language, "findings-intro", { claims: claims.length }),
    [say(language, "findings-head"), "| --- | --: | --- |", ...index].join("\n"),
    ...sections.flatMap(({ title, members }) => [
      `## ${title}`,
      ...members.flatMap(({ claim, judged }) => claimParts(claim, judged, language)),
    ]),
  ]
    .join("\n\n")
    .concat("\n");
}

/** The heading of a claim is its id alone, so that links to it outlast a change of its verdict. */
function linkTo(id: string): string {
  return `[${id}](#${id.toLowerCase()})`;
}

function claimParts(claim: Claim, judged: JudgedClaim | undefined, language: Language): string[] {
  const verdict = judged === undefined ? say(language, "claims-not-judged") : verdictWord(judged, language);
  const statement = capitalized(claimStatement(claim, language));
  const head = [`### ${claim.id}`, `> ${claim.words}`, say(language, "findings-verdict", { statement, verdict })];
  if (claim.repeats !== undefined) return [...head, say(language, "findings-repeats", { link: linkTo(claim.repeats) })];
  if (judged === undefined) {
    return [
      ...head,
      claim.observations.map((each) => `- ? ${sentence(describeNeed(each, language), language)}`).join("\n"),
    ];
  }
  const evidence = judged.observations.map((observation) => {
    const mark = observation.aside === true ? ASIDE_MARK : OUTCOME_MARKS[observation.outcome];
    const text = `- ${mark} ${sentence(describeObservation(observation, language), language)}`;
    const command = evidenceCommand(observation);
    return command === undefined ? text : `${text} \`npx faultline ${command}\``;
  });
  const sentences = claimSentences(claim, language).map((each) => capitalized(labelledSentence(each, language)));
  return [...head, ...sentences, ...(evidence.length === 0 ? [] : [evidence.join("\n")])];
}

function capitalized(phrase: string): string {
  return `${phrase.charAt(0).toUpperCase()}${phrase.slice(1)}`;
}

/** Turns a phrase of the terminal into a sentence. */
function sentence(phrase: string, language: Language): string {
  return `${capitalized(phrase)}${language === "zh-CN" ? "。" : "."}`;
}
