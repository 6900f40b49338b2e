import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { titleMessage } from "../../describe-problem.ts";
import { phrase } from "./phrase.ts";
import { word } from "./word.ts";

export const ILLUSTRATION_TITLE: Message = { id: "story-title-illustration", params: {} };

/** A story's title is about one run, so it names the invariant, or the operation whose result a model does not allow. */
export function titleOf(finding: Finding): Message {
  const [title, { invariant, call, value }] = [titleMessage(finding), finding.message.params];
  const isOfModel = finding.kind === "workload-violated" && finding.rule === undefined;
  if (isOfModel && call !== undefined && value !== undefined) return word(phrase("title-of-result", { call, value }));
  const isOfInvariant = finding.kind === "invariant-broken" && invariant !== undefined;
  return isOfInvariant ? word(phrase("title-of-invariant", { invariant, title })) : title;
}
