/** What depends on the result of a procedure after it has broken off. Each sequel begins at the present time of the schedule. */

import type { MemberChange } from "../../topologies/definition/topology.ts";
import { ALL_NODES } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { CRASHES } from "../schedules/schedule.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import type { Break } from "./breaks.ts";
import { nodeAt, OUTAGE } from "./procedure-plan.ts";
import type { Occasion } from "./procedure.ts";

interface Sequel {
  readonly fits: (occasion: Occasion, profile: DesignProfile) => boolean;
  readonly plan: (at: Break) => void;
}

const OPPOSITES: Partial<Record<MemberChange, MemberChange>> = {
  joins: "leaves",
  leaves: "joins",
  replaces: "is-replaced",
  "is-replaced": "replaces",
};

export const SEQUELS = {
  repeat: { fits: () => true, plan: repeat },
  "rely-on-subject": { fits: (_, { movesPrimary }) => movesPrimary, plan: relyOnSubject },
  // Any further fault may repair the damage before the nodes are compared.
  none: { fits: () => true, plan: () => undefined },
  "driver-leads": { fits: (_, { movesPrimary }) => movesPrimary, plan: letDriverLead },
  reverse: { fits: ({ kind }) => kind === "action", plan: reverse },
} as const satisfies Readonly<Record<string, Sequel>>;

export type SequelName = keyof typeof SEQUELS;

/** What the broken procedure has left behind becomes stale, and would otherwise just be copied again. */
function repeat(at: Break): void {
  const { builder } = at;
  builder.users.changeData(builder.now);
  builder.now += builder.moment;
  builder.begin(builder.situation.occasion);
  awaitProcedure(at);
  if (at.random.chance(1, 4)) restartAll(at);
}

/** An action is undone by the opposite change of members. Other actions do not declare their opposite, so it is drawn. */
function reverse(at: Break): void {
  const { builder, random } = at;
  const { occasion } = builder.situation;
  const { actions = [] } = builder.design;
  const own = actions.find(({ name }) => "action" in occasion && name === occasion.action);
  const opposite = own?.members === undefined ? undefined : OPPOSITES[own.members];
  const safe = actions.filter(({ name }) => listSafeActions(builder.design).includes(name));
  const other = random.pick([...safe.filter(({ members }) => members === opposite), own]);
  builder.users.changeData(builder.now);
  builder.now += builder.moment;
  const subject = other === own ? random.pick([findDriver(at), ...builder.members]) : occasion.subject;
  if (other !== undefined) builder.act(other.name, subject);
  awaitProcedure(at);
  if (random.chance(2, 3)) repeat(at);
}

function relyOnSubject(at: Break): void {
  relyOn(at, at.builder.situation.occasion.subject);
  if (at.random.chance(1, 2)) restartAll(at);
}

/** What the nodes have in memory may hide what is wrong on their disks. */
function restartAll({ builder, random }: Break): void {
  builder.inject(builder.now, builder.moment, ALL_NODES, builder.pickFault(random, CRASHES));
  builder.now += 2 * builder.moment;
}

/** A driver that leads again may still remember the procedure of its earlier term. */
function letDriverLead(at: Break): void {
  relyOn(at, findDriver(at));
  if (at.builder.situation.occasion.kind === "action" && at.random.chance(1, 2)) repeat(at);
}

function findDriver({ builder, step }: Break): number {
  const { occasion, primary } = builder.situation;
  const parties = [step.by, step.to].filter((party) => typeof party === "number");
  return parties.find((place) => place !== occasion.subject) ?? primary;
}

/**
 * Half of the other nodes miss a change, and return when the other half leaves. No other node is then up to date, so this
 * one must lead.
 */
function relyOn({ builder, random }: Break, place: number): void {
  const others = random.shuffle(builder.listOthers(place));
  const half = Math.floor(others.length / 2);
  for (const group of [others.slice(0, half), others.slice(half)].filter(({ length }) => length > 0)) {
    const [from, lasts] = [builder.now, builder.failovers(OUTAGE)];
    const leave = random.chance(1, 2) ? "takeAway" : "disconnect";
    for (const other of group) builder[leave](from, lasts, nodeAt(other));
    builder.users.writeOnce(from + Math.floor(lasts / 2));
    builder.now += lasts + 1;
  }
  builder.users.probe(builder.now - builder.pace, builder.now);
  builder.now += builder.moment;
}

function awaitProcedure({ builder, until }: Break): void {
  const from = builder.now;
  builder.now += until - builder.whole;
  builder.users.probe(from, builder.now);
}
