import type { TraceRecord } from "../../sim/trace.ts";
import { Unread } from "../facts/history.ts";
import { emptyStateSamples, emptyStore, type StateSamples, type StoreHistory } from "../facts/state-samples.ts";
import type { Machines } from "../facts/machines.ts";
import type { StateChange } from "../facts/state-recorder.ts";
import type { PicturedRun } from "./run-index.ts";

/** The items that a run has appended to each list of its recording. It is plain data, so a worker can post it. */
export type RunNews = Omit<PicturedRun, "machines">;

/** The copy of a recording that is still being made. */
export interface RunCopy extends PicturedRun {
  readonly records: TraceRecord[];
  readonly states: StateChange[];
}

const LISTS = ["shardMaps", "tokens", "areRoutesKeys", "cuts"] as const;
const STORE_LISTS = ["databases", "engineLogs", "replicatedLogs", "members", "timers", "entries", "versions"] as const;

/** Hands over a recording in parts, so that the cost of a part does not grow with the length of the run. */
export class NewsReader {
  private readonly run: RunNews;
  private readonly unread = new Unread();

  constructor(run: PicturedRun | RunNews) {
    this.run = run;
  }

  /** Returns what has been recorded since the last call. Call it between two steps of the run. */
  next(): RunNews {
    const { run, unread } = this;
    const stateSamples = emptyStateSamples();
    for (const name of LISTS) append<unknown>(stateSamples[name], unread.of<unknown>(run.stateSamples[name]));
    for (const store of run.stateSamples.stores) {
      const news = emptyStore(store.host, store.group);
      for (const name of STORE_LISTS) append<unknown>(news[name], unread.of<unknown>(store[name]));
      for (const writes of store.writes) news.writes.push(unread.of(writes));
      stateSamples.stores.push(news);
    }
    return { records: unread.of(run.records), states: unread.of(run.states), stateSamples };
  }
}

export function emptyRun(machines: Machines): RunCopy {
  return { machines, records: [], states: [], stateSamples: emptyStateSamples() };
}

/** Appends the next part to the copy of a recording. Films of the copy show the part after {@link Film.extend}. */
export function addNews(run: RunCopy, { records, states, stateSamples }: RunNews): void {
  append(run.records, records);
  append(run.states, states);
  for (const name of LISTS) append<unknown>(run.stateSamples[name], stateSamples[name]);
  stateSamples.stores.forEach((news, place) => addToStore(storeAt(run.stateSamples, place, news), news));
}

function storeAt({ stores }: StateSamples, place: number, { host, group }: StoreHistory): StoreHistory {
  return (stores[place] ??= emptyStore(host, group));
}

function addToStore(store: StoreHistory, news: StoreHistory): void {
  for (const name of STORE_LISTS) append<unknown>(store[name], news[name]);
  news.writes.forEach((writes, place) => append((store.writes[place] ??= []), writes));
}

/** A spread would overflow the stack with a long list. */
function append<T>(list: T[], items: readonly T[]): void {
  for (const item of items) list.push(item);
}
