import type { Finding } from "../../../runs/scenario.ts";
import { clueAt, endOf, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { is, recordsIn } from "../../facts/events.ts";
import { takeoversIn } from "../../facts/leaders.ts";
import { prove } from "../evidence/prove.ts";
import { withoutServices } from "../../wording/message-name.ts";
import type { ToldRun } from "../told-run.ts";

/**
 * Explains why nobody could write a key while one machine was out: there was no other node, no other node took over, or
 * the writes did not go to the node that took over. Returns undefined if the run proves none of these.
 */
export async function followOutage(run: ToldRun, finding: Finding): Promise<Trail | undefined> {
  const write = run.operations[finding.operation ?? -1];
  const end = write && endOf(run, write);
  if (finding.message.id !== "finding-offline" || write?.key === undefined || end === undefined) return undefined;
  const { key, op, invoked } = write;
  const [host, age] = [String(finding.message.params["other"]), Number(finding.message.params["age"])];
  const past = recordsIn(run, 0, end.time);
  const group = past.findLast(({ data }) => data.aboutKey === key && data.aboutGroup !== undefined)?.data.aboutGroup;
  const takeover = takeoversIn(past, group).at(-1);
  const attempt = past.findLast(({ time, data }) => time >= invoked && data.from === end.host && data.to === host);
  const clues: Clue[] = [
    { record: end, host, weight: Weight.ESSENTIAL, wrong: true, message: finding.message },
    ...clueAt(end, Weight.ESSENTIAL),
    ...clueAt(attempt, Weight.ESSENTIAL),
  ];
  if (withoutServices(run.machines.nodes).join() === host)
    return { clues, keys: [key], why: storyMessage("why-only-node", { host, key }) };
  const hasSuccessor = takeover !== undefined && takeover.host !== host;
  const why = hasSuccessor
    ? storyMessage("why-successor-unused", {
        host,
        key,
        op,
        client: end.host,
        successor: takeover.host,
        takeoverRecord: takeover.index,
        attemptRecord: attempt?.index ?? -1,
      })
    : storyMessage("why-no-successor", { host, age });
  const fields = hasSuccessor ? [] : await run.fieldsUntil(end.event, "roles");
  if (prove({ ...run, fields, reported: undefined }, why, end) === undefined) return undefined;
  return { clues: [...clues, ...clueAt(hasSuccessor ? takeover : undefined, Weight.ESSENTIAL)], keys: [key], why };
}

/** Gives the trail of a lost write another cause if the only disk of the cluster was wiped after that write. */
export function withOnlyDisk(run: ToldRun, finding: Finding, trail: Trail): Trail {
  const write = run.operations[finding.related?.[0] ?? -1];
  const wipe = write && recordsIn(run, write.completed, finding.time).find((record) => is(record, "disk-wiped"));
  if (wipe === undefined) return trail;
  // The picture finds the lost write by the parameters of the former cause.
  const why = storyMessage("why-only-disk", { ...trail.why?.params, host: wipe.host, wipeRecord: wipe.index });
  if (prove({ ...run, fields: [], reported: undefined }, why, wipe) === undefined) return trail;
  return { ...trail, why };
}
