/** The sites as the reader has typed them. The address of the page stores them, also while a text is invalid. */

import { parseValue, SITE_FIELDS, valueText } from "../../../evaluation/choice/system-fields.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { describeSites } from "../../../evaluation/sites/describe-sites.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import type { System } from "../../../evaluation/system.ts";
import type { ServiceName } from "../../../topologies/definition/placement.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { ScreenSettings } from "../../shell/route.ts";

export const SITE_AMOUNTS = ["machines", "witnesses", "standbys", "clients"] as const;

export const LOSS_NEEDS = ["lost", "lostTime", "writesBackWithin"] as const;

export interface SiteDraft extends Readonly<Record<"name" | (typeof SITE_AMOUNTS)[number], string>> {
  /** The round trips to the sites before this one. */
  readonly trips: readonly string[];
}

/** Other fields refer to a site by its place in `sites`, so that they follow when it is renamed. */
export interface Draft extends Readonly<Record<(typeof LOSS_NEEDS)[number], string>> {
  readonly sites: readonly SiteDraft[];
  /** The preferred leaders, in order. */
  readonly leader: readonly number[];
  readonly neverLeader: readonly number[];
  /** Whether another site must acknowledge each write. */
  readonly spansSites: boolean;
  /** The losses to survive; empty for that of any one site. */
  readonly losses: readonly (readonly number[])[];
  readonly lacks: readonly ServiceName[];
}

/** The service that the form asks about. */
export const OPTIONAL_SERVICE: ServiceName = "object-store";

const LOSS_SETTINGS = { lost: "site-rpo", lostTime: "site-rpo-time", writesBackWithin: "site-rto" } as const;

const SETTING =
  /^((site|machines|witnesses|standbys|clients)\d+|trip\d+-\d+|site-[a-z-]+|leader|never|acknowledge|survive|store|lose)$/;

/** Whether a setting of the address is about the sites. `lose` names the site whose loss is shown. */
export function isAboutSites(setting: string): boolean {
  return SETTING.test(setting);
}

/**
 * This setting is present while the reader looks at another system. The sites then stay in the address, and its value
 * names the system from which they take all that the form does not ask for.
 */
export const SET_ASIDE = "site-aside";

const NO_MEMBERS = { machines: "", witnesses: "", standbys: "", clients: "" };

/** The sites with which the reader begins. */
export const EXAMPLE: Draft = {
  sites: [
    { ...NO_MEMBERS, name: "east", machines: "1", clients: "70%", trips: [] },
    { ...NO_MEMBERS, name: "central", machines: "1", clients: "30%", trips: ["30ms"] },
    { ...NO_MEMBERS, name: "west", machines: "1", trips: ["60ms", "40ms"] },
  ],
  leader: [],
  neverLeader: [],
  spansSites: false,
  losses: [],
  lost: "",
  lostTime: "",
  writesBackWithin: "",
  lacks: [OPTIONAL_SERVICE],
};

/** Returns undefined if the address has no sites. In an address, the sites are numbered from 1. */
export function readDraft(settings: ScreenSettings): Draft | undefined {
  const text = (name: string): string => settings[name] ?? "";
  const sites: SiteDraft[] = [];
  for (let number = 1; `site${number}` in settings; number++) {
    sites.push({
      name: text(`site${number}`),
      machines: text(`machines${number}`),
      witnesses: text(`witnesses${number}`),
      standbys: text(`standbys${number}`),
      clients: text(`clients${number}`),
      trips: sites.map((_, place) => text(`trip${place + 1}-${number}`)),
    });
  }
  if (sites.length === 0 || SET_ASIDE in settings) return undefined;
  const placesIn = (numbers: string): number[] =>
    [...new Set(numbers.split("-"))].map((number) => Number(number) - 1).filter((place) => place in sites);
  return {
    sites,
    leader: placesIn(text("leader")),
    neverLeader: placesIn(text("never")),
    spansSites: settings["acknowledge"] === "other-site",
    losses: text("survive")
      .split(".")
      .map(placesIn)
      .filter(({ length }) => length > 0),
    lost: text(LOSS_SETTINGS.lost),
    lostTime: text(LOSS_SETTINGS.lostTime),
    writesBackWithin: text(LOSS_SETTINGS.writesBackWithin),
    lacks: settings["store"] === "no" ? [OPTIONAL_SERVICE] : [],
  };
}

export function settingsOfDraft(draft: Draft): ScreenSettings {
  const numbersOf = (places: readonly number[]): string => places.map((place) => place + 1).join("-");
  const settings: (readonly [name: string, text: string])[] = [
    ...draft.sites.flatMap((site, place) => [
      [`site${place + 1}`, site.name] as const,
      ...SITE_AMOUNTS.map((amount) => [`${amount}${place + 1}`, site[amount]] as const),
      ...site.trips.map((trip, other) => [`trip${other + 1}-${place + 1}`, trip] as const),
    ]),
    ["leader", numbersOf(draft.leader)],
    ["never", numbersOf(draft.neverLeader)],
    ["acknowledge", draft.spansSites ? "other-site" : ""],
    ["survive", draft.losses.map(numbersOf).join(".")],
    ...LOSS_NEEDS.map((need) => [LOSS_SETTINGS[need], draft[need]] as const),
    ["store", draft.lacks.includes(OPTIONAL_SERVICE) ? "no" : ""],
  ];
  // A site without a name is still a site.
  return Object.fromEntries(settings.filter(([name, text]) => text !== "" || /^site\d/.test(name)));
}

