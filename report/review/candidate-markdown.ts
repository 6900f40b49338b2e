/** The designs that a review is about, each with its settings, its tests and its risks, as blocks of Markdown. */

import { findTie, rivalOf, type Choice } from "../../evaluation/choice/choose.ts";
import { judgementOf, missedBy, type Candidate } from "../../evaluation/choice/judgements.ts";
import type { OutageParts } from "../../evaluation/figures/worst-runs.ts";
import { nameDeployed } from "../../evaluation/variants/deployed.ts";
import { shellWord } from "../../explain/replay-command.ts";
import { escapeMarkdown, fenceText, markdownList, markdownTable } from "../../messages/markdown.ts";
import { say, type Language } from "../../messages/render.ts";
import { chanceText, outagePartsText, settingsText, verdictText, yearlyLossText } from "../choice/evidence.ts";
import { achievedText, factsOf, nameWithCopies, reasonText } from "../choice/reason.ts";

/** A candidate with what further runs have shown about it. */
export interface ReviewedCandidate {
  readonly candidate: Candidate;
  /** Those of the longest run of its slowest kind of failure. Undefined unless a takeover ended that outage. */
  readonly parts: OutageParts | undefined;
  /** The sentence about its needless failovers; undefined if they were not measured. */
  readonly needless: string | undefined;
  /** The command that replays the run which shows its gravest miss. */
  readonly replay: string | undefined;
}

/** Lists the chosen design and those that the user has named. If there are none, it adds the two that came closest. */
export function listReviewed(choice: Choice, named: readonly string[]): Candidate[] {
  const { fitting, others } = choice;
  const all = [...fitting, ...others];
  const closest = named.length > 0 ? [] : [rivalOf(choice)?.candidate, findTie(choice)?.candidate];
  return all.filter((each) => each === all[0] || named.includes(each.topology.id) || closest.includes(each));
}

export function candidatesMarkdown(
  reviewed: readonly ReviewedCandidate[],
  choice: Choice,
  language: Language,
): string[] {
  if (reviewed.length === 0) return [];
  const nameOf = (candidate: Candidate): string =>
    nameWithCopies(candidate.topology.id, candidate, choice.system, language);
  const heads = (
    ["column-mode", "review-gives", "tune-need-lost", "choice-need-writesBackWithin", "tune-need-lossAYear"] as const
  ).map((id) => say(language, id));
  const rows = reviewed.map(({ candidate }) => {
    const [lost, outage] = (["lost", "writesBackWithin"] as const).map((need) => {
      const judgement = judgementOf(candidate, need);
      return judgement === undefined ? "–" : achievedText(judgement, language);
    });
    const standing = candidate === choice.fitting[0] ? "chosen" : missedBy(candidate).length === 0 ? "fits" : "out";
    const yearly = candidate.verdict?.is === "broken" ? "–" : chanceText(candidate.yearlyLoss.chance, language);
    return [nameOf(candidate), say(language, `review-standing-${standing}`), lost ?? "", outage ?? "", yearly];
  });
  return [
    markdownTable(heads, rows),
    escapeMarkdown(say(language, "yearly-assumptions")),
    ...reviewed.flatMap((each) => [`### ${escapeMarkdown(nameOf(each.candidate))}`, ...describe(each, language)]),
  ];
}

function describe({ candidate, parts, needless, replay }: ReviewedCandidate, language: Language): string[] {
  const failure = judgementOf(candidate, "writesBackWithin")?.failure;
  const join = (texts: readonly string[]): string => texts.join(say(language, "list-semicolon"));
  const lines = [
    ["misses", join(missedBy(candidate).map((each) => reasonText(each, language))) || undefined],
    ["settings", settingsText(candidate, language)],
    ["tested", verdictText(candidate, language)],
    ["figures", join(factsOf(candidate, language))],
    ["outage", parts && failure && outagePartsText(failure, parts, language)],
    ["needless", needless],
    ["yearly", yearlyLossText(candidate, language)],
  ] as const;
  const label = (part: (typeof lines)[number][0], text: string): string =>
    say(language, "overview-labelled", { label: say(language, `answer-${part}`), text });
  const commands = [
    `# ${say(language, "review-variant")}`,
    `npx faultline hunt ${shellWord(nameDeployed(candidate.topology, candidate.system))}`,
    ...(replay === undefined ? [] : [`# ${say(language, "review-miss-run")}`, replay]),
  ];
  return [
    markdownList(lines.flatMap(([part, text]) => (text === undefined ? [] : label(part, text)))),
    fenceText(commands.join("\n")),
  ];
}
