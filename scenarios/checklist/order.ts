/** Orders the checklist: first by what users want tested, and then by what a failure needs. */

import { compareNeeds, type Need } from "../../runs/faults/needs.ts";
import { hasTransactions } from "../../runs/workloads/fit-transactions.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { hasApplicationNodes, isReplicated } from "../profile/node-roles.ts";
import type { Item } from "./item.ts";

/**
 * The parts of a checklist, in their order.
 *
 * - `opening`: what the adapter has asked for, and the basic items for an application's routes, a cluster's replication and
 *   the isolation of transactions. They aim at no disk call, so they run before the profile of the phases.
 * - `first-round`: one item of every other cheap kind, so that a plain mistake of any kind is found in seconds. In a
 *   cluster, they take turns with the next items for its replication.
 * - `subject`: the other items for the routes or the replication.
 * - `rest`: all other cheap items.
 * - `costly`: the items of which each takes as long as many others.
 */
const STAGES = ["opening", "first-round", "subject", "rest", "costly"] as const;

type Stage = (typeof STAGES)[number];

/** What the order depends on, apart from the items of a kind. */
export interface KindTraits {
  /** Default: the storage of a node. */
  readonly tests?: "application" | "replication" | "isolation";
  /** Whether even its cheapest item takes as long as many others. Default false. */
  readonly isCostly?: boolean;
  /** Whether its items aim at the disk calls that the profile of the phases has seen. */
  readonly needsPhases: boolean;
}

/** What the traits of a kind mean for one design. */
interface Urgency extends Pick<KindTraits, "needsPhases"> {
  /** What the kind tests, if that is what the users of the design care about most. */
  readonly subject: KindTraits["tests"];
  /** Whether its most basic item belongs to the opening, whatever its rank is. */
  readonly opens: boolean;
  readonly isCostly: boolean;
}

interface RankedItem extends Pick<Item, "rank"> {
  readonly needs: Need;
  readonly isDeclared: boolean;
}

interface ListedKind<Listed> {
  readonly traits: KindTraits;
  readonly items: readonly Listed[];
}

/** Where an item stands in its checklist. */
export interface Place {
  readonly stage: Stage;
  /**
   * Whether it is the first item of a basic kind, or would be with another seed. No hunt passes before it has tried one such
   * item of each kind. The basic kinds of a cluster or an application are those of its opening. A single store has no
   * subject but its disk, so those of its first round are basic too.
   */
  readonly isBasic: boolean;
}

interface Placed<Listed> {
  readonly item: Listed & Place;
  readonly isSubject: boolean;
  /** Whether it is the most basic item of its kind. */
  readonly isFirst: boolean;
  /** The number of earlier items of its kind with the same need and rank, by which the kinds take turns. */
  readonly turn: number;
}

const COSTLY_RANK = 4;
/** The items of the subject up to this rank run before most items for disks. */
const MAX_EARLY_RANK = 1;

export function orderItems<Listed extends RankedItem>(
  kinds: readonly ListedKind<Listed>[],
  design: Topology,
  profile: DesignProfile,
): (Listed & Place)[] {
  // The sort is stable, so the kinds of the subject come before others that are equally urgent.
  const placed = kinds
    .map(({ traits, items }) => ({ urgency: findUrgency(traits, design, profile), items }))
    .sort((a, b) => Number(a.urgency.subject === undefined) - Number(b.urgency.subject === undefined))
    .flatMap(({ urgency, items }) => placeItems(items, urgency, findSubject(profile) !== undefined))
    .sort(comparePlaces);
  return STAGES.flatMap((stage) => {
    const own = placed.filter(({ item }) => item.stage === stage);
    return (stage === "first-round" ? mixWithSubject(own) : own).map(({ item }) => item);
  });
}

/** Spreads the items of other kinds evenly between those of the subject. */
function mixWithSubject<Listed>(placed: readonly Placed<Listed>[]): Placed<Listed>[] {
  return [true, false]
    .map((isSubject) => placed.filter((each) => each.isSubject === isSubject))
    .flatMap((group) => group.map((each, place) => ({ each, due: place / group.length })))
    .sort((a, b) => a.due - b.due)
    .map(({ each }) => each);
}

function findUrgency(traits: KindTraits, design: Topology, profile: DesignProfile): Urgency {
  const { tests, isCostly = false, needsPhases } = traits;
  const subject = findSubject(profile);
  // The runs of an application or a cluster are so costly that a short hunt may not get past its opening.
  const opensWithRoute = tests === "application" && subject !== undefined;
  // A flaw of isolation needs no fault, so it is the first thing that the users of transactions would meet.
  const opensWithIsolation = tests === "isolation" && hasTransactions(design);
  const opens = opensWithRoute || opensWithIsolation;
  return { subject: tests === subject ? subject : undefined, opens, isCostly, needsPhases };
}

function placeItems<Listed extends RankedItem>(
  items: readonly Listed[],
  urgency: Urgency,
  hasSubject: boolean,
): Placed<Listed>[] {
  const sorted = items.toSorted((a, b) => a.rank - b.rank || compareNeeds(a.needs, b.needs));
  const first = sorted.find(({ needs }) => needs !== "strict-posix");
  const firstStage = first && findStage(first, true, urgency);
  const isBasicKind = firstStage === "opening" || (firstStage === "first-round" && !hasSubject);
  return sorted.map((item, place) => ({
    item: {
      ...item,
      stage: findStage(item, item === first, urgency),
      isBasic: isBasicKind && item.rank === first?.rank && item.needs === first.needs,
    },
    isSubject: urgency.subject !== undefined,
    isFirst: item === first,
    turn: place - sorted.findIndex(({ rank, needs }) => rank === item.rank && needs === item.needs),
  }));
}

function findStage({ rank, isDeclared }: RankedItem, isFirst: boolean, urgency: Urgency): Stage {
  const { subject, opens, isCostly, needsPhases } = urgency;
  if (isDeclared) return needsPhases ? "first-round" : "opening";
  if (isCostly || rank === COSTLY_RANK) return "costly";
  if (isFirst && opens) return "opening";
  if (subject === undefined) return isFirst ? "first-round" : "rest";
  if (rank > MAX_EARLY_RANK) return "subject";
  // Random runs wait for the opening, and they find the mistakes of a cluster that no item foresees.
  return rank === 0 || subject === "application" ? "opening" : "first-round";
}

/** A client program mostly serves to test its servers, so it is not the subject. */
function findSubject(profile: DesignProfile): KindTraits["tests"] {
  if (hasApplicationNodes(profile)) return "application";
  return isReplicated(profile) ? "replication" : undefined;
}

function comparePlaces(a: Placed<RankedItem>, b: Placed<RankedItem>): number {
  return (
    STAGES.indexOf(a.item.stage) - STAGES.indexOf(b.item.stage) ||
    Number(b.item.isDeclared) - Number(a.item.isDeclared) ||
    Number(b.isFirst) - Number(a.isFirst) ||
    compareNeeds(a.item.needs, b.item.needs) ||
    a.item.rank - b.item.rank ||
    a.turn - b.turn
  );
}
