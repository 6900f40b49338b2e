/** The choice of a design and its assumptions, as blocks of Markdown for a design review. */

import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import { missedBy } from "../../evaluation/choice/judgements.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import type { SiteAdvice } from "../../evaluation/choice/sites/advise.ts";
import { namesWithin, SYSTEM_FIELDS, describeLacks } from "../../evaluation/choice/system-fields.ts";
import type { Field } from "../../evaluation/choice/system-fields.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { hasServicesFor } from "../../evaluation/system.ts";
import { escapeMarkdown, fenceText, markdownList, markdownTable } from "../../messages/markdown.ts";
import { say, type Language } from "../../messages/render.ts";
import { ANSWER_PARTS, answerText } from "../choice/answer.ts";
import { defaultsText, fieldsText } from "../choice/fields-text.ts";
import { listOf } from "../choice/list-of.ts";
import { designsToChooseFrom, ownDesignsIn } from "../choice/own-designs.ts";
import { conditionalPicks, findDefaultPick, isRefuted, pickText, type ConditionalPick } from "../choice/picks.ts";
import { nameWithCopies, reasonText } from "../choice/reason.ts";
import { remedyText } from "../choice/recommendation.ts";
import { sitesText, type SiteNote, type SitesText } from "../choice/sites.ts";
import { systemFileOf } from "../choice/system-template.ts";
import { ownStandingText } from "../choice/verdicts.ts";
import { budgetNotes } from "../designs/budget-notes.ts";
import { methodOf, systemText } from "../designs/notes.ts";
import type { SuiteReport } from "../suite-report.ts";
import type { ReviewedCandidate } from "./candidate-markdown.ts";

/** The choice for a user's system. */
export interface SystemChoice {
  readonly choice: Choice;
  /** The fields that the system file leaves out. */
  readonly defaults: readonly Field[];
  /** The text of the system file; undefined for a standard system. */
  readonly written?: string | undefined;
  /** The designs that have a part of their own in the review. */
  readonly candidates: readonly Pick<ReviewedCandidate, "candidate">[];
  /** Whether the user has named designs. The review then leaves out the others, apart from the chosen one. */
  readonly hasNamed: boolean;
  readonly remedies: readonly Remedy[];
  readonly sites?: SiteAdvice | undefined;
}

interface ChoiceMarkdown {
  /** The designs that the blocks recommend. */
  readonly chosen: readonly string[];
  readonly blocks: readonly string[];
}

/** Says how the user's designs stand, and which design to choose in each common case. */
export function picksMarkdown(
  report: SuiteReport | undefined,
  measurements: Measurements,
  language: Language,
): ChoiceMarkdown {
  const own = ownDesignsIn(report, measurements);
  const designs = designsToChooseFrom(own);
  const picks = conditionalPicks(measurements, designs);
  const usual = findDefaultPick(picks, report)?.chosen.topology.id;
  const sentences = [
    ...(usual === undefined ? [] : [say(language, "pick-if-unsure", { design: usual })]),
    ...own.map((design) => ownStandingText(chooseDesign(designs, measurements), design, language)),
  ];
  const heads = (["review-case", "column-mode", "review-gives"] as const).map((id) => say(language, id));
  const rows = picks.map((pick) => [
    pickText(pick, language).condition,
    pick.chosen.topology.id,
    describePick(pick, report, language),
  ]);
  return {
    chosen: picks.map(({ chosen }) => chosen.topology.id),
    blocks: [...sentences.map(escapeMarkdown), markdownTable(heads, rows)],
  };
}

function describePick(pick: ConditionalPick, report: SuiteReport | undefined, language: Language): string {
  if (isRefuted(pick, report)) return say(language, "decide-warning", { design: pick.chosen.topology.id });
  const { machines, loss, outage, replicaOutage, throughputRatio: ratio } = pickText(pick, language);
  const gain = ratio === undefined ? [] : [say(language, "pick-throughput-brief", { ratio })];
  return [machines, loss, outage, replicaOutage ?? [], gain].flat().join(say(language, "list-semicolon"));
}

