/** Finds what the operator of a server did before the marked step. */
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";

const MAX_SHOWN = 3;

/** Returns its latest steps. If it reports none itself, a request stands for its promotion of a node. */
export function operatorClues(run: ToldRun, at: StoryRecord): Clue[] {
  const records = recordsIn(run, 0, at.time);
  const reports = records.filter((record) => is(record, "operator-reported"));
  const orders = records.filter((record) => is(record, "operator-stops", "operator-restarts", "operator-reconfigures"));
  const main = reports.at(-1) ?? findRequestBeforeTakeover(records);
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
