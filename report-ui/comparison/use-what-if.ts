import { useEffect, useMemo } from "preact/hooks";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import type { System } from "../../evaluation/system.ts";
import { describeVariantError } from "../../explain/describe-setting.ts";
import type { Message } from "../../host/text/message.ts";
import { checkedMessage } from "../../messages/english.ts";
import { buildHazardTable, type HazardEntry, type HazardTable } from "../../report/hazard-table.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { VariantError } from "../../scenarios/definition/parameters.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";
import { usePage } from "../shell/page.ts";
import { formatCurve, readCurve, type Curve } from "./curve.ts";

/** The variants that the reader has added to the table of hazards. The address of the page lists them. */
export interface WhatIf {
  /** The table with their rows. A cell has no runs until all its seeds have been simulated. */
  readonly table: HazardTable;
  /** The variants whose rows this browser simulates. */
  readonly variants: readonly string[];
  /** The names in the address that cannot get a row. */
  readonly mistakes: readonly Mistake[];
  readonly add: (variant: string) => void;
  readonly remove: (variant: string) => void;
  /** The curve that the address asks for, or why there is none. */
  readonly curve: Curve | Message | undefined;
  /** Asks for the curve of a setting. Returns why there can be none. */
  readonly vary: (variant: string, name: string, range: string) => Message | undefined;
  /** The system on which curves are measured. */
  readonly system: System;
}

interface Mistake {
  readonly name: string;
  readonly problem: Message;
}

/** @param reported the table of the report, whose rows need no simulation */
export function useWhatIf(
  report: { readonly entries: readonly HazardEntry[] } | undefined,
  measured: Measurements,
  reported: HazardTable,
): WhatIf {
  const page = usePage();
  const isNew = (name: string): boolean => !reported.rows.some(({ topology }) => topology === name);
  const listed = (page.settings["what-if"] ?? "").split(";").filter((name) => name !== "" && isNew(name));
  // A plus that was typed into the address arrives as a space. In other names, a space is part of a value.
  const asked = [...new Set(listed.map((name) => readName(name.includes("+") ? name : name.replaceAll(" ", "+"))))];
  const variants = asked.filter((each) => typeof each === "string").filter(isNew);
  const key = variants.join();
  useEffect(() => void page.simulated.simulate(variants), [key]);
  const simulated = page.simulated.entries.value;
  const table = useMemo(() => {
    const entries = variants.flatMap((topology) =>
      HAZARDS.map(({ column: { name: scenario } }): HazardEntry => {
        const finished = simulated.find((entry) => entry.topology === topology && entry.scenario === scenario);
        return finished ?? { scenario, topology, case: null, counts: { seeds: 0 } };
      }),
    );
    const others = report?.entries.filter(({ topology }) => !variants.includes(topology)) ?? [];
    return buildHazardTable({ entries: [...others, ...entries] }, measured);
  }, [report, measured, simulated, key]);
  const names = asked.map((each) => (typeof each === "string" ? each : each.name));
  const list = (next: readonly string[]): void =>
    page.set({ modes: "all", "what-if": [...new Set(next)].join(";") || undefined });
  const { system } = measured;
  const curveSetting = page.settings["curve"];
  const curve = useMemo(
    () => (curveSetting === undefined ? undefined : readCurve(curveSetting, system)),
    [curveSetting, system],
  );
  return {
    curve,
    system,
    vary(...parts) {
      const read = readCurve(formatCurve(...parts), system);
      if (!("points" in read)) return read;
      page.set({ modes: "all", curve: formatCurve(...parts) });
      return undefined;
    },
    table,
    variants,
    mistakes: asked.filter((each) => typeof each !== "string"),
    add: (variant) => list([...names, variant]),
    remove: (variant) => list(names.filter((name) => name !== variant)),
  };
}

/** Returns the full name of a variant, or says why this page cannot simulate it. */
function readName(name: string): string | Mistake {
  const design = withoutChanges(name);
  try {
    const unknown = isOwnDesign(design) ? "what-if-own-design" : "what-if-no-design";
    return topologyNamed(name)?.id ?? { name, problem: checkedMessage(unknown, { design }) };
  } catch (error) {
    if (!(error instanceof VariantError)) throw error;
    return { name, problem: describeVariantError(design, error) };
  }
}
