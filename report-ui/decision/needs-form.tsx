import { valueOf, valueText } from "../../evaluation/choice/system-fields.ts";
import type { System } from "../../evaluation/system.ts";
import { format, formatIn } from "../../report/designs/format-figure.ts";
import { usePage, type Page } from "../shell/page.ts";
import {
  chosenSystem,
  currentSettings,
  NEED_FIELDS,
  parseNeed,
  withNeeds,
  type NeedName,
  type Systems,
} from "./question.ts";

/** The limits to choose from. Any other can be written into the address. */
const OFFERED = {
  rpo: ["0s", "10ms", "100ms", "1s", "1min"],
  rto: ["1s", "10s", "1min", "30min", "1h", "8h"],
  downtime: ["5.3", "53", "530", "5300"],
  write: ["0.5ms", "1ms", "2ms", "5ms", "10ms", "100ms", "500ms"],
  read: ["0s", "0.5ms", "1ms", "2ms", "5ms", "10ms", "100ms"],
} as const;

/** Asks for the reader's system and needs. @param system the chosen one, with its own needs */
export function NeedsForm({ systems, system }: { readonly systems: Systems; readonly system: System }) {
  const page = usePage();
  const settings = currentSettings(page.settings);
  const { budget } = withNeeds(system, settings).needs;
  return (
    <form class="needs" aria-label={page.say("needs-title")} onSubmit={(event) => event.preventDefault()}>
      <label class="needs-system">
        {page.say("needs-system")}
        <select
          name="system"
          value={chosenSystem(systems, settings)}
          onChange={({ currentTarget: { value } }) =>
            change(page, "system", value === systems.usual ? undefined : value)
          }
        >
          {[...systems.all.keys()].map((name) => (
            <option key={name} value={name}>
              {page.say(`needs-system-${name}`)}
            </option>
          ))}
        </select>
      </label>
      {(Object.keys(OFFERED) as (keyof typeof OFFERED)[]).map((name) => (
        <Limit key={name} name={name} system={system} />
      ))}
      <label>
        {page.say("needs-budget")}
        <input
          name="budget"
          type="number"
          min={0}
          step="any"
          placeholder={page.say("needs-no-limit")}
          value={budget === 0 ? "" : budget}
          onChange={({ currentTarget: { value } }) => {
            const limit = parseNeed("budget", value) ?? 0;
            change(page, "budget", limit === system.needs.budget ? undefined : String(limit));
          }}
        />
      </label>
    </form>
  );
}

function Limit({ name, system }: { readonly name: keyof typeof OFFERED; readonly system: System }) {
  const page = usePage();
  const field = NEED_FIELDS[name];
  const own = valueOf(system, field);
  const given = parseNeed(name, currentSettings(page.settings)[name]);
  const isCount = name === "rpo" && system.needs.lost > 0;
  const limits = new Set([...OFFERED[name].flatMap((text) => parseNeed(name, text) ?? []), own, given ?? own]);
  // The system's own limit is no setting, so that another system brings its own.
  const settingOf = (limit: number): string => (limit === own && !isCount ? "" : valueText(field, limit));
  return (
    <label>
      {page.say(`needs-${name}`)}
      <select
        name={name}
        value={given === undefined ? "" : settingOf(given)}
        onChange={({ currentTarget: { value } }) => change(page, name, value === "" ? undefined : value)}
      >
        {isCount && <option value="">{page.say("needs-writes", { count: system.needs.lost })}</option>}
        {[...limits]
          .sort((one, other) => one - other)
          .map((limit) => (
            <option key={limit} value={settingOf(limit)}>
              {limitText(page, name, limit)}
            </option>
          ))}
      </select>
    </label>
  );
}

function limitText(page: Page, name: NeedName, limit: number): string {
  if (name === "downtime") return page.say("needs-minutes", { minutes: format(limit, "minutes") });
  if (limit === 0) return page.say(name === "rpo" ? "needs-no-loss" : "needs-no-limit");
  return formatIn(limit, "ns", page.language.value);
}

/** Also replaces the words of an older address, which would bring back a need that the reader has just reset. */
function change(page: Page, name: NeedName | "system", value: string | undefined): void {
  const cleared = Object.fromEntries(Object.keys(page.settings).map((old) => [old, undefined]));
  page.set({ ...cleared, ...currentSettings(page.settings), [name]: value });
}
