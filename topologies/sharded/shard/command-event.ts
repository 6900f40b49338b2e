import { isReadOnly } from "../../operations/operation.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import { nameOfStored } from "../../operations/stored-values.ts";
import { ownKeys, type ShardCommand } from "../command.ts";
import type { CommandEvent } from "../events.ts";
import type { ShardOutcome } from "../outcome.ts";
import type { ShardSeat } from "./group-state.ts";

/** TypeScript does not check a spread object for unknown fields, so such objects are checked against this type. */
type Part = Partial<CommandEvent>;

/**
 * Returns the trace event for the outcome of a command. Explanations of a run need it, because locks, decisions and the
 * steps of moves show in no other event. `change` is the session and the number of a client's command, such as "5.12".
 */
export function commandEvent(
  command: ShardCommand,
  outcome: ShardOutcome,
  changes: readonly StoredChange[],
  entry: number,
  { placement }: ShardSeat,
): CommandEvent {
  const changed = changes.flatMap(({ key }) => nameOfStored(key)?.key ?? []);
  const id = changeIdOf(command);
  // "settle" aborts a change only if the change had no result yet.
  const givenUp = command.do === "settle" && outcome.ok && outcome.told?.ok === false;
  const keys = [...new Set([...keysNamed(command), ...changed])];
  const [from, to, epoch, owner] = "route" in command ? command.route : [];
  return {
    kind: outcome.ok ? `shard-${givenUp ? "give-up" : command.do}` : "shard-refused",
    command: command.do,
    entry,
    keys: keys.join(" "),
    tokens: keys.map((key) => placement.tokenOf(key)).join(" "),
    ...(from === undefined ? {} : ({ from, to: to ?? undefined, end: to ?? "∞", epoch, owner } satisfies Part)),
    ...(id === undefined ? {} : ({ change: `${id.session}.${id.sequence}` } satisfies Part)),
    ...("procedure" in command ? ({ procedure: command.procedure } satisfies Part) : {}),
    ...(command.do === "lock"
      ? ({ purpose: isReadOnly(command.operation) ? "reading" : "writing" } satisfies Part)
      : {}),
    ...("part" in command ? ({ part: command.part } satisfies Part) : {}),
    ...(outcome.ok ? {} : ({ code: outcome.code } satisfies Part)),
  };
}

export function changeIdOf(command: ShardCommand): { readonly session: number; readonly sequence: number } | undefined {
  return "change" in command ? command.change : "origin" in command ? command.origin : undefined;
}

export function keysNamed(command: ShardCommand): readonly string[] {
  switch (command.do) {
    case "change":
    case "lock":
      return ownKeys(command);
    case "release":
      return command.keys;
    case "settle":
    case "forget":
      return [command.change.home];
    case "fill":
      return command.rows.flatMap(([key]) => nameOfStored(key)?.key ?? []);
    default:
      return [];
  }
}
