import type { Message } from "../host/text/message.ts";
import type { Translatable } from "../host/text/translatable.ts";
import { translated } from "../messages/translated.ts";
import type { MessageId } from "../messages/english.ts";
import { render, type Language } from "../messages/render.ts";

/** A text for the user: a message of the catalogues, or a string from elsewhere, such as an error of Node. */
export type Text = string | Sentence | Translatable;

/** A message whose parameters may themselves be texts to translate. */
export interface Sentence extends Message {
  readonly parts?: Readonly<Record<string, Text>>;
}

/** Creates a message from its id in the catalogues. @param parts parameters that are texts to translate */
export function text(id: MessageId, params: Message["params"] = {}, parts: Sentence["parts"] = {}): Sentence {
  return { id, params, parts };
}

/** Returns a text in the given language. */
export function wordsOf(sentence: Text, language: Language): string {
  if (typeof sentence === "string") return sentence;
  if ("template" in sentence) return translated(sentence, language);
  const parts = Object.entries(sentence.parts ?? {}).map(([name, part]) => [name, wordsOf(part, language)] as const);
  return render({ id: sentence.id, params: { ...sentence.params, ...Object.fromEntries(parts) } }, language);
}

/** An error that is printed in one line in the user's language. Its `message` is the English text. */
export class MessageError extends Error {
  readonly said: Sentence;

  constructor(sentence: Sentence, options?: ErrorOptions) {
    super(wordsOf(sentence, "en"), options);
    this.said = sentence;
  }
}

/** Invalid arguments or input. Prints one line with the error and how to correct it. Exit code 254. */
export class UsageError extends MessageError {
  override readonly name = "UsageError";
  /** Remedies, one per line. */
  readonly hints: readonly Sentence[];

  /** Takes only messages of the catalogues, so that no error exists in one language alone. */
  constructor(sentence: Sentence, ...hints: Sentence[]) {
    super(sentence);
    this.hints = hints;
  }
}
