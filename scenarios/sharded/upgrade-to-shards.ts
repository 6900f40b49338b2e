import type { Scenario } from "../../runs/scenario.ts";
import { upgradeOf, type UpgradePath } from "../operator-actions/upgrade.ts";

const TO_SHARDS: UpgradePath = { action: "upgrade-to-shards", topologies: ["upgrade:raft"], claims: [] };

/** An operator divides the data of a Raft group among shards under load. This measures the same as the move to Raft. */
export const upgradeToShards: readonly Scenario[] = [
  upgradeOf({
    name: "upgrade-to-shards",
    summary: "an operator divides a Raft group's data among shards under load; nothing fails",
    path: TO_SHARDS,
    injected: false,
  }),
  upgradeOf({
    name: "upgrade-to-shards-struck",
    summary: "an operator divides a Raft group's data among shards, and completes it although the leader fails",
    path: TO_SHARDS,
    injected: true,
  }),
];
