import type { Message } from "../host/text/message.ts";
import type { ExpectationProblem } from "../runs/results/agreement.ts";
import type { Gap } from "../runs/results/gaps.ts";
import { findControl, type LedgerRow } from "../runs/results/ledger.ts";
import type { MissedFaults } from "../runs/results/tested.ts";
import { listNamed, type Counts } from "../runs/results/tally.ts";
import { isForeseen, type BrokenRule, type Expectation, type Finding } from "../runs/scenario.ts";
import { checkedMessage, type MessageId } from "../messages/english.ts";
import { render, say, wordFor, type Language } from "../messages/render.ts";

type Noun =
  | ("seed" | "run" | "design" | "entry" | "case" | "worker" | "shard" | "client" | "class" | "finding" | "new-finding")
  | ("pair" | "try" | "variant" | "fault" | "promise" | "workload" | "bug" | "seed-tried" | "state-tried")
  | ("upgrade" | "rollback" | "problem" | "node" | "operation");

/** Returns the text of a finding's name, which is also the title of its story. */
export function titleMessage({ kind, name = kind, rule }: Pick<Finding, "kind" | "name" | "rule">): Message {
  if (rule !== undefined) return checkedMessage("workload-reported", { text: rule.sentence });
  return checkedMessage(`story-title-${name}`);
}

/**
 * Returns the title of a finding with its claim, such as "A replica answered from outdated files (SD-3)".
 *
 * @param name the name of the finding, or its kind if it has none. A report of another build may have unknown names.
 */
export function findingTitle(name: string, claim: string | undefined, language: Language = "en"): string {
  const title = wordFor("story-title", name, language);
  if (claim === undefined) return title;
  return language === "zh-CN" ? `${title}（${claim}）` : `${title} (${claim})`;
}

/** A finding, or the findings of one name. */
interface TitledFinding {
  readonly kind?: string;
  readonly name?: string | undefined;
  readonly rule?: BrokenRule | undefined;
  readonly claim?: string | undefined;
}

/** Returns the user's own sentence for a broken rule, and otherwise the same as {@link findingTitle}. */
export function titleOfFinding(
  { kind = "", name = kind, rule, claim }: TitledFinding,
  language: Language = "en",
): string {
  return rule?.sentence ?? findingTitle(name, claim, language);
}

/** Returns the claim that a violation belongs to, or its title if it has none. */
export function subjectOf(
  { claim, finding }: { readonly claim?: string | undefined; readonly finding: string },
  language: Language,
): string {
  return claim ?? (language === "en" ? finding : findingTitle(finding, undefined, language));
}

interface JudgedEntry {
  readonly counts: Pick<Counts, "findings" | "named">;
  readonly expectation: Expectation;
  readonly problems: readonly ExpectationProblem[];
}

/** Lists the findings that an entry's expectation does not allow, one for each name. */
export function listUnforeseen({ counts, expectation }: JudgedEntry, language: Language) {
  return listNamed(counts).flatMap((named) => {
    const { name, kinds, seeds, smallestSeed } = named;
    const unforeseen = kinds.filter((kind) => !isForeseen(expectation, kind));
    if (unforeseen.length === 0) return [];
    const title = titleOfFinding(named, language);
    // An expectation lists kinds, so its author needs to know which one it lacks.
    const listsKinds = expectation.kind === "violates" || expectation.except !== undefined;
    const lacking = listsKinds && unforeseen.some((kind) => kind !== name) ? ` [${unforeseen.join(", ")}]` : "";
    return { title: title + lacking, seeds, smallestSeed };
  });
}

/** Explains why an entry has missed its expectation or is undecided, with one line for each reason. */
export function problemTexts(entry: JudgedEntry, language: Language = "en"): string[] {
  const first = entry.problems.find(({ kind }) => kind === "unforeseen-finding");
  return entry.problems.flatMap((problem) => {
    if (problem.kind !== "unforeseen-finding") return problemText(problem, language);
    return problem === first ? listUnforeseen(entry, language).map((each) => describeUnforeseen(each, language)) : [];
  });
}

