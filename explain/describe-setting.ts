/** Says what a setting means, which values it allows, and why a value is refused. */

import type { Message } from "../host/text/message.ts";
import { settingMeaning } from "../messages/catalogue.ts";
import { checkedMessage } from "../messages/english.ts";
import { render, type Language } from "../messages/render.ts";
import { writeChange, writeValue, type Parameter, type VariantError } from "../scenarios/definition/parameters.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import type { Setting, SettingProblem, SettingValue } from "../topologies/definition/settings.ts";

/** Our translations are by name, so they do not fit a user's setting of the same name. */
export function describeMeaning(design: string, { name, meaning }: Parameter, language: Language): string | undefined {
  return meaning === undefined || isOwnDesign(design) ? meaning : settingMeaning(name, meaning, language);
}

function describeRange(setting: Setting): Message {
  const { usual, unit, min = 0, max, choices, format } = setting;
  if (choices !== undefined) return checkedMessage("range-choices", { choices: choices.join(", ") });
  if (format !== undefined) return checkedMessage("range-format", { example: format.example });
  if (typeof usual !== "number") return checkedMessage(typeof usual === "string" ? "range-text" : "range-switch");
  const least = writeValue(setting, min);
  if (max === undefined) return checkedMessage("range-least", { least });
  return checkedMessage("range-between", { least, most: writeValue(setting, max) + (unit === "ppm" ? " ppm" : "") });
}

function describeDependence({ setting: other, factor }: NonNullable<Setting["above"]>): Message {
  return factor === undefined
    ? checkedMessage("range-above", { other })
    : checkedMessage("range-times", { other, factor });
}

/** Returns a setting's range with its dependence, such as "from 1ms to 24h; more than leaseInterval". */
export function describeAllowed(setting: Setting, language: Language): string {
  const conditions = [
    describeRange(setting),
    ...(setting.above === undefined ? [] : [describeDependence(setting.above)]),
  ];
  return conditions.map((each) => render(each, language)).join(language === "en" ? "; " : "；");
}

/** @param written the value as the user wrote it */
export function describeSettingProblem(design: string, problem: SettingProblem, written?: string): Message {
  const { name, setting, value, other } = problem;
  const show = (each: SettingValue): string => (typeof each === "string" ? `"${each}"` : writeValue(setting, each));
  const refused = { design, name, value: written === undefined || written === "" ? show(value) : written };
  if (setting.above === undefined || other === undefined) {
    const { id, params } = describeRange(setting);
    return checkedMessage("error-setting-range", { ...refused, ...params, range: id });
  }
  const { id, params } = describeDependence(setting.above);
  return checkedMessage("error-setting-above", { ...refused, ...params, range: id, otherValue: show(other) });
}

/** Says why a design does not accept a change. */
export function describeVariantError(design: string, { change, problem }: VariantError): Message {
  if (problem.kind === "refused") return describeSettingProblem(design, problem, problem.written);
  if (problem.kind === "value") {
    const { parameter } = problem;
    const { id, params } = describeRange(parameter);
    const wanted = { ...params, range: id, example: writeChange(parameter, parameter.usual) };
    return checkedMessage(`error-variant-${parameter.type}`, { design, change, name: parameter.name, ...wanted });
  }
  const { name, known } = problem;
  return checkedMessage(known.length === 0 ? "error-variant-none" : "error-variant-unknown", { design, change, name });
}
