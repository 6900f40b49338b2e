import { isOfEngine } from "../engine/base/events.ts";
import type { Finding, Shown } from "../runs/scenario.ts";
import type { TraceRecord } from "../sim/trace.ts";
import { hostOf } from "../topologies/raft/group/members.ts";

/** Of each kind of event on a node, only this many are shown. Otherwise, frequent ones would hide an election or a copy. */
const OF_EACH_KIND = 2;
const MAX_RECORDS = 30;

/**
 * Shows what the nodes that a finding names did last, and the faults that struck them. This serves findings about the whole run, such as
 * a broken invariant, which concern no operation that could be followed back. If the finding names no node, all nodes are shown.
 */
export function explainLastSteps({ claim, message, time }: Finding, records: readonly TraceRecord[]): Shown {
  const before = records.filter((record) => record.time <= time);
  const nodes = new Set(before.flatMap(({ host, data }) => (isOfEngine(data) ? host : [])));
  const named = Object.values(message.params)
    .map((value) => hostOf(String(value)))
    .filter((name) => nodes.has(name));
  const hosts = named.length > 0 ? new Set(named) : nodes;
  const counts = new Map<string, number>();
  const shown: TraceRecord[] = [];
  for (const record of before.reverse()) {
    const { host, incarnation, data } = record;
    const isOfDesign = incarnation > 0 && !isOfEngine(data);
    if (!hosts.has(host) || !(isOfDesign || data.kind === "fault-began")) continue;
    const count = (counts.get(`${host} ${data.kind}`) ?? 0) + 1;
    counts.set(`${host} ${data.kind}`, count);
    if (count <= OF_EACH_KIND && shown.push(record) === MAX_RECORDS) break;
  }
  const [record, ...context] = shown;
  return { claim, record, context: context.reverse(), alone: true, message };
}
