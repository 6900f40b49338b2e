import type { Scenario } from "../../runs/scenario.ts";
import { upgradeOf, type UpgradePath } from "../operator-actions/upgrade.ts";

/** The topologies that start with WAL streaming and become Raft. */
export const UPGRADES = ["upgrade:async", "upgrade:semi"] as const;

const TO_RAFT: UpgradePath = { action: "upgrade-to-raft", topologies: UPGRADES, claims: ["WS-11"] };
const TO_WAL_STREAM: UpgradePath = {
  action: "start-replication",
  topologies: ["upgrade:single"],
  claims: ["WS-11"],
};

/** An operator adds replicas to a single node under load. This measures the same as the move to Raft. */
export const addReplicas: readonly Scenario[] = [
  upgradeOf({
    name: "add-replicas",
    summary: "an operator turns a single node into a cluster with replicas under load; nothing fails",
    path: TO_WAL_STREAM,
    injected: false,
  }),
  upgradeOf({
    name: "add-replicas-struck",
    summary: "an operator turns a single node into a cluster with replicas under load, and the node fails meanwhile",
    path: TO_WAL_STREAM,
    injected: true,
  }),
];

/**
 * An operator moves a cluster from WAL streaming to Raft under load. This measures how long writes are unavailable, and
 * what is lost.
 */
export const upgradeToRaft: readonly Scenario[] = [
  upgradeOf({
    name: "upgrade-to-raft",
    summary: "an operator moves the cluster to Raft under load; nothing fails",
    path: TO_RAFT,
    injected: false,
  }),
  upgradeOf({
    name: "upgrade-to-raft-struck",
    summary: "an operator moves the cluster to Raft under load, and completes it although the primary or leader fails",
    path: TO_RAFT,
    injected: true,
  }),
];
