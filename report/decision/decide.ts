import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { ColumnId } from "../comparison/columns.ts";
import { cellValue, type Comparison } from "../comparison/compare.ts";
import { designOf } from "../comparison/grades.ts";
import { spreadOf } from "../comparison/spread.ts";
import { factsOf, type Broken, type Facts } from "./facts.ts";
import { STRICTEST, type Needs, type Question } from "./needs.ts";

/** The column by which to rank designs. */
export const RANKED_BY: Readonly<Record<Needs["fast"], ColumnId>> = {
  writes: "write-p50",
  reads: "read-p50",
  recovery: "recovery",
};

/** These are no designs to choose, but paths from one to another. */
const PATHS: ReadonlySet<string> = new Set(["upgrade"]);

/** Figures that differ by less than this share count as equal. */
const EQUAL = 0.1;

/** A mode as an option: its speed, and the needs that it does not meet. */
export interface Option {
  readonly facts: Facts;
  /** The value by which options are ranked. */
  readonly speed: number | undefined;
  readonly unmet: readonly Question[];
}

/** A design with its best option. */
export interface DesignOption {
  readonly design: string;
  /** undefined if no mode is known to keep its promises. */
  readonly option: Option | undefined;
  /** Whether every mode broke a promise. */
  readonly broken: boolean;
  /** The violation of the mode that follows the document literally, if there is one. */
  readonly asWritten: Broken | undefined;
}

export interface Decision {
  /** The best option that meets all needs; undefined if there is none. */
  readonly choice: Option | undefined;
  /** Whether the choice had so few runs that its figures have no interval. */
  readonly early: boolean;
  /** All designs: those that meet the needs come first. */
  readonly designs: readonly DesignOption[];
}

/**
 * Chooses a design for the reader's needs. Only modes without any violation in the report are considered. Among those that
 * meet all needs, the fastest wins. Of several that are about as fast, the one with the strictest guarantees does, and then the
 * one with the fewest parts.
 *
 * @param comparisons of one report, the most important first
 */
export function decide(comparisons: readonly Comparison[], needs: Needs): Decision {
  const all = factsOf(comparisons).filter(({ mode }) => !PATHS.has(designOf(mode.topology)));
  const options = all
    .filter(({ broken, mode }) => broken === undefined && mode.consistency.held)
    .map((facts) => ({
      facts,
      speed: cellValue(facts.mode, RANKED_BY[needs.fast]),
      unmet: unmetNeeds(facts, needs),
    }));
  const best = (some: readonly Option[]): Option | undefined => bestOf(some, RANKED_BY[needs.fast]);
  const designs = [...new Set(all.map(({ mode }) => designOf(mode.topology)))].map((design): DesignOption => {
    const own = options.filter(({ facts }) => designOf(facts.mode.topology) === design);
    const fewest = Math.min(...own.map(({ unmet }) => unmet.length));
    return {
      design,
      option: best(own.filter(({ unmet }) => unmet.length === fewest)),
      broken: all.every(({ mode, broken }) => designOf(mode.topology) !== design || broken !== undefined),
      asWritten: all
        .filter(({ mode }) => designOf(mode.topology) === design && mode.topology.endsWith("as-written"))
        .flatMap(({ broken }) => broken ?? [])
        .sort((one, other) => other.share - one.share)[0],
    };
  });
  const choice = best(designs.flatMap(({ option }) => (option?.unmet.length === 0 ? option : [])));
  const place = ({ option }: DesignOption): number => {
    if (option === undefined) return Infinity;
    return option === choice ? -1 : option.unmet.length;
  };
  const early = choice !== undefined && choice.facts.mode.entry.counts.seeds < MIN_SEEDS;
  return { choice, early, designs: designs.sort((one, other) => place(one) - place(other)) };
}

function unmetNeeds(facts: Facts, { reads, writes, person, machines }: Needs): Question[] {
  const { current, staleReads, loses, attended } = facts;
  const worst = { kept: ["none"], tail: ["none", "tail"], disk: ["none", "tail", "disk"] }[writes];
  return [
    ...(reads === "current" && (!current || (staleReads?.value ?? 0) > 0) ? ["reads" as const] : []),
    ...(worst.includes(loses) ? [] : ["writes" as const]),
    ...(person === "none" && attended ? ["person" as const] : []),
    ...(machines !== "any" && (facts.machines ?? Infinity) > Number(machines) ? ["machines" as const] : []),
  ];
}

function bestOf(options: readonly Option[], column: ColumnId): Option | undefined {
  const measured = options.filter(({ speed }) => speed !== undefined);
  const fastest = measured.reduce<Option | undefined>(
    (min, option) => (compare(option.speed ?? Infinity, min?.speed ?? Infinity) < 0 ? option : min),
    undefined,
  );
  const strictness = ({ facts }: Option): number => unmetNeeds(facts, STRICTEST).length;
  const parts = ({ facts }: Option): number => cellValue(facts.mode, "parts") ?? Infinity;
  return measured
    .filter((option) => fastest === undefined || !isSlower(option, fastest, column))
    .sort((one, other) => strictness(one) - strictness(other) || compare(parts(one), parts(other)))[0];
}

/**
 * Returns whether an option is slower than another by more than chance explains. Compares them seed by seed, because what makes a
 * seed slow for both says nothing about either.
 */
function isSlower(one: Option, other: Option, column: ColumnId): boolean {
  if ((one.speed ?? Infinity) <= (other.speed ?? 0) * (1 + EQUAL)) return false;
  const seedsOf = ({ facts }: Option) => facts.mode.cells.find((cell) => cell.column.id === column)?.seeds ?? [];
  const others = new Map(seedsOf(other).map(({ seed, value }) => [seed, value]));
  const ratios = seedsOf(one).flatMap(({ seed, value }) => {
    const against = others.get(seed);
    return against === undefined ? [] : value / against;
  });
  // With too few common seeds, only the figures can decide.
  const [min = Infinity] = spreadOf(ratios)?.interval ?? [];
  return min > 1;
}

function compare(one: number, other: number): number {
  return one === other ? 0 : one - other;
}
