import { differingNeeds, valueOfField, valueText } from "../../evaluation/choice/system-fields.ts";
import type { System } from "../../evaluation/system.ts";
import { formatCount } from "../../messages/format.ts";
import { systemText } from "../../report/designs/notes.ts";
import { usePage, type Page } from "../shell/page.ts";
import { beginSites, changeText, idOfField, idOfNotice, limitText } from "./needs-form.tsx";
import {
  currentSettings,
  invalidNeeds,
  isInDollars,
  isSize,
  NEED_FIELDS,
  NEED_NAMES,
  parseNeed,
  possibleMeanings,
  defaultWithNeeds,
  withNeeds,
  type NeedName,
  type Systems,
} from "./question.ts";

/** Matches an amount that names another currency than US dollars. */
const OTHER_CURRENCY = /(?![$＄])\p{Sc}|(?<!美)元|\b(?!USD)[A-Z]{3}\b/u;

interface Props {
  readonly systems: Systems;
  /** The chosen one, with its own needs. */
  readonly system: System;
  readonly hasSites?: boolean;
}

/**
 * Says where the answer rests on a value that the reader has not chosen: one that replaces an invalid value, or one
 * that the system brings along.
 */
export function FormNotices({ systems, system, hasSites = false }: Props) {
  const page = usePage();
  const settings = currentSettings(page.settings);
  const asked = withNeeds(system, settings);
  const usual = hasSites ? asked : defaultWithNeeds(systems, system, settings);
  const brought = differingNeeds(asked, usual).map((field) => {
    const [name, before] = [NEED_NAMES.find((each) => NEED_FIELDS[each] === field), valueOfField(usual, field)];
    return page.say("needs-of-system", {
      change: changeText(page, { field, value: valueOfField(asked, field) }),
      usual: name === undefined ? valueText(field, before) : limitText(page, name, before),
    });
  });
  const { budget: text = "" } = settings;
  const amount = parseNeed("budget", text);
  const warnings =
    amount !== undefined && isInDollars(system) && OTHER_CURRENCY.test(text)
      ? [...brought, page.say("needs-other-currency", { text, amount })]
      : brought;
  return (
    <div class="needs-notices" role="status">
      {invalidNeeds(settings).map((name) => (
        <InvalidNeed key={name} name={name} text={settings[name] ?? ""} asked={asked} />
      ))}
      {warnings.map((sentence) => (
        <p key={sentence} class="warn">
          {sentence}
        </p>
      ))}
      {!hasSites && (
        <p class="compare-note">
          {page.say("needs-measured-on", { system: systemText(system, page.language.value) })}
          <button type="button" class="link screen-only" onClick={() => beginSites(page)}>
            {page.say("needs-name-sites")}
          </button>
        </p>
      )}
    </div>
  );
}

/** Says what to write instead of a text, and asks which of its possible meanings the reader had in mind. */
function InvalidNeed({
  name,
  text,
  asked,
}: {
  readonly name: NeedName;
  readonly text: string;
  readonly asked: System;
}) {
  const page = usePage();
  const meanings = possibleMeanings(name, text);
  const params = {
    label: page.say(`needs-${name}`),
    text,
    used: limitText(page, name, valueOfField(asked, NEED_FIELDS[name])),
  };
  const choose = (meaning: string): void => {
    page.set({ [name]: meaning });
    // The button disappears, and the focus would otherwise be lost with it.
    document.getElementById(idOfField(name))?.focus();
  };
  return (
    <p id={idOfNotice(name)} class="bad">
      {meanings.length === 0
        ? page.say("needs-invalid", { ...params, remedy: rangeText(page, name) })
        : page.say("needs-unclear", params)}
      {meanings.map((meaning) => (
        <button key={meaning} type="button" onClick={() => choose(meaning)}>
          {meaning}
        </button>
      ))}
    </p>
  );
}

function rangeText(page: Page, name: NeedName): string {
  const field = NEED_FIELDS[name];
  if (name === "share") return page.say("needs-write-share");
  if (isSize(name))
    return page.say("needs-write-size", {
      least: limitText(page, name, field.min),
      most: limitText(page, name, field.max),
    });
  const textOf = (value: number): string => (field.kind === "duration" ? valueText(field, value) : formatCount(value));
  return page.say(`needs-write-${field.kind}`, { least: textOf(field.min), most: textOf(field.max) });
}
