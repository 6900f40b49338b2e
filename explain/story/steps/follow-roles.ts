/** Chooses the story steps in which a node became leader or stepped down, and the steps of an operator, such as a promotion. */
import { Weight, clueAt, type Clue } from "../clues.ts";
import type { Fact } from "../fact.ts";
import type { FieldChange } from "../../facts/field-history.ts";
import { isLeading, isTakeover } from "../../facts/leaders.ts";
import type { ToldRun } from "../told-run.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";

const leads = ({ after }: FieldChange): boolean => isLeading(after);

/** Returns the last times between the first step and the marked one at which a node took the lead or gave it up. */
export function roleClues({ trace }: ToldRun, fields: readonly FieldChange[], clues: readonly Clue[]): Clue[] {
  const steps = clues.filter(({ weight }) => weight >= Weight.IMPORTANT).map(({ record }) => record);
  const from = Math.min(...steps.map(({ event }) => event));
  const to = clues.find(({ wrong }) => wrong)?.record.event ?? 0;
  // A node with several groups has a role in each, and it is no conflict if two such nodes lead.
  const ofGroups = trace.records.filter((each) => isTakeover(each) && each.data.group !== undefined);
  if (ofGroups.length > 0)
    return ofGroups
      .filter(({ event, data }) => event > from && event <= to && steps.some((each) => each.data.group === data.group))
      .slice(-2)
      .flatMap((record) => (steps.includes(record) ? [] : { record, weight: Weight.IMPORTANT }));
  const all = fields.filter(({ path, event }) => path === "role" && event <= to);
  const held = all.filter(({ after }) => after !== undefined && after !== "none");
  const formerOf = ({ host, event }: FieldChange) => held.findLast((each) => each.host === host && each.event < event);
  // If two nodes lead at the marked step, it matters how that began, however long ago.
  const leaders = [...new Map(all.map((each) => [each.host, each])).values()].filter(leads);
  const isOfRivals = (change: FieldChange): boolean =>
    leaders.includes(change) && leaders.some((each) => each.event < change.event);
  const changes = held.filter((each) => (each.event >= from || isOfRivals(each)) && formerOf(each) !== undefined);
  const demotions = changes.filter(
    (change) => !leads(change) && isLeading(formerOf(change)?.after) && steps.some(({ host }) => host === change.host),
  );
  return [...changes.filter(leads).slice(-2), ...demotions.slice(-2)].flatMap((change): Clue | [] => {
    const { host, event, after } = change;
    const since = formerOf(change)?.event ?? 0;
    const now = new Map(all.filter((each) => each.event <= event).map((each) => [each.host, each]));
    const rival = leads(change)
      ? [...now.values()].find((each) => each.host !== host && each.after === after)
      : undefined;
    const until = all.find((each) => each.host === host && each.event > event)?.event ?? Infinity;
    const isTold = steps.some(
      (each) => isTakeover(each) && each.host === host && each.event > since && each.event < until,
    );
    const own = trace.records.filter((each) => each.event === event);
    const record = own.find(isTakeover) ?? own.at(-1) ?? trace.records.find((each) => each.event > event);
    if (record === undefined || (leads(change) && isTold && rival === undefined)) return [];
    const isRestart = all.some((each) => each.host === host && each.event > since && each.event < event && !each.after);
    const taken: Fact = { kind: "role-taken", host, role: String(after), isRestart };
    const fact: Fact = rival ? { kind: "role-shared", event: taken, other: rival.host } : taken;
    const clue = { record, host, time: change.time, fact, weight: Weight.IMPORTANT };
    return leads(change) ? { ...clue, weight: Weight.ESSENTIAL, act: change } : clue;
  });
}

const MAX_SHOWN = 3;

/**
 * Returns its latest steps. If it reports none itself, a request stands for its promotion of a node.
 *
 * @param faults the steps of the story's faults, one of which may already tell that request
 */
export function operatorClues(run: ToldRun, at: StoryRecord, faults: readonly Clue[]): Clue[] {
  const records = recordsIn(run, 0, at.time);
  const reports = records.filter((record) => is(record, "operator-reported"));
  const orders = records.filter((record) => is(record, "operator-stops", "operator-restarts", "operator-reconfigures"));
  const request = findRequestBeforeTakeover(records);
  const order = records.findLast((record) => record.data.fault === "operator" && record.index < (request?.index ?? 0));
  const isTold = faults.some(({ record }) => record === order && record.host === request?.data.node);
  const main = reports.at(-1) ?? (isTold ? undefined : request);
  const others = [...reports.slice(0, -1), ...orders].sort((a, b) => b.index - a.index);
  return [main, ...others].flatMap((record) => clueAt(record, Weight.ESSENTIAL)).slice(0, MAX_SHOWN);
}

/** Returns the last new request to the node that has begun to lead last. A repeated request probably only watches. */
function findRequestBeforeTakeover(records: readonly StoryRecord[]): StoryRecord | undefined {
  const takeover = records.findLast((record) => is(record, "epoch-began"));
  const sent = new Set<string>();
  let found: StoryRecord | undefined;
  for (const record of records) {
    if (record === takeover) break;
    if (!is(record, "operator-asked") || record.data.node !== takeover?.host) continue;
    if (!sent.has(record.data.text)) found = record;
    sent.add(record.data.text);
  }
  return found;
}
