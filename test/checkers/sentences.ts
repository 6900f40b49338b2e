import { expect } from "vitest";
import type { Message } from "../../host/text/message.ts";
import type { CheckResult } from "../../checkers/verdict.ts";
import { isMessageId } from "../../messages/english.ts";
import { languages, render } from "../../messages/render.ts";

/** Returns the message of each violation, before translation. */
export function messagesOf(result: CheckResult): Message[] {
  sentencesOf(result);
  return result.violations.map(({ message }) => message);
}

/** What a template shows if it lacks a value, or was given one that is no text. */
const UNFILLED = /[{}]|undefined|NaN|Infinity/;

/**
 * Returns the English sentence of each violation, after checking that its message fits its template in every language.
 */
export function sentencesOf({ violations, unknown }: CheckResult): string[] {
  const messages = violations.flatMap(({ message, cycle }) => [message, ...(cycle ?? []).map((step) => step.message)]);
  // One look at all texts, because a matcher for each would take most of the time of tests with thousands of results.
  const wrong = [...messages, ...(unknown === undefined ? [] : [unknown])].flatMap((message) =>
    isMessageId(message.id)
      ? languages.map((language) => render(message, language)).filter((text) => UNFILLED.test(text))
      : [message.id],
  );
  const titles = violations.map(({ kind }) => `title-${kind}`).filter((title) => !isMessageId(title));
  expect([...wrong, ...titles]).toEqual([]);
  return violations.map(({ message }) => render(message));
}