function describeUnforeseen(
  {
    title,
    seeds,
    smallestSeed: smallest,
  }: { readonly title: string; readonly seeds: number; readonly smallestSeed: number },
  language: Language,
): string {
  return say(language, "problem-unforeseen-finding", { title, seeds: counted("seed", seeds, language), smallest });
}

/** Explains in one line why an expectation was missed or is undecided. */
export function problemText(problem: ExpectationProblem, language: Language = "en"): string {
  const { kind, ...rest } = problem;
  switch (problem.kind) {
    case "failed-runs":
    case "unknown-verdicts":
      return say(language, `problem-${problem.kind}`, {
        runs: counted("run", problem.runs, language),
      });
    case "unforeseen-finding":
      return describeUnforeseen(
        { ...problem, title: findingTitle(problem.finding, problem.claim, language) },
        language,
      );
    case "not-found":
      return say(language, "problem-not-found", { what: subjectOf(problem, language), seeds: problem.withinSeeds });
    case "too-many-excused": {
      const { excused, seeds } = problem;
      return say(language, "problem-too-many-excused", { excused, runs: counted("run", seeds, language) });
    }
    case "nothing-succeeded":
    case "nothing-judged":
    case "data-untested":
    case "never-verified":
    case "never-stored":
    case "outside-disk":
    case "fault-never-fired":
    case "not-done":
      return render(gapMessage(problem), language);
    case "situation-missing":
    case "too-few-seeds":
    case "one-shard-only":
      return say(language, `problem-${problem.kind}`, rest as Message["params"]);
  }
}

/** Says why runs tested nothing. */
export function gapMessage(gap: Gap): Message {
  if (gap.kind === "not-done") return openRowMessage(gap.row, gap);
  if (gap.kind === "never-stored") {
    const id: MessageId = gap.ofProgram === true ? "gap-server-never-stored" : "gap-never-stored";
    return { id, params: { property: gap.property } };
  }
  if (gap.kind === "outside-disk") return { id: "gap-outside-disk", params: { folders: gap.folders.join(", ") } };
  const { kind: _, ...params } = gap;
  const message = (id: MessageId): Message => ({ id, params });
  switch (gap.kind) {
    case "nothing-succeeded":
      if (gap.attempted > 0) return message(`gap-${gap.of}`);
      return message(gap.skipped > 0 ? "gap-undeclared" : "gap-no-operations");
    case "nothing-judged":
      return message(gap.promises === 0 ? "gap-no-promises" : "gap-nothing-judged");
    case "data-untested":
      return message(gap.reason === "no-reads" ? "gap-no-reads" : `data-reason-${gap.reason}`);
    case "never-verified":
      return message("gap-never-verified");
    case "fault-never-fired":
      return message(gap.reason === undefined ? "problem-fault-never-fired" : `gap-fault-${gap.reason}`);
  }
}

/** Says what a test still owes, and how to provide it. */
export function openRowMessage(
  row: LedgerRow,
  { reason = "not-due", lacks = "" }: Partial<Pick<MissedFaults, "reason" | "lacks">> = {},
): Message {
  const { kind, name, of = "", times = 1 } = row;
  const control = findControl(row);
  if (control !== undefined)
    return checkedMessage(of === "" ? `control-missed-${control}` : "control-missed-of", { of });
  const id: MessageId = kind === "fault" ? `ledger-fault-${reason}` : `ledger-open-${kind}`;
  return { id, params: { name, of: times > 1 ? `${times} × ${of}` : of, lacks } };
}

/** Formats a count with its noun: "1 seed", "2 seeds". */
export function counted(noun: Noun, count: number, language: Language): string {
  return say(language, count === 1 ? `count-${noun}-one` : `count-${noun}`, { count });
}
