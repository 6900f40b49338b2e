/** Turns a fact into its sentence, a translatable message, by filling the fact's text template with the fields of the fact. */
import type { Message } from "../../../host/text/message.ts";
import { printable } from "../../../messages/printable.ts";
import { rankEpoch } from "../../facts/leaders.ts";
import { shownParams } from "../../wording/record-message.ts";
import { MACHINE_FIELDS, type Fact } from "../fact.ts";
import { COMMON_WORDINGS } from "./common.ts";
import { COPY_WORDINGS } from "./copies.ts";
import { FILE_WORDINGS } from "./files.ts";
import { join, type Part } from "./phrase.ts";
import { plainHost, plainMessage, plainName, plainQuotation, type Naming } from "./plain-names.ts";
import { PROGRAM_WORDINGS } from "./programs.ts";
import { PROTECTION_WORDINGS } from "./protection.ts";
import { STATE_WORDINGS } from "./state.ts";

const WORDINGS = {
  ...COMMON_WORDINGS,
  ...COPY_WORDINGS,
  ...STATE_WORDINGS,
  ...PROTECTION_WORDINGS,
  ...PROGRAM_WORDINGS,
  ...FILE_WORDINGS,
} as Readonly<Record<string, (fact: Fact, naming: Naming) => Part>>;

/** The slots that quote a message, a file or a state, in which keys and values stand among other words. */
const QUOTING_SLOTS: ReadonlySet<string> = new Set(["fields", "state", "before", "after", "added", "entry"]);

/**
 * Returns the sentence of a fact.
 *
 * @param naming the story whose plain names it uses. By default, it has the names of the run.
 */
export function word(part: Part, naming: Naming = {}): Message {
  return fill(part, naming, {});
}

function fill(part: Part, naming: Naming, outer: object): Message {
  if (part === undefined) return { id: "story-none", params: {} };
  if (isList(part)) return fill(join("list", part), naming, outer);
  if ("params" in part) return plainMessage(naming, part);
  if ("template" in part) return fillTemplate(part.template, { ...outer, ...part.fields }, part.fields, naming);
  const wording = WORDINGS[part.kind];
  return wording ? fill(wording(part, naming), naming, {}) : fillTemplate(`story-${part.kind}`, part, part, naming);
}

/** @param own the fields of the phrase itself. It inherits no part, which could contain the phrase. */
function fillTemplate(id: string, fields: object, own: object, naming: Naming): Message {
  const params: Record<string, string | number> = {};
  for (const { name, format } of shownParams(id)) {
    const value: unknown = Reflect.get(format === "nested" ? own : fields, name);
    if (format === "nested") {
      const nested = fill(value as Part, naming, fields);
      params[name] = nested.id;
      for (const [slot, each] of Object.entries(nested.params)) params[`${name}.${slot}`] = each;
    } else if (typeof value === "number") params[name] = name === "epoch" ? rankEpoch(value, naming.epochs) : value;
    else if (typeof value === "string" || Array.isArray(value))
      params[name] = [value as string | string[]]
        .flat()
        .map((each) => nameText(each, name, format, naming))
        .join(", ");
  }
  return { id, params };
}

function nameText(text: string, slot: string, format: string, naming: Naming): string {
  if (MACHINE_FIELDS.has(slot)) return plainHost(naming, text);
  if (slot === "key" || slot === "otherKey") return plainName(naming, text, "key");
  if (slot === "value" || slot === "shown" || format === "value" || format === "is")
    return plainName(naming, text, "value");
  return printable(QUOTING_SLOTS.has(slot) ? plainQuotation(naming, text) : text);
}

function isList(part: Part): part is readonly Part[] {
  return Array.isArray(part);
}
