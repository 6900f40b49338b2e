/** Turns the form into the content of a system file, so that the page and the terminal read the same system. */

import { describeSystem, readSystem, type Mistake, type ReadSystem } from "../../../evaluation/choice/read-system.ts";
import { withValue } from "../../../evaluation/choice/system-fields.ts";
import type { System } from "../../../evaluation/system.ts";
import { NEED_FIELDS } from "../question.ts";
import { amountOf, LOSS_NEEDS, SITE_AMOUNTS, tripBetween, type Draft, type SiteDraft } from "./draft.ts";

type Group = Readonly<Record<string, unknown>>;

/** Only the form can have two sites of one name, because the names in a file are the keys of an object. */
interface NameTwice {
  readonly id: "site-form-name-twice";
  readonly params: { readonly place: string; readonly name: string };
}

export type DraftMistake = Mistake | NameTwice;

/** Lifts the limit on the write latency of a system without sites, because it was chosen for other distances. */
export function baseForSites(system: System): System {
  return system.sites === undefined ? withValue(system, NEED_FIELDS.write, NEED_FIELDS.write.max) : system;
}

/** Returns the system with the sites of the draft in the place of its own machines, or else the first mistake. */
export function systemOfDraft(draft: Draft, base: System): ReadSystem | DraftMistake {
  const names = draft.sites.map(({ name }) => name);
  const twice = names.find((name, place) => names.indexOf(name) < place);
  if (twice !== undefined) return { id: "site-form-name-twice", params: { place: `sites.${twice}`, name: twice } };
  const content = describeSystem({ ...base, lacks: draft.lacks });
  const {
    machines,
    roundTrip,
    needs,
    acknowledge: _,
    ...rest
  } = content as Readonly<Record<string, Group | undefined>>;
  const namesOf = (places: readonly number[]): string[] => places.flatMap((place) => names[place] ?? []);
  const siteLoss = {
    ...statedOf(LOSS_NEEDS.map((need) => [need, draft[need]])),
    ...(draft.losses.length > 0 && { of: draft.losses.map(namesOf) }),
  };
  // The copies and the shards of a system without sites were counted for its own machines.
  const placed = ["count", "zones", ...(base.sites === undefined ? ["copies", "shards"] : [])];
  const read = readSystem({
    ...rest,
    machines: without(machines, placed),
    roundTrip: without(roundTrip, ["client-primary", "node-node"]),
    sites: Object.fromEntries(draft.sites.map((site, place) => [site.name, describeSite(draft, place)])),
    leader: namesOf(draft.leader.filter((place) => canLead(draft.sites[place]))),
    neverLeader: namesOf(draft.neverLeader),
    ...(draft.spansSites && { acknowledge: "other-site" }),
    needs: { ...needs, siteLoss },
  });
  return read.mistakes[0] ?? read;
}

export function canLead(site: SiteDraft | undefined): boolean {
  return site !== undefined && amountOf(site, "machines") > 0;
}

function describeSite({ sites }: Draft, place: number): Group {
  const trips = sites.map(({ name }, other) => [name, tripBetween(sites, place, other)] as const).slice(place + 1);
  return { ...statedOf(SITE_AMOUNTS.map((amount) => [amount, sites[place]?.[amount] ?? ""])), to: statedOf(trips) };
}

function statedOf(fields: readonly (readonly [name: string, text: string])[]): Group {
  return Object.fromEntries(fields.filter(([, text]) => text !== ""));
}

function without(group: Group | undefined, names: readonly string[]): Group {
  return Object.fromEntries(Object.entries(group ?? {}).filter(([name]) => !names.includes(name)));
}
