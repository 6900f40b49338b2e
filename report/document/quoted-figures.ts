import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { MECHANISMS, type FamilyWithMechanisms, type Mechanism } from "../../scenarios/bugs/mechanisms.ts";
import type { SystemName } from "../../scenarios/claims/compared.ts";
import { promiseText } from "../designs/design-facts.ts";
import { roundValue } from "../../messages/format-figure.ts";
import type { MessageId } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import { QUOTED, shippedFigure } from "./shipped-figures.ts";
import { familyOf, topologies } from "../../topologies/families.ts";

/** The short names by which messages refer to designs and systems. */
const DESIGNS: Readonly<Record<string, string>> = {
  single: "single",
  drawn: "shared-disk:as-written",
  careful: "shared-disk:careful",
  async: "wal-stream:async",
  semi: "wal-stream:semi",
  supervised: "wal-stream:semi:supervised",
  raft: "raft:read-index",
  stale: "raft:stale-reads",
  sharded: "sharded:read-index",
  backup: "object-store:backup",
  writer: "object-store:writer",
};
const SYSTEMS: Readonly<Record<string, SystemName>> = {
  rack: "one-rack",
  zones: "three-zones",
  regions: "three-regions",
  twelve: "twelve-machines",
  reads: "many-reads",
  reads2: "many-reads-2-machines",
  reads5: "many-reads-5-machines",
};

/**
 * Renders a message whose parameters name figures:
 *
 * - `{raft_write_zones}`: a design, a figure of {@link shippedFigure}, and a system;
 * - `{raft_write_zones_per_single}`: that figure divided by another design's;
 * - `{raft_consistency}`: what it promises about reads of the primary;
 * - `{raft_mechanisms}`, `{raft_library}`, `{raft_steps}`: what a design consists of.
 */
export function quoting(id: MessageId, language: Language): string {
  const missing = say(language, "figure-unmeasured");
  const params = Object.fromEntries(listNames(id, language).map((name) => [name, quote(name, language) ?? missing]));
  return say(language, id, params);
}

/** A figure of the shipped measurements. */
export interface QuotedFigure {
  readonly id: FigureId;
  readonly design: string;
  readonly system: string;
}

/** Returns the figures that a message quotes, in the order of its English text. */
export function listQuotedFigures(id: MessageId): QuotedFigure[] {
  return listNames(id, "en").flatMap((name) => {
    const [short = "", what = "", where = ""] = name.split("_");
    const [design, figure, system] = [DESIGNS[short], QUOTED.get(what), SYSTEMS[where]];
    return design === undefined || figure === undefined || system === undefined ? [] : { id: figure, design, system };
  });
}

/** Without parameters, a message keeps their names in braces. */
function listNames(id: MessageId, language: Language): string[] {
  return say(language, id).match(/(?<=\{)\w+(?=\})/g) ?? [];
}

function quote(name: string, language: Language): string | undefined {
  const [short = "", what = "", where = "", , other] = name.split("_");
  const [design = "", system] = [DESIGNS[short], SYSTEMS[where]];
  const topology = topologies.get(design);
  if (what === "consistency") return topology && promiseText(topology, "primary", language).value;
  if (what === "steps") return topology?.complexity?.steps.toString();
  if (what === "mechanisms" || what === "library") return mechanismsOf(design, what === "library", language);
  if (system === undefined) return undefined;
  const figure = shippedFigure(system, design, what, language);
  if (other === undefined || figure === undefined) return figure?.text;
  const baseline = shippedFigure(system, DESIGNS[other] ?? "", what, language);
  return baseline === undefined ? undefined : roundValue(figure.value / baseline.value, "count");
}

function mechanismsOf(design: string, supplied: boolean, language: Language): string {
  const all: readonly Mechanism[] = MECHANISMS[familyOf(design) as FamilyWithMechanisms];
  return all
    .filter(({ library = false }) => library === supplied)
    .map(({ id }) => say(language, `mechanism-${id}`))
    .join(language === "zh-CN" ? "；" : "; ");
}
