import { flag } from "../definition/declare.ts";
import type { DeclaredSettings } from "../definition/settings.ts";
import type { Positions } from "../definition/switches.ts";
import type { ModeSettings } from "./settings.ts";

/** The parts of the proposal's code that differ from the careful design, each with its own switch. */
const SWITCHES: Readonly<Record<string, readonly [meaning: string, changes: Partial<ModeSettings>]>> = {
  // `hash % self.shards.len()` finds the shard, and no code looks at a shard's `key_range`.
  "hash-over-ranges": [
    "clients find a key's group by its hash, although groups own ranges",
    { placement: "ranges", hashOverRanges: true },
  ],
  // `shard.read_from_any(key)`
  "any-replica": ["any replica answers a read from its own data", { reads: "local" }],
  // `get(key)` reads one key of one shard.
  "naive-reads": ["a client reads keys of several groups one group after the other", { naiveReads: true }],
  // `shard.primary.put(key, value)`. Nobody would move leaders on purpose if clients cannot follow them.
  "fixed-primary": [
    "a client always writes to the first leader it found",
    { fixedPrimary: true, balanceLeaders: false },
  ],
  // `coordinator: Coordinator`
  "one-coordinator": ["only one node stores the shard map", { coordinators: 1 }],
};

/** The proposal's code has every switch on. */
export const AS_WRITTEN: Positions = Object.fromEntries(Object.keys(SWITCHES).map((name) => [name, true]));

/** Declares the switches of a mode. Each is a flaw, so only those that are on are listed first. */
export function declareSwitches(positions: Positions): DeclaredSettings {
  return Object.fromEntries(
    Object.entries(SWITCHES).map(([name, [meaning]]) => {
      const isOn = positions[name] === true;
      return [name, flag(isOn, meaning, { level: isOn ? "operator" : "advanced" })];
    }),
  );
}

/** Returns the settings of a mode with the changes of those switches that are on. */
export function withShardSwitches(base: ModeSettings, positions: Positions): ModeSettings {
  const on = Object.entries(SWITCHES).filter(([name]) => positions[name] === true);
  return on.reduce<ModeSettings>((settings, [, [, changes]]) => ({ ...settings, ...changes }), base);
}
