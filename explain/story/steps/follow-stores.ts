import { NOTHING } from "../../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { endOf, Weight, type Clue, type CausalChain } from "../clues.ts";
import { is, recordsIn, type RecordOf, type StoryRecord } from "../../facts/events.ts";
import type { ToldRun } from "../told-run.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { isRead } from "../../contents/shown-operations.ts";

const MAX_STORES = 4;

/**
 * Follows the value of a write through a design's internal keys, such as log entries: what each key held before, and what replaced the
 * value. Example: entry 7 holds x = 1 until a new leader overwrites it. For the keys that clients use, see facts/lineage.ts.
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

/** Decisions that only wait, or report what an earlier one has settled. */
const PASSIVE = /^(proposal applied|read-index reached|file obsolete)$| (held|open|unknown)$/;

/** A user's event may have a key that is no string. */
const keysIn = ({ data }: StoryRecord): string[] => [data.key ?? data.keys].join().match(/[^\s,:#]+/g) ?? [];
const kindOf = ({ data }: StoryRecord): string => [data.kind, data.decision, data.outcome, data.command].join();

/** Returns the decisions, and the events of a user's design, from which the marked step of a causal chain follows. Each kind comes once. */
export function cluesBehind(run: ToldRun, { message: { params }, host }: Finding, chain: CausalChain): Clue[] {
  const { clues, keys = [] } = chain;
  const at = clues.find(({ wrong }) => wrong)?.record;
  if (at === undefined) return [];
  const isTelling = (record: StoryRecord): boolean =>
    (is(record, "decided")
      ? !PASSIVE.test(`${record.data.decision} ${record.data.outcome}`)
      : run.isUsersEvent(record)) &&
    (params["group"] === undefined || [params["group"], undefined].includes(record.data.group)) &&
    (keys.length === 0 || keysIn(record).length === 0 || keysIn(record).some((key) => keys.includes(key)));
  const last = chainBehind(run.trace, at).filter((each) => isTelling(each) && !isOfStore(run, each));
  const own = recordsIn(run, 0, at.time).filter((each) => [host, at.host, at.data.node].includes(each.host));
  const past = own.filter(isTelling).reverse();
  const named = past.filter(({ data }) =>
    (["index", "lsn", "change", "procedure", "file"] as const).some(
      (name) => name in params && data[name] === params[name],
    ),
  );
  // A user's event of any age, even without a key, may matter, such as the filling of a cache or a restore. Leave out
  // the events about a key that a client's write has caused, since they only describe that write.
  const isOfWrite = (record: StoryRecord): boolean =>
    keysIn(record).length > 0 &&
    chainBehind(run.trace, record).some((each) => is(each, "client-invoked") && !isRead(each.data.op));
  const users = firstOfKinds(past.filter((each) => run.isUsersEvent(each))).filter(
    (each) => !isOfWrite(each) && !isOfStore(run, each),
  );
  const found = [...last.slice(0, 1), ...named.slice(0, 1), ...last.slice(1, 3), ...users];
  return firstOfKinds(found)
    .filter(
      (record) => !clues.some((clue) => clue.record === record && clue.fact !== undefined && "event" in clue.fact),
    )
    .slice(0, chain.why === undefined ? 4 : 3)
    .map((record, rank) => ({ record, weight: rank < 2 ? Weight.ESSENTIAL : Weight.IMPORTANT }));
}

function firstOfKinds(records: readonly StoryRecord[]): StoryRecord[] {
  return [...new Set(records.map(kindOf))].flatMap((kind) => records.find((each) => kindOf(each) === kind) ?? []);
}

/** Whether a user's event reports a store of a key. Only the store has the value, which tells two writes apart. */
function isOfStore(run: ToldRun, record: StoryRecord): boolean {
  const isStore = (each: StoryRecord): boolean => each.host === record.host && is(each, "key-stored");
  return (
    run.isUsersEvent(record) && keysIn(record).length > 0 && recordsIn(run, record.time, record.time).some(isStore)
  );
}
