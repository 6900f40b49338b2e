/** The phrases that all stories of the copies of a change share. */
import type { Message } from "../../../host/text/message.ts";
import type { IdAfter } from "../../../messages/english.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import type { Reign } from "../../facts/reigns.ts";
import { storyMessage, type Parts } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { KNOWN_STATES, type Holding } from "./holdings.ts";

export function phrase(id: IdAfter<"story-cluster-">, params: Message["params"] = {}, parts: Parts = {}): Message {
  return storyMessage(`cluster-${id}`, params, parts);
}

export function nameLeader({ epoch, begin }: Reign): Message {
  return epoch === undefined
    ? phrase("leader")
    : phrase("term" in begin.data ? "leader-of-term" : "leader-of", { epoch });
}

/** Says what the stores had of a change at a record. It leaves out those of which that is unknown. */
export function describeHoldings(run: ToldRun, holdings: readonly Holding[], at: StoryRecord): Message | undefined {
  const off = holdings.filter(({ host }) => isDownAt(run, host, at));
  const clauses = KNOWN_STATES.flatMap((state) =>
    [false, true].flatMap((isOff) => {
      const hosts = holdings.filter((each) => each.state === state && off.includes(each) === isOff);
      const params = { hosts: hosts.map(({ host }) => host).join(", ") };
      const down = hosts.length > 1 ? "holders-all-down" : "holders-down";
      return hosts.length === 0 ? [] : phrase(isOff ? down : "holders", params, { state: phrase(`had-${state}`) });
    }),
  );
  return clauses.length === 0
    ? undefined
    : clauses.reduceRight((rest, first) => phrase("clauses", {}, { first, rest }));
}

function isDownAt({ trace }: ToldRun, host: string, { index }: StoryRecord): boolean {
  const last = trace.records.findLast(
    (each) => each.index < index && each.host === host && (isDown(each) || is(each, "host-started")),
  );
  return last !== undefined && isDown(last);
}
