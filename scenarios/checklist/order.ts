/** Orders the checklist: first by what users want tested, and then by what a failure needs. */

import { compareNeeds, type Need } from "../../runs/faults/needs.ts";
import { hasTransactions } from "../../runs/workloads/fit-transactions.ts";
import type { Topology } from "../../topologies/topology.ts";
import type { DesignSurvey } from "../design-survey.ts";
import { hasApplicationNodes, isReplicated } from "../node-roles.ts";
import type { Item } from "./item.ts";

/**
 * The parts of a checklist, in their order.
 *
 * - `opening`: the basic items for an application's routes, a cluster's replication and the isolation of transactions.
 *   They aim at no disk call, so they run before the survey of the phases.
 * - `first-round`: one item of every other cheap kind, so that a plain mistake of any kind is found in seconds.
 * - `subject`: the other items for the routes or the replication.
 * - `rest`: all other cheap items.
 * - `costly`: the items of which each takes as long as many others.
 */
const STAGES = ["opening", "first-round", "subject", "rest", "costly"] as const;

export type Stage = (typeof STAGES)[number];

/** What the order depends on, apart from the items of a kind. */
export interface KindTraits {
  /** Default: the storage of a node. */
  readonly tests?: "application" | "replication" | "isolation";
  /** Whether even its cheapest item takes as long as many others. Default false. */
  readonly isCostly?: boolean;
}

/** What the traits of a kind mean for one design. */
interface Urgency {
  /** Whether the kind tests what the users of the design care about most. */
  readonly isSubject: boolean;
  /** Whether its most basic item belongs to the opening, whatever its rank is. */
  readonly opens: boolean;
  readonly isCostly: boolean;
}

interface RankedItem extends Pick<Item, "rank"> {
  readonly needs: Need;
}

interface ListedKind<Listed> {
  readonly traits: KindTraits;
  readonly items: readonly Listed[];
}

interface Placed<Listed> {
  readonly item: Listed & { readonly stage: Stage };
  /** Whether it is the most basic item of its kind. */
  readonly isFirst: boolean;
  /** The number of earlier items of its kind with the same need and rank, by which the kinds take turns. */
  readonly turn: number;
}

const COSTLY_RANK = 4;
/** The items of the subject up to this rank belong to the opening. */
const MAX_OPENING_RANK = 1;

export function orderItems<Listed extends RankedItem>(
  kinds: readonly ListedKind<Listed>[],
  design: Topology,
  survey: DesignSurvey,
): (Listed & { readonly stage: Stage })[] {
  // The sort is stable, so the kinds of the subject come before others that are equally urgent.
  return kinds
    .map(({ traits, items }) => ({ urgency: findUrgency(traits, design, survey), items }))
    .sort((a, b) => Number(b.urgency.isSubject) - Number(a.urgency.isSubject))
    .flatMap(({ urgency, items }) => placeItems(items, urgency))
    .sort(comparePlaces)
    .map(({ item }) => item);
}

function findUrgency({ tests, isCostly = false }: KindTraits, design: Topology, survey: DesignSurvey): Urgency {
  const subject = findSubject(survey);
  // The runs of an application or a cluster are so costly that a short hunt may not get past its opening.
  const opensWithRoute = tests === "application" && subject !== undefined;
  // A flaw of isolation needs no fault, so it is the first thing that the users of transactions would meet.
  const opensWithIsolation = tests === "isolation" && hasTransactions(design);
  return { isSubject: tests !== undefined && tests === subject, opens: opensWithRoute || opensWithIsolation, isCostly };
}

function placeItems<Listed extends RankedItem>(items: readonly Listed[], urgency: Urgency): Placed<Listed>[] {
  const sorted = items.toSorted((a, b) => a.rank - b.rank || compareNeeds(a.needs, b.needs));
  const first = sorted.find(({ needs }) => needs !== "strict-posix");
  return sorted.map((item, place) => ({
    item: { ...item, stage: findStage(item, item === first, urgency) },
    isFirst: item === first,
    turn: place - sorted.findIndex(({ rank, needs }) => rank === item.rank && needs === item.needs),
  }));
}

function findStage({ rank }: RankedItem, isFirst: boolean, { isSubject, opens, isCostly }: Urgency): Stage {
  if (isCostly || rank === COSTLY_RANK) return "costly";
  if (isFirst && opens) return "opening";
  if (isSubject) return rank <= MAX_OPENING_RANK ? "opening" : "subject";
  return isFirst ? "first-round" : "rest";
}

/** A client program mostly serves to test its servers, so it is not the subject. */
function findSubject(survey: DesignSurvey): KindTraits["tests"] {
  if (hasApplicationNodes(survey)) return "application";
  return isReplicated(survey) ? "replication" : undefined;
}

function comparePlaces(a: Placed<RankedItem>, b: Placed<RankedItem>): number {
  return (
    STAGES.indexOf(a.item.stage) - STAGES.indexOf(b.item.stage) ||
    Number(b.isFirst) - Number(a.isFirst) ||
    compareNeeds(a.item.needs, b.item.needs) ||
    a.item.rank - b.item.rank ||
    a.turn - b.turn
  );
}
