import { differingNeeds, valueOfField, valueText } from "../../evaluation/choice/system-fields.ts";
import type { System } from "../../evaluation/system.ts";
import { formatCount } from "../../messages/format.ts";
import { systemText } from "../../report/designs/notes.ts";
import { usePage, type Page } from "../shell/page.ts";
import { changeText, limitText } from "./needs-form.tsx";
import {
  currentSettings,
  invalidNeeds,
  NEED_FIELDS,
  NEED_NAMES,
  withNeeds,
  type NeedName,
  type Systems,
} from "./question.ts";

/**
 * Says where the answer rests on a value that the reader has not chosen: one that replaces an invalid value, or one
 * that the system brings along.
 *
 * @param system the chosen one, with its own needs
 */
export function FormNotices({ systems, system }: { readonly systems: Systems; readonly system: System }) {
  const page = usePage();
  const settings = currentSettings(page.settings);
  const asked = withNeeds(system, settings);
  const usual = withNeeds(systems.all.get(systems.usual)?.system ?? system, settings);
  const invalid = invalidNeeds(settings).map((name) =>
    page.say("needs-invalid", {
      label: page.say(`needs-${name}`),
      text: settings[name] ?? "",
      remedy: rangeText(page, name),
      used: limitText(page, name, valueOfField(asked, NEED_FIELDS[name])),
    }),
  );
  const brought = differingNeeds(asked, usual).map((field) => {
    const [name, before] = [NEED_NAMES.find((each) => NEED_FIELDS[each] === field), valueOfField(usual, field)];
    return page.say("needs-of-system", {
      change: changeText(page, { field, value: valueOfField(asked, field) }),
      usual: name === undefined ? valueText(field, before) : limitText(page, name, before),
    });
  });
  return (
    <div class="needs-notices" role="status">
      {invalid.map((sentence) => (
        <p key={sentence} class="bad">
          {sentence}
        </p>
      ))}
      {brought.map((sentence) => (
        <p key={sentence} class="warn">
          {sentence}
        </p>
      ))}
      <p class="compare-note">{page.say("needs-measured-on", { system: systemText(system, page.language.value) })}</p>
    </div>
  );
}

function rangeText(page: Page, name: NeedName): string {
  const field = NEED_FIELDS[name];
  if (name === "share") return page.say("needs-write-share");
  const textOf = (value: number): string => (field.kind === "duration" ? valueText(field, value) : formatCount(value));
  return page.say(`needs-write-${field.kind}`, { least: textOf(field.min), most: textOf(field.max) });
}
