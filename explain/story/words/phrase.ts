/** Defines phrases, the text templates with values for their slots from which the sentences of a story are put together. */
import type { Message } from "../../../host/text/message.ts";
import type { IdAfter, MessageId } from "../../../messages/english.ts";
import type { Fact } from "../fact.ts";
import type { Naming } from "./plain-names.ts";

/** A template with what fills its slots. A part that lacks a slot's field takes that of the phrase around it. */
export interface Phrase {
  readonly template: MessageId;
  readonly fields: object;
}

/** What can fill a nested slot. An array becomes a list with commas, and a missing part is empty. */
export type Part = Phrase | Fact | Message | readonly Part[] | undefined;

/**
 * How facts are worded. The type checker requires an entry for each kind that has no template "story-KIND". Such a
 * template is filled with the fields of the fact.
 */
export type Wordings<Some extends { readonly kind: string }> = {
  readonly [Kind in Exclude<Some["kind"], IdAfter<"story-">>]: Wording<Some, Kind>;
} & { readonly [Kind in Some["kind"]]?: Wording<Some, Kind> };

type Wording<Some, Kind> = (fact: Some & { readonly kind: Kind }, naming: Naming) => Part;

export function phrase(id: IdAfter<"story-">, fields: object = {}): Phrase {
  return { template: `story-${id}`, fields };
}

/** Joins parts with a template that has the slots `first` and `rest`. */
export function join(id: "list" | "sentences" | "clauses", parts: readonly Part[]): Part {
  const [first, ...rest] = parts.filter((part) => part !== undefined);
  return rest.length === 0 ? first : phrase(id, { first, rest: join(id, rest) });
}