/** Says which design suits a system, with all reasons and risks, and how each other design fares. */
export function answerMarkdown(
  { choice, remedies, sites, candidates, hasNamed }: SystemChoice,
  report: SuiteReport | undefined,
  measurements: Measurements,
  language: Language,
): string[] {
  const text = answerText(choice, language);
  const bySite = sites && sitesText(sites, language);
  const label = (part: (typeof ANSWER_PARTS)[number] | SiteNote["part"] | "remedy", sentence: string): string =>
    say(language, "overview-labelled", { label: say(language, `answer-${part}`), text: sentence });
  // The choice relies on promises, so a reviewer must learn at once that the runs do not bear them out.
  const doubtful = ownDesignsIn(report, measurements).filter(({ is }) => is === "broken" || is === "untested");
  const reasons = [
    ...doubtful.map((design) => ownStandingText(choice, design, language)),
    ...ANSWER_PARTS.flatMap((part) => (text[part] === undefined ? [] : label(part, text[part]))),
    ...(bySite?.notes.map((note) => label(note.part, note.text)) ?? []),
    ...(bySite?.remedies ?? remedies.map((each) => remedyText(each, language))).map((each) => label("remedy", each)),
    ...text.details,
    ...describeAbsences(choice, measurements, language),
  ];
  const rows = [...choice.fitting, ...choice.others]
    .filter((each) => candidates.every(({ candidate }) => candidate !== each))
    .map((candidate) => [
      nameWithCopies(candidate.topology.id, candidate, choice.system, language),
      missedBy(candidate).map((each) => reasonText(each, language))[0] ?? say(language, "review-standing-fits"),
    ]);
  const heads = [say(language, "review-also-compared"), say(language, "review-gives")];
  return [
    `**${escapeMarkdown(text.headline)}**`,
    markdownList(reasons),
    ...(bySite ? sitesMarkdown(bySite) : []),
    ...(rows.length === 0 || hasNamed ? [] : [markdownTable(heads, rows)]),
  ];
}

function sitesMarkdown({ clients, losses, source }: SitesText): string[] {
  const tables = [clients, losses].filter(({ rows }) => rows.length > 0);
  return [
    ...tables.flatMap(({ title, head, rows }) => [escapeMarkdown(title), markdownTable(head, rows)]),
    escapeMarkdown(source),
  ];
}

function describeAbsences(choice: Choice, measurements: Measurements, language: Language): string[] {
  const absent = [
    ["choice-unmeasured", choice.unmeasured],
    ["choice-too-large", choice.tooLarge],
  ] as const;
  const ids = choice.standings.map(({ topology }) => topology.id);
  return [
    ...absent.flatMap(([id, designs]) => {
      const names = designs.map((design) => design.id).join(say(language, "list-comma"));
      return names === "" ? [] : say(language, id, { designs: names });
    }),
    ...budgetNotes(measurements, ids, language),
  ];
}

/** Lists the system, the method, and every value of the system with the name that it has in a system file. */
export function assumptionsMarkdown(
  measurements: Measurements,
  answer: Pick<SystemChoice, "defaults" | "written"> | undefined,
  language: Language,
): string[] {
  const { system } = measurements;
  const { defaults, written = system.sites && systemFileOf(system) } = answer ?? {};
  const isDefault = (field: Field): boolean => defaults?.some(({ path }) => path === field.path) !== false;
  const lacking = describeLacks(system.lacks);
  const rows = namesWithin("").flatMap((group) => {
    if (group in lacking) return [[group, "false", ...(defaults === undefined ? [] : [""])]];
    const fields = SYSTEM_FIELDS.filter(({ path }) => path.split(".")[0] === group);
    const given = fields.filter((field) => !isDefault(field));
    const stated = defaults === undefined ? [] : [fieldsText(group, given, system, language)];
    // Each pick has needs of its own.
    if (fields.length === 0 || (group === "needs" && defaults === undefined)) return [];
    return [[group, ...stated, defaultsText(group, fields.filter(isDefault), system, language)]];
  });
  const heads = defaults === undefined ? (["review-values"] as const) : (["review-stated", "review-defaults"] as const);
  const designs = MAIN_DESIGNS.filter((design) => !hasServicesFor(system, design)).map(({ id }) => id);
  const leftOut =
    designs.length === 0 ? [] : [say(language, "review-left-out", { designs: listOf(designs, language) })];
  return [
    markdownList([systemText(system, language), ...leftOut, ...methodOf(measurements, language)]),
    ...(written === undefined ? [] : [fenceText(written.trimEnd())]),
    markdownTable([say(language, "review-fields"), ...heads.map((id) => say(language, id))], rows),
  ];
}