/** Returns undefined if the measured system names no sites. */
export function draftOfMeasured({ system, batches }: Measurements): Draft | undefined {
  // Older measurements do not record what the system lacks, but they have no runs of a design that needs it.
  const isMeasured = ({ id }: Topology): boolean => batches.some(({ design }) => design === id);
  const needing = MAIN_DESIGNS.filter(({ services = [] }) => services.includes(OPTIONAL_SERVICE));
  return draftOf(needing.some(isMeasured) ? system : { ...system, lacks: [OPTIONAL_SERVICE] });
}

/** Returns undefined if the system names no sites. */
export function draftOf(system: System): Draft | undefined {
  const { sites, leader = [], neverLeader = [], needs, lacks = [] } = system;
  if (sites === undefined) return undefined;
  const inFile = new Map(describeSites(system));
  const amounts = inFile.get("sites") as Readonly<Record<string, Readonly<Record<string, number | string>>>>;
  const textOf = (value: unknown): string => (value as number | string | undefined)?.toString() ?? "";
  const [lost = "", lostTime = "", writesBackWithin = ""] = LOSS_NEEDS.map((need) =>
    textOf(inFile.get(`needs.siteLoss.${need}`)),
  );
  const placeOf = (name: string): number => sites.findIndex((site) => site.name === name);
  return {
    sites: sites.map(({ name, roundTrips }, place) => ({
      name,
      ...NO_MEMBERS,
      ...Object.fromEntries(SITE_AMOUNTS.map((amount) => [amount, textOf(amounts[name]?.[amount])])),
      trips: roundTrips.slice(0, place).map((trip) => valueText(SITE_FIELDS.to, trip)),
    })),
    leader: leader.map(placeOf),
    neverLeader: neverLeader.map(placeOf),
    spansSites: system.acknowledge !== undefined,
    losses: needs.siteLoss?.of?.map((names) => names.map(placeOf)) ?? [],
    // As in a file, `lost` may be a time.
    lost: lost || lostTime,
    lostTime: lost && lostTime,
    writesBackWithin,
    lacks,
  };
}

/** Returns 0 for a text that is no valid amount. */
export function amountOf(site: SiteDraft, amount: (typeof SITE_AMOUNTS)[number]): number {
  return parseValue(SITE_FIELDS[amount], site[amount]) ?? 0;
}

export function tripBetween(sites: readonly SiteDraft[], one: number, other: number): string {
  return sites[Math.max(one, other)]?.trips[Math.min(one, other)] ?? "";
}

export function withSite(draft: Draft, place: number, change: Partial<SiteDraft>): Draft {
  return { ...draft, sites: draft.sites.map((site, at) => (at === place ? { ...site, ...change } : site)) };
}

/** Adds a site with one machine. It begins as far from the others as the last site is, so that the answer stays. */
export function withAddedSite(draft: Draft): Draft {
  const { sites } = draft;
  const last = sites.at(-1)?.trips ?? [];
  const trips = [...last, last.at(-1) ?? "30ms"];
  return { ...draft, sites: [...sites, { ...NO_MEMBERS, name: findFreeName(sites), machines: "1", trips }] };
}

/** Returns the draft with the sites of a proposed system. A site that the proposal adds has no proper name yet. */
export function withProposal(draft: Draft, proposed: System): Draft {
  const changed = draftOf(proposed) ?? draft;
  const added = changed.sites.findIndex(({ name }) => draft.sites.every((site) => site.name !== name));
  return withSite(changed, added, { name: findFreeName(draft.sites) });
}

function findFreeName(sites: readonly SiteDraft[]): string {
  let number = sites.length + 1;
  while (sites.some(({ name }) => name === `site-${number}`)) number++;
  return `site-${number}`;
}

export function withoutSite(draft: Draft, removed: number): Draft {
  const renumber = (places: readonly number[]): number[] =>
    places.filter((place) => place !== removed).map((place) => (place > removed ? place - 1 : place));
  return {
    ...draft,
    sites: draft.sites.toSpliced(removed, 1).map((site) => ({ ...site, trips: site.trips.toSpliced(removed, 1) })),
    leader: renumber(draft.leader),
    neverLeader: renumber(draft.neverLeader),
    losses: draft.losses.map(renumber).filter(({ length }) => length > 0),
  };
}

/** @param rank the place of the site among the preferred leaders; undefined takes it out of them, and "never" bars it */
export function withLeaderRank(draft: Draft, place: number, rank: number | "never" | undefined): Draft {
  const isOther = (each: number): boolean => each !== place;
  const [others, barred] = [draft.leader.filter(isOther), draft.neverLeader.filter(isOther)];
  return {
    ...draft,
    leader: typeof rank === "number" ? others.toSpliced(rank, 0, place) : others,
    neverLeader: rank === "never" ? [...barred, place] : barred,
  };
}
