import { isOfEngine } from "../../../engine/base/events.ts";
import { Weight, type Clue } from "../clues.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { hasTrait } from "../../facts/event-kinds.ts";
import { beginsWith, findBeginning, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { commandsIn, isCommand } from "./shard-steps.ts";
import type { ToldRun } from "../told-run.ts";
import type { Subject } from "./state-steps.ts";

/** Chooses the trace events that may explain a finding about the state of nodes, such as a log truncation before a broken invariant. */

/** Returns the last losses of the nodes concerned, and of the node whose message they were reacting to. */
export function setbackClues(run: ToldRun, { at, group }: Subject, hosts: readonly string[]): Clue[] {
  const sender = arrivalBehind(run.trace, at)?.data.from;
  const past = recordsIn(run, 0, at.time).filter(({ data }) => [group, undefined].includes(data.group));
  const own = past.filter(({ host }) => hosts.includes(host) || host === sender);
  const setbacks = own.filter(({ data }) => hasTrait(data.kind, "setback") && data.lsn !== 0);
  return latestKinds(setbacks, 2).map((record) => ({ record, weight: Weight.IMPORTANT }));
}

/** Events that a node traces with every request, entry or start. A note names the refused features that may matter. */
const ROUTINE = [
  "applied",
  "get-",
  "mark-reached",
  "replication-lag",
  "change-noticed",
  "notice-sent",
  "node-ready",
  "client-",
  "message-dropped",
  "cluster-founded",
  "feature-refused",
] as const;

/** Returns what the nodes traced about the things that a finding names, and what they traced last. The latest is first. */
export function eventClues(run: ToldRun, { params, hosts, group, at }: Subject): Clue[] {
  const past = recordsIn(run, 0, at.time);
  const commands = commandsIn(past);
  const ofProcedures = commands.filter(({ data }) => data.procedure !== undefined && data.group === group);
  // A finding about the ranges of a group is about the last procedure that the group took part in.
  const procedure = params["procedure"] ?? (hosts.length === 0 ? ofProcedures.at(-1)?.data.procedure : undefined);
  const names = Object.entries(params)
    .filter(([name]) => ["key", "keys", "change", "command", "table", "now"].includes(name))
    .flatMap(([, value]) => String(value).split(" "));
  const mentions = ({ data }: StoryRecord): boolean =>
    (procedure !== undefined &&
      data.procedure === procedure &&
      data.kind !== "shard-track" &&
      data.kind !== "shard-expect") ||
    (["keys", "change", "file", "tables", "files", "removed"] as const).some((field) =>
      String(data[field] ?? "")
        .split(/[ ,]/)
        .some((each) => names.includes(each.replace(/^0+(\d+)\.sst$/, "$1"))),
    );
  const isOwn = (record: StoryRecord): boolean => {
    const { host, incarnation, data } = record;
    if (isCommand(record)) return false;
    const isInGroup = data.group === undefined || group === undefined || data.group === group;
    return incarnation > 0 && isInGroup && (hosts.length === 0 ? run.machines.nodes : hosts).includes(host);
  };
  const isOfDesign = (record: StoryRecord): boolean => !isOfEngine(record.data) && !beginsWith(record, ...ROUTINE);
  const isRetry = ({ data }: StoryRecord): boolean => data.kind === "shard-refused" && data.procedure === undefined;
  const related = [
    ...commands.filter((command) => mentions(command) && !isRetry(command)),
    ...past.filter((record) => isOwn(record) && mentions(record)),
  ];
  // What the nodes did to start the cluster is no cause, unless the finding is about that time.
  const beginning = findBeginning(run);
  const since = past.slice(beginning < past.length ? beginning : 0);
  const recent = [...since.filter((record) => isOwn(record) && isOfDesign(record)), ...ofProcedures];
  const records = new Set([...latestKinds(related, 6), ...latestKinds(recent, 3)]);
  return [...records].sort((a, b) => b.index - a.index).map((record) => ({ record, weight: Weight.IMPORTANT }));
}

/** Returns the last record of each kind on each replica, the latest first, so that a frequent kind hides no other. */
export function latestKinds(records: readonly StoryRecord[], max: number): StoryRecord[] {
  const sorted = [...records].sort((a, b) => a.index - b.index);
  const nameOf = ({ host, data }: StoryRecord): string => [data.group ?? host, data.kind, data.phase].join(" ");
  const latest = new Map(sorted.map((record) => [nameOf(record), record]));
  return [...latest.values()].sort((a, b) => b.index - a.index).slice(0, max);
}
