import { contains } from "../../../topologies/sharded/route-table.ts";
import { Weight, type Clue } from "../clues.ts";
import { namesKey, type StoryRecord } from "../../facts/events.ts";

/** Makes story steps from the commands that the groups of a sharded cluster applied, such as freezing a range and handing it over. */

/** Returns the events of shards' commands. Every replica of a group applies the same entry; only the first counts. */
export function commandsIn(records: readonly StoryRecord[]): StoryRecord[] {
  const first = new Map<string, StoryRecord>();
  for (const record of records) {
    const { group, entry } = record.data;
    const name = `${String(group)} ${String(entry)}`;
    if (isCommand(record) && !first.has(name)) first.set(name, record);
  }
  return [...first.values()];
}

export function isCommand({ data }: StoryRecord): boolean {
  return data.kind.startsWith("shard-") && data.entry !== undefined;
}

/** Returns the commands in which a group became the owner of a key, in order. */
export function arrivalsOf(commands: readonly StoryRecord[], key: string): StoryRecord[] {
  const named = commands.find((command) => namesKey(command, key));
  if (named === undefined) return [];
  const token = String(named.data.tokens).split(" ")[String(named.data.keys).split(" ").indexOf(key)] ?? "";
  const arrivals = commands.filter(
    ({ data: { kind, group, owner, from, to } }) =>
      kind === "shard-hand-over" && group === owner && from !== undefined && contains({ from, to }, token),
  );
  // A coordinator may repeat the step.
  return arrivals.filter(({ data }, at) => data.procedure !== arrivals[at - 1]?.data.procedure);
}

const MOVE_STEPS: ReadonlyMap<string, number> = new Map([
  ["shard-refused", Weight.ESSENTIAL],
  ["shard-freeze", Weight.IMPORTANT],
  ["shard-hand-over", Weight.HELPFUL],
  ["shard-call-off", Weight.HELPFUL],
]);

/** Returns the steps of a move that decide which changes it takes along. */
export function moveClues(commands: readonly StoryRecord[], { data }: StoryRecord): Clue[] {
  const own = commands.filter((command) => command.data.procedure === data.procedure);
  return firstOfEachKind(own).flatMap((record) => {
    const weight = MOVE_STEPS.get(record.data.kind);
    return weight === undefined ? [] : { record, weight };
  });
}

/** Returns what groups did about the change of a client that has caused some stores: its locks, its decision and its end. */
export function changeClues(commands: readonly StoryRecord[], stores: readonly (StoryRecord | undefined)[]): Clue[] {
  const changes = stores.map((store) => {
    const isBehind = (command: StoryRecord): boolean =>
      command.index < (store?.index ?? 0) &&
      command.data.group === store?.data.group &&
      (command.data.kind === "shard-change" || command.data.kind === "shard-release") &&
      namesKey(command, String(store?.data.key));
    return commands.findLast(isBehind)?.data.change;
  });
  const own = commands.filter(({ data }) => data.change !== undefined && changes.includes(data.change));
  const steps = own.filter(({ data }) => CHANGE_STEPS.has(data.kind));
  // Add the last release too, because the first of each kind would not show that a release was repeated.
  const last = steps.findLast(({ data }) => data.kind === "shard-release");
  return [...new Set([...firstOfEachKind(steps), ...(last === undefined ? [] : [last])])].map((record) => ({
    record,
    weight: CHANGE_STEPS.get(record.data.kind) ?? Weight.BACKGROUND,
  }));
}

const CHANGE_STEPS: ReadonlyMap<string, number> = new Map([
  ["shard-give-up", Weight.IMPORTANT],
  ["shard-release", Weight.IMPORTANT],
  ["shard-forget", Weight.HELPFUL],
  ["shard-change", Weight.IMPORTANT],
  ["shard-lock", Weight.BACKGROUND],
]);

function firstOfEachKind(commands: readonly StoryRecord[]): StoryRecord[] {
  const nameOf = ({ data }: StoryRecord): string => [data.kind, data.group, data.change].join(" ");
  return commands.filter((command, at) => commands.findIndex((other) => nameOf(other) === nameOf(command)) === at);
}
