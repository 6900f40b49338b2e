import { NOTHING } from "../../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { endOf, Weight, type Clue } from "../clues.ts";
import { is, recordsIn, type RecordOf, type StoryRecord } from "../../facts/events.ts";
import type { ToldRun } from "../told-run.ts";
import { writtenBy } from "../../facts/observations.ts";

const MAX_STORES = 4;

/**
 * Follows the value of a write through a design's internal keys, such as the entries of a log: what each of them held
 * before, and what replaced the value. The keys that clients use are left to lineage.ts.
 */
export function storeClues(run: ToldRun, write: RecordedOperation | undefined, at: StoryRecord | undefined): Clue[] {
  const value: unknown = write && (writtenBy(write) ?? write.input);
  const keys = new Set(run.operations.map(({ key }) => key));
  const stores = recordsIn(run, 0, at?.time ?? 0).filter((record) => is(record, "key-stored"));
  // A deletion has no value to look for, so the last store on the way to its acknowledgement stands for it.
  const answer = write?.op === "delete" && write.outcome === "ok" ? endOf(run, write) : undefined;
  const cause = answer && chainBehind(run.trace, answer).find((record) => is(record, "key-stored"));
  const holding = stores.filter((each) => (each === cause || each.data.value === value) && !keys.has(each.data.key));
  const historyOf = (record: RecordOf<"key-stored">, later: number) => {
    // A service records each write of a batch, and the other writes are no earlier content of the key.
    const own = stores
      .filter(({ host, data }) => host === record.host && data.key === record.data.key)
      .filter((each) => each === record || each.time !== record.time || each.data.database !== undefined);
    return own.slice(Math.max(0, own.indexOf(record) - 2), own.indexOf(record) + 1 + later);
  };
  const reusesKey = (record: RecordOf<"key-stored">): boolean => {
    const [former, deletion] = historyOf(record, -1);
    return deletion?.data.value === NOTHING && former?.data.caller !== record.data.caller;
  };
  const changes = holding.flatMap((record) => {
    // A node may reuse several keys in a row that another node had stored in a service and that were deleted since.
    // Show the history of the first such key, because that is where the node should have been stopped.
    const puts = stores.filter(
      ({ host, index, data }) => host === record.host && index <= record.index && data.caller === record.data.caller,
    );
    const first = puts[puts.findLastIndex((each) => !reusesKey(each)) + 1] ?? record;
    return first === record ? historyOf(record, 1) : [...historyOf(first, 0), record];
  });
  // Replicas store the same, and the node that gave the wrong answer is the one to follow.
  const distinct = changes.filter(({ data }, place) => {
    const alike = changes.filter((each) => each.data.key === data.key && each.data.value === data.value);
    return (
      changes.indexOf(alike.find(({ host }) => host === at?.data.node) ?? (alike[0] as RecordOf<"key-stored">)) ===
      place
    );
  });
  distinct.sort((one, other) => one.index - other.index);
  return distinct.slice(0, MAX_STORES).map((record) => ({ record, weight: Weight.ESSENTIAL }));
}
