import { valueOfField, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import type { System } from "../../evaluation/system.ts";
import { say, type Language } from "../../messages/render.ts";

/** Lists some fields of a group of a system file, with their values. */
export function fieldsText(group: string, fields: readonly Field[], system: System, language: Language): string {
  return fields
    .map((field) => `${field.path.slice(group.length + 1)} ${valueText(field, valueOfField(system, field))}`)
    .join(say(language, "list-comma"));
}

/** Lists the fields that a file leaves out. A need that is left out rules no design out, so it has no value to show. */
export function defaultsText(group: string, fields: readonly Field[], system: System, language: Language): string {
  if (group !== "needs" || fields.length === 0) return fieldsText(group, fields, system, language);
  const names = fields.map(({ path }) => path.slice(group.length + 1)).join(say(language, "list-comma"));
  return say(language, "needs-not-stated", { names });
}
