// The cluster that AiDb's docs/ARCHITECTURE.md describes in section 3 (github.com/Genuineh/AiDb, November 2025).
// A coordinator assigns keys to shards. Each shard has a primary with the data, and a replica that is only a cache.
// This file says what the design promises and how its machines fit together. Each kind of node has a file of its own.
import { COMMON_FAULTS, defineDesign, NodeCaller, SECOND, tolerates } from "faultline/topologies";
import { addShard, locate, runCoordinator } from "./coordinator.mjs";
import { runPrimary } from "./primary.mjs";
import { runReplica } from "./replica.mjs";

const PROGRAMS = { coordinator: runCoordinator, primary: runPrimary, replica: runReplica };

/** Two shards are in use. A scenario can ask for spare ones, which run from the start and wait for an operator. */
function shardsOf({ settings }) {
  return { initial: 2, all: 2 + (settings?.spareShards ?? 0) };
}

/** @param cacheTtl how long a replica may answer from its cache. The document names no limit */
export function aidb({ cacheTtl = Infinity } = {}) {
  return defineDesign({
    // Write down what the document claims, not what the code seems to do. A run that breaks a claim is a finding.
    promises: [
      "values-written",
      // A read that is forwarded to the primary gets the latest data.
      { property: "linearizable", of: "primary" },
      // Caches lag by less than "seconds", and agree with their primary in the end.
      { property: "staleness-bounded", bound: SECOND },
      { property: "converges", within: 2 * SECOND },
      // At most ten minutes are lost, and only with a disk. One second stands for them, so that runs stay short.
      { property: "loss-bounded", bound: SECOND, faults: ["wipe"] },
      { property: "progress", within: 30 * SECOND },
    ],
    operations: ["read", "write", "delete"],
    // One disk may be lost: that of a primary or the one with the backups, but not both.
    faultModel: { within: new Map([...tolerates(...COMMON_FAULTS).within, ["wipe", 1]]) },

    place(config) {
      const shards = Array.from({ length: shardsOf(config).all }, (_, index) => index + 1);
      return {
        nodes: [
          ...shards.map((shard) => ({ name: `primary-${shard}`, mounts: ["local", "shared"] })),
          ...shards.map((shard) => ({ name: `replica-${shard}`, mounts: [] })),
          { name: "coordinator", mounts: ["local"] },
        ],
        sharedDisk: "backups",
      };
    },

    // Faults are aimed at roles, so each node reports its own. `serve` would make only the first node a primary.
    startNode(host, config) {
      const [role, shard] = host.name.split("-");
      let ready = false;
      const node = { host, config, shard, shards: shardsOf(config), cacheTtl, markReady: () => (ready = true) };
      return { run: () => PROGRAMS[role](node), inspect: () => ({ ready, role, fields: {} }) };
    },

    // In the document, the coordinator forwards requests. Here it names the node, which routes them in the same way, and
    // lets a story say which node has answered.
    connect(host, _config, timeout) {
      const caller = new NodeCaller(host, timeout);
      return {
        async execute(operation, target) {
          const role = operation.op === "read" ? target.role : "primary";
          return await caller.execute(`${role}-${await locate(host, operation.key)}`, operation);
        },
      };
    },

    actions: [{ name: "add-shard", description: "puts a spare shard on the hash ring", run: addShard }],
  });
}

export default aidb();
