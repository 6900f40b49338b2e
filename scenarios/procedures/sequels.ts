/** What depends on the result of a procedure after it has broken off. Each sequel begins at the present time of the course. */

import type { MemberChange } from "../../topologies/definition/topology.ts";
import { ALL_NODES } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { CRASHES } from "../schedules/schedule.ts";
import type { DesignSurvey } from "../survey/design-survey.ts";
import type { Break } from "./breaks.ts";
import { nodeAt, OUTAGE } from "./course.ts";
import type { Occasion } from "./procedure.ts";

interface Sequel {
  readonly fits: (occasion: Occasion, survey: DesignSurvey) => boolean;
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
  const { course } = at;
  course.users.changeData(course.now);
  course.now += course.moment;
  course.begin(course.situation.occasion);
  awaitProcedure(at);
  if (at.random.chance(1, 4)) restartAll(at);
}

/** An action is undone by the opposite change of members. Other actions do not declare their opposite, so it is drawn. */
function reverse(at: Break): void {
  const { course, random } = at;
  const { occasion } = course.situation;
  const { actions = [] } = course.design;
  const own = actions.find(({ name }) => "action" in occasion && name === occasion.action);
  const opposite = own?.members === undefined ? undefined : OPPOSITES[own.members];
  const safe = actions.filter(({ name }) => listSafeActions(course.design).includes(name));
  const other = random.pick([...safe.filter(({ members }) => members === opposite), own]);
  course.users.changeData(course.now);
  course.now += course.moment;
  const subject = other === own ? random.pick([findDriver(at), ...course.members]) : occasion.subject;
  if (other !== undefined) course.act(other.name, subject);
  awaitProcedure(at);
  if (random.chance(2, 3)) repeat(at);
}

function relyOnSubject(at: Break): void {
  relyOn(at, at.course.situation.occasion.subject);
  if (at.random.chance(1, 2)) restartAll(at);
}

/** What the nodes have in memory may hide what is wrong on their disks. */
function restartAll({ course, random }: Break): void {
  course.inject(course.now, course.moment, ALL_NODES, course.pickFault(random, CRASHES));
  course.now += 2 * course.moment;
}

/** A driver that leads again may still remember the procedure of its earlier term. */
function letDriverLead(at: Break): void {
  relyOn(at, findDriver(at));
  if (at.course.situation.occasion.kind === "action" && at.random.chance(1, 2)) repeat(at);
}

function findDriver({ course, step }: Break): number {
  const { occasion, primary } = course.situation;
  const parties = [step.by, step.to].filter((party) => typeof party === "number");
  return parties.find((place) => place !== occasion.subject) ?? primary;
}

/**
 * Half of the other nodes miss a change, and return when the other half leaves. No other node is then up to date, so this
 * one must lead.
 */
function relyOn({ course, random }: Break, place: number): void {
  const others = random.shuffle(course.listOthers(place));
  const half = Math.floor(others.length / 2);
  for (const group of [others.slice(0, half), others.slice(half)].filter(({ length }) => length > 0)) {
    const [from, lasts] = [course.now, course.failovers(OUTAGE)];
    const leave = random.chance(1, 2) ? "takeAway" : "disconnect";
    for (const other of group) course[leave](from, lasts, nodeAt(other));
    course.users.writeOnce(from + Math.floor(lasts / 2));
    course.now += lasts + 1;
  }
  course.users.probe(course.now - course.pace, course.now);
  course.now += course.moment;
}

function awaitProcedure({ course, until }: Break): void {
  const from = course.now;
  course.now += until - course.whole;
  course.users.probe(from, course.now);
}
