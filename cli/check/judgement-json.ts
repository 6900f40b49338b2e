import { render, type Language } from "../../messages/render.ts";
import type { Message } from "../../host/text/message.ts";
import type { CheckRequest } from "../../terminal/check-messages.ts";
import type { CheckOutcome } from "./check-process.ts";
import { sentencesOf } from "../../terminal/judgement-sentences.ts";
import { wordsOf } from "../../terminal/usage-error.ts";

/** The version of the output format, which docs/json.md describes. */
const SCHEMA = "faultline-check/1";

/** Formats the outcome for programs, as one line of JSON. */
export function judgementJson(
  { file, model, checkedAs }: CheckRequest,
  outcome: CheckOutcome,
  reason: Message | undefined,
  language: Language,
): string {
  const subject = { schema: SCHEMA, file, model };
  switch (outcome.type) {
    case "judged": {
      const { unknown, violations, elapsed, lineOf: _, ...judgement } = outcome.judgement;
      const say = sentencesOf(outcome.judgement, language);
      const withText = (message: Message): object => ({ ...message, text: say(message) });
      return JSON.stringify({
        ...subject,
        ...judgement,
        checkedAs,
        milliseconds: Math.round(elapsed),
        ...(unknown === undefined ? {} : { reason: withText(unknown) }),
        violations: violations.map(({ message, cycle, ...violation }) => ({
          ...violation,
          message: withText(message),
          ...(cycle === undefined
            ? {}
            : { cycle: cycle.map((step) => ({ ...step, message: withText(step.message) })) }),
        })),
      });
    }
    case "unusable": {
      const { line, reason: sentence } = outcome.problem;
      return JSON.stringify({ ...subject, verdict: "unusable", error: { line, reason: wordsOf(sentence, language) } });
    }
    case "too-large":
      return JSON.stringify({
        ...subject,
        operations: outcome.read,
        verdict: "unknown",
        ...(reason === undefined ? {} : { reason: { ...reason, text: render(reason, language) } }),
        violations: [],
      });
    case "stopped":
      return JSON.stringify({ ...subject, verdict: "interrupted" });
    case "failed":
      return JSON.stringify({ ...subject, verdict: "failed", error: { reason: outcome.message } });
  }
}
