import { OperationError } from "../../clients/client-interface.ts";
import { ScopedHost } from "../../serving/scoped-host.ts";
import type { ShardStep } from "../operator.ts";
import type { OperatorAction } from "../../definition/topology.ts";
import { Failover } from "../../wal-stream/failover.ts";
import { SYNC } from "./node.ts";
import { Shards } from "./shards.ts";

const FIXED_RANGES =
  "shards that use WAL streaming keep their keys: a replaced primary that is cut off would go on serving keys that have moved";
const FIXED_MEMBERS = "the nodes of a group that uses WAL streaming are fixed";

/** The steps that an operator can take. The others of the sharded cluster are refused with a reason. */
export const STREAM_STEPS = ["promote", "failover", "resync"] as const;

export const streamActions: readonly OperatorAction[] = [
  stepOf(
    "promote",
    "makes a node the primary of one of its groups, if it is the most advanced",
    ["no-member", "already-primary", "not-most-advanced"],
    (failover, subject) => failover.run({ subject }),
  ),
  stepOf(
    "failover",
    "makes the most advanced other node the primary of one of a node's groups",
    ["no-member"],
    (failover, without) => failover.run({ without }),
  ),
  stepOf(
    "resync",
    "replaces all data of one of a node's replicas with a new copy",
    ["no-member", "is-primary"],
    (failover, subject) => failover.resync(subject),
  ),
  ...(["split-shard", "merge-shards", "move-shard"] as const).map((name) =>
    refused(name, "fixed-shards", FIXED_RANGES),
  ),
  ...(["move-replica", "add-node", "drain-node"] as const).map((name) => refused(name, "fixed-members", FIXED_MEMBERS)),
];

function stepOf(
  name: (typeof STREAM_STEPS)[number],
  description: string,
  refusals: readonly string[],
  carryOut: (failover: Failover, subject: string) => Promise<unknown>,
): OperatorAction {
  return {
    name,
    description,
    refusals,
    run: async (host, config, subject) => {
      const groups = new Shards(config).groups.filter(({ hosts }) => hosts.includes(subject));
      if (groups.length === 0) throw new OperationError("failed", "no-member", `${subject} is in no group`, subject);
      const { scope, hosts } = host.random("choices").pick(groups);
      await carryOut(new Failover(new ScopedHost(host, scope), config, SYNC, hosts), subject);
    },
  };
}

function refused(name: ShardStep, code: string, reason: string): OperatorAction {
  return {
    name,
    description: `is refused: ${reason}`,
    refusals: [code],
    run: () => Promise.reject(new OperationError("failed", code, reason)),
  };
}
