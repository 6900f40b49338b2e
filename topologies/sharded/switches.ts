import { UnknownModeError } from "../definition/unknown-mode.ts";
import type { ModeSettings } from "./settings.ts";

/** The parts of the proposal's code that differ from the careful design, each with its own switch. */
export const SHARD_SWITCHES = {
  /** `hash % self.shards.len()` finds the shard, while each shard has a `key_range`. */
  "hash-over-ranges": { placement: "ranges", hashOverRanges: true },
  /** `shard.read_from_any(key)` */
  "any-replica": { reads: "local" },
  /** `get(key)` reads one key of one shard, so several of them are read one after the other. */
  "naive-reads": { naiveReads: true },
  /** `shard.primary.put(key, value)`. Nobody would move leaders on purpose if clients cannot follow them. */
  "fixed-primary": { fixedPrimary: true, balanceLeaders: false },
  /** `coordinator: Coordinator` */
  "one-coordinator": { coordinators: 1 },
} as const satisfies Readonly<Record<string, Partial<ModeSettings>>>;

export type ShardSwitch = keyof typeof SHARD_SWITCHES;

const SWITCHES = Object.keys(SHARD_SWITCHES) as readonly ShardSwitch[];

/** The modes on which others are based, by the name in their id. */
const BASES: ReadonlyMap<string, ModeSettings> = new Map([
  ["read-index", { reads: "read-index" }],
  ["lease", { reads: "lease" }],
  ["as-written", Object.assign({ reads: "local" as const }, ...SWITCHES.map((name) => SHARD_SWITCHES[name]))],
]);

/**
 * Returns the settings for the name of a mode: a base, followed by the switches to turn on.
 *
 * @param name the part of a topology's id after the colon
 * @throws UnknownModeError, which lists the valid names
 */
export function parseShardSwitches(name: string): ModeSettings {
  const [base = "", ...added] = name.split("+");
  let settings = BASES.get(base);
  if (settings === undefined) throw new UnknownModeError(name, base, "base", [...BASES.keys()]);
  for (const each of added) {
    if (!isSwitch(each)) throw new UnknownModeError(name, each, "switch", SWITCHES);
    settings = { ...settings, ...SHARD_SWITCHES[each] };
  }
  return settings;
}

function isSwitch(name: string): name is ShardSwitch {
  return Object.hasOwn(SHARD_SWITCHES, name);
}
