import { useState } from "preact/hooks";
import { SECOND } from "../../host/time.ts";
import { writeValue, type Parameter } from "../../scenarios/definition/parameters.ts";
import { usePage } from "../shell/page.ts";

/** The fields that ask for a curve have these names, which no setting can have. */
export const CURVE_FIELDS = { name: "curve-name", from: "curve-from", to: "curve-to", button: "curve-draw" } as const;

/** Asks for a numeric setting and its range. It is a part of the form "What if". */
export function CurveFields({ parameters }: { readonly parameters: readonly Parameter[] }) {
  const page = usePage();
  const [name, setName] = useState(parameters[0]?.name);
  const chosen = parameters.find((each) => each.name === name);
  if (chosen === undefined) return null;
  const [from, to] = suggestRange(chosen).map((value) => writeValue(chosen, value));
  return (
    <p class="what-if-actions curve-fields" onKeyDown={drawOnEnter}>
      <label>
        {page.say("curve-vary")}{" "}
        <select name={CURVE_FIELDS.name} value={name} onChange={({ currentTarget }) => setName(currentTarget.value)}>
          {parameters.map((each) => (
            <option key={each.name}>{each.name}</option>
          ))}
        </select>
      </label>
      <label>
        {page.say("curve-from")} <input key={name} name={CURVE_FIELDS.from} defaultValue={from} autoComplete="off" />
      </label>
      <label>
        {page.say("curve-to")} <input key={name} name={CURVE_FIELDS.to} defaultValue={to} autoComplete="off" />
      </label>
      <button type="submit" name={CURVE_FIELDS.button}>
        {page.say("curve-draw")}
      </button>
    </p>
  );
}

/** Enter would otherwise press the form's first button, which simulates a variant. */
function drawOnEnter(event: KeyboardEvent): void {
  if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  (event.currentTarget as HTMLElement).querySelector("button")?.click();
}

/** Suggests a range around the default. A long default, such as a lease of 30 s, is the upper end. */
function suggestRange({ usual, unit, min = 0, max = Infinity }: Parameter): [number, number] {
  const middle = Number(usual) || (unit === "duration" ? SECOND : 100);
  const [from, to] = unit === "duration" && middle >= 10 * SECOND ? [SECOND, middle] : [middle / 2, 10 * middle];
  return [Math.max(min, Math.ceil(from)), Math.min(max, to)];
}
