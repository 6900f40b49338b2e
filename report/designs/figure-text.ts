import type { FigureId } from "../../evaluation/figures/definitions.ts";
import type { Figure } from "../../evaluation/figures/figures.ts";
import { roundValue } from "../../messages/format-figure.ts";
import type { MessageId } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import type { DesignRow } from "./design-rows.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";

/** A formatted figure: its value, and a second line with its uncertainty. */
export interface FigureText {
  readonly value: string;
  /** Empty if the interval is as narrow as the digits shown. */
  readonly below: string;
}

/** Formats a cell of a table of designs. */
export function cellText(row: DesignRow, id: FigureId, language: Language): FigureText {
  const cell = row.cells.get(id) ?? "untested";
  if (typeof cell === "string")
    return { value: cell === "inapplicable" ? "–" : say(language, `measured-${cell}`), below: "" };
  // The figure is infinite as soon as one old value is lost. For a built-in design this means that all data is lost,
  // but a user's design may have kept the rest.
  if (cell.value === Infinity && isOwnDesign(row.design))
    return { value: say(language, "measured-old-data"), below: "" };
  const text = figureText(cell, language);
  return id === "lost-time" && cell.value === 0 && row.mayLose
    ? { ...text, below: say(language, "measured-no-promise") }
    : text;
}

/** Formats a figure with its interval. Losses show in how many runs they occurred: "0 of 12: up to 22 %". */
export function figureText(figure: Figure, language: Language): FigureText {
  const { unit, interval, runs, seeds, assumes } = figure;
  if (figure.value === Infinity)
    return { value: say(language, "measured-everything"), below: say(language, "measured-lost-disk") };
  const value = roundValue(figure.value, unit, language);
  if (assumes !== undefined) return { value, below: say(language, `measured-assumes-${assumes}`) };
  if (runs !== undefined) {
    // The column of lost writes already says in how many runs something was lost.
    if (unit !== "count") return { value, below: settingText(figure, language) ?? "" };
    const { showing, of } = runs;
    const high = percent(interval?.high ?? 1, language);
    return {
      value,
      below:
        showing === 0
          ? say(language, "measured-none-of", { of, high })
          : say(language, "measured-some-of", { showing, of }),
    };
  }
  const values = seeds.map((seed) => seed.value);
  const ends = interval ?? { low: Math.min(...values), high: Math.max(...values) };
  const [low, high] = [roundValue(ends.low, unit, language), roundValue(ends.high, unit, language)];
  if (low === high) return { value, below: "" };
  const range = `${shared(low, high)}–${high}`;
  return { value, below: interval === undefined ? `(${range})` : range };
}

const SETTING_TEXTS: Readonly<Record<string, MessageId>> = {
  "replication.lag": "setting-lag",
  "loss-bounded": "measured-promised-loss",
};

/**
 * Names the timeout, the lag or the promise that causes a figure; undefined if there is none, or if the figure is
 * itself an assumed time.
 */
export function settingText({ setting, assumes, runs, value }: Figure, language: Language): string | undefined {
  const isOpenLoss = setting === undefined && runs !== undefined && value > 0 && value < Infinity;
  if (isOpenLoss) return say(language, "measured-loss-or-more");
  if (setting === undefined || assumes !== undefined) return undefined;
  const id = SETTING_TEXTS[setting.path] ?? "setting-timeout";
  return say(language, id, { value: roundValue(setting.value, "ns", language) });
}

/** Leaves out the unit of the lower limit if the upper one has the same. */
function shared(low: string, high: string): string {
  const [, unit = ""] = /( \D+)$/.exec(high) ?? [];
  return unit !== "" && low.endsWith(unit) ? low.slice(0, -unit.length) : low;
}

function percent(share: number, language: Language): string {
  return `${roundValue(share * 100, "count")}${language === "zh-CN" ? "" : " "}%`;
}
