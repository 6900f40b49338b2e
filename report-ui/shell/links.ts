/** The addresses of links. Each carries what its link is about, so that the target can show that first. */

import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { topicOfFigure } from "../../report/designs/figure-runs.ts";
import { HAZARD_FIGURES } from "../../report/hazard-table.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { formatRoute, type ScreenSettings } from "./route.ts";

/** Returns the address of a claim of the evaluated document, such as "SD-2". */
export function claimAddress(claim: string): string {
  return formatRoute({ at: "document", settings: { claim } });
}

/** A figure of a design, which a chart may draw as a mark. */
export interface ChartMark {
  readonly id: FigureId;
  readonly design: string;
  /** The distance or the number of machines, if the figure is not that of the chosen system. */
  readonly variant?: string | undefined;
}

export function markSetting({ id, design, variant }: ChartMark): string {
  return [id, design].concat(variant ?? []).join(" ");
}

/** Returns the design whose mark the settings name. */
export function findMarkedDesign(settings: ScreenSettings): string | undefined {
  const mark = settings["mark"];
  return mark?.slice(mark.indexOf(" ") + 1).replace(/ [\w-]+$/, "");
}

/**
 * Returns the address of a figure with its runs: in its chart if it has one, and otherwise in its table.
 *
 * @param settings the system, and other choices of the screen
 */
export function figureAddress(mark: ChartMark, settings: ScreenSettings): string {
  const { figure: _figure, design: _design, mark: _mark, ...kept } = settings;
  const isCharted = HAZARD_FIGURES.some((id) => id === mark.id);
  const named = isCharted ? { mark: markSetting(mark) } : { figure: mark.id, design: mark.design };
  return formatRoute({ at: "figures", settings: { ...kept, ...named } });
}

/**
 * Returns the address at which a plan runs.
 *
 * @param finding the kind of finding, the harm, the hazard or the metric whose story to tell
 */
export function planAddress(plan: Plan, file?: string, finding?: string): string {
  return formatRoute({ at: "open-run", screen: "story", run: { plan, file, finding } });
}

/** Returns the address of a run that has measured a figure. Its story is about the loss or the outage. */
export function measuredRunAddress(plan: Plan, figure: Parameters<typeof topicOfFigure>[0]): string {
  return planAddress(plan, undefined, topicOfFigure(figure));
}

/** The name of a run that can be reproduced from its seed. */
export interface SeedOf {
  readonly scenario: string;
  readonly topology: string;
  readonly seed: number;
}

/** Like {@link planAddress}, but for a seed. @param build the page's build hash */
export function seedAddress({ scenario, topology, seed }: SeedOf, build: string, finding: string | undefined): string {
  return formatRoute({ at: "moment-code", code: { build, scenario, topology, seed, screen: "story", finding } });
}

/** Without an address, an anchor is plain text. */
export function linkTo(href: string | undefined): { href: string } | { href?: never } {
  return href === undefined ? {} : { href };
}
