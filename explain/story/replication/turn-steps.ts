/** The steps in which the roles and the links of a cluster change. */
import type { Message } from "../../../host/text/message.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { findStepDown, reignAt, type Reign } from "../../facts/reigns.ts";
import { eventAt, Weight, type Clue } from "../clues.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { Cluster } from "./cluster.ts";
import { nameLeader, phrase, stepAt } from "./words.ts";

const MAX_TAKEOVERS = 3;

/** @param holding what the new leader has of the story's change */
export function takeoverStep({ reigns, stores }: Cluster, reign: Reign, weight: number, holding?: Message): Clue {
  const { host, begin } = reign;
  const rivals = stores.filter((other) => other !== host && reignAt(reigns, other, begin) !== undefined);
  let message = phrase("takes-over", { host }, { leader: nameLeader(reign) });
  if (holding !== undefined) message = phrase("with-holding", {}, { event: message, holding });
  if (rivals.length > 0) message = phrase("with-rivals", { rivals: rivals.join(", ") }, { event: message });
  return stepAt(begin, weight, message);
}

/** @param last the index of the last record that counts */
export function listStepDowns(reigns: readonly Reign[], from: number, last: number): Clue[] {
  return reigns.flatMap((reign) => {
    const record = findStepDown(reign);
    if (record === undefined || record.time < from || record.index > last) return [];
    return stepAt(record, Weight.IMPORTANT, phrase("steps-down", { host: reign.host }, { leader: nameLeader(reign) }));
  });
}

/** Returns the last changes of the leader between a time and a record. */
export function listRoleSteps(cluster: Cluster, from: number, until: StoryRecord): Clue[] {
  const { reigns } = cluster;
  const begun = reigns.filter(({ begin }) => begin.time >= from && begin.index <= until.index).slice(-MAX_TAKEOVERS);
  return [
    ...begun.reverse().map((reign) => takeoverStep(cluster, reign, Weight.IMPORTANT)),
    ...listStepDowns(reigns, from, until.index).slice(-MAX_TAKEOVERS),
  ];
}

/** Returns the ends of the shown partitions and pauses. What a node does right after them often decides a story. */
export function listHealingSteps({ run }: Cluster, { shown }: StoryFaults, until: StoryRecord): Clue[] {
  return shown.flatMap(({ planned: { fault }, strike: { hosts, to } }) => {
    if (!["partition", "pause", "pause-process"].includes(fault.kind) || to > until.time) return [];
    const end = recordsIn(run, to, to).find(
      (each) => is(each, "fault-ended") && each.data.fault === fault.kind && hosts.includes(each.host),
    );
    return end === undefined ? [] : stepAt(end, Weight.IMPORTANT, eventAt(end, hosts));
  });
}
