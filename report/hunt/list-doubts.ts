import { problemText } from "../../explain/describe-problem.ts";
import { render, type Language } from "../../messages/render.ts";
import { listOmissions } from "../omissions.ts";
import type { HuntDetails } from "./hunt-schema.ts";

/**
 * Says why a hunt is undecided.
 *
 * @param maxGaps how many problems to name apart from the open rows of the ledger. Default all
 */
export function listDoubts(
  { pending = [], problems }: Pick<HuntDetails, "pending" | "problems">,
  language: Language,
  maxGaps = Infinity,
): string[] {
  const gaps = problems.filter(({ kind }) => kind !== "not-done").slice(0, maxGaps);
  const ledger = problems.flatMap((problem) => (problem.kind === "not-done" ? problem.row : []));
  return [
    ...pending.map((message) => render(message, language)),
    ...gaps.map((problem) => problemText(problem, language)),
    ...listOmissions({ ledger }, language).map(({ text }) => text),
  ];
}
