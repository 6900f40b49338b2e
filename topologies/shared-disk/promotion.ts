import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { OperationError } from "../clients/client-interface.ts";
import { NodeCaller } from "../clients/cluster-client.ts";
import type { CommonEvent } from "../definition/events.ts";
import { timeoutFor } from "../definition/cluster-settings.ts";
import type { ClusterConfig, OnCall, OperatorAction } from "../definition/topology.ts";
import { trace } from "./events.ts";
import { askPeer } from "./node-context.ts";
import { PeerProtocol, type NodeStatus } from "./peer-protocol.ts";

/** The time between two checks by the operator on call. */
const CHECK_PERIOD: Duration = SECOND;

/** Returns the timeout for one check by the operator. The node has to access the disk to answer. */
function checkTimeoutOf(config: ClusterConfig): Duration {
  return timeoutFor(config, 800 * MILLISECOND, 10);
}

/**
 * Returns how long a promotion may take. Opening a database takes about 250 round trips to the disk. If the timeout
 * were shorter than that, the operator would promote the next node, which deposes the first, and no promotion would
 * ever end.
 */
export function promotionTimeoutOf(config: ClusterConfig): Duration {
  return timeoutFor(config, 20 * SECOND, 600);
}

/**
 * Returns the action that makes a replica the primary. Only an operator can decide this, because no node can tell a
 * failed primary from a slow one.
 *
 * @param hasEpochs without epochs, a live primary may keep the database locked, so success is not promised
 */
export function promoteAction(
  nodesOf: (config: ClusterConfig) => readonly string[],
  hasEpochs: boolean,
): OperatorAction {
  return {
    name: "promote",
    description: "makes a replica the primary, whatever happened to the old one",
    ...(hasEpochs ? { refusals: ["already-primary", "no-node"] } : {}),
    effect: (subject) => (nodes) => nodes.get(subject)?.role === "primary",
    run: async (host, config, subject) => {
      if (!nodesOf(config).includes(subject)) {
        throw new OperationError("failed", "no-node", `${subject} is not a node that can be the primary`);
      }
      await promote(host, config, subject);
    },
  };
}

/** @throws OperationError with the reason of the node that refuses */
async function promote(host: Host, config: ClusterConfig, subject: string): Promise<void> {
  const timeout = 1.5 * promotionTimeoutOf(config);
  const reply = await askPeer(host, new PeerProtocol(), subject, { kind: "promote" }, timeout);
  if (reply === undefined) {
    throw new OperationError("unknown", "no-answer", `${subject} does not answer; check whether it is the primary now`);
  }
  if (reply.kind === "refused") throw new OperationError("failed", reply.code, reply.message, subject);
}

/**
 * Runs an operator on call. The operator reads from the primary, like a client, in a way that requires the disk. If no
 * node answers as the primary, the operator takes some time to react, checks again, and promotes the first replica that
 * accepts.
 */
export async function watchOverPrimary(
  host: Host,
  config: ClusterConfig,
  nodes: readonly string[],
  { reaction }: OnCall,
): Promise<void> {
  const caller = new NodeCaller(host, checkTimeoutOf(config));
  const served = async (): Promise<boolean> => {
    const answers = await Promise.all(nodes.map((node) => answersAsPrimary(caller, node)));
    return answers.includes(true);
  };
  for (;;) {
    await host.clock.sleep(CHECK_PERIOD);
    if (await served()) continue;
    await host.clock.sleep(reaction);
    if (await served()) continue;
    for (const node of await candidates(host, config, nodes)) if (await tryToPromote(host, config, node)) break;
  }
}

async function answersAsPrimary(caller: NodeCaller, node: string): Promise<boolean> {
  try {
    await caller.execute(node, { op: "read", key: "~on-call" }, { fromPrimary: true });
    return true;
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    return false;
  }
}

/** Returns the nodes that answer and are not the primary, replicas with a database first. */
async function candidates(host: Host, config: ClusterConfig, nodes: readonly string[]): Promise<string[]> {
  const statuses = await Promise.all(nodes.map((node) => askStatus(host, config, node)));
  const withRole = (role: string): string[] => nodes.filter((_, at) => statuses[at]?.role === role);
  return [...withRole("replica"), ...withRole("none")];
}

async function askStatus(host: Host, config: ClusterConfig, node: string): Promise<NodeStatus | undefined> {
  const reply = await askPeer(host, new PeerProtocol(), node, { kind: "status" }, checkTimeoutOf(config));
  return reply?.kind === "status" ? reply.status : undefined;
}

/**
 * Promotes a node, and waits only as long as the node reports that it works on that. A machine that loses power closes
 * no connection, so the operator would otherwise wait for the whole timeout while other nodes could take over.
 *
 * @throws OperationError
 */
async function promoteWhileAlive(host: Host, config: ClusterConfig, node: string): Promise<void> {
  let isOver = false;
  const deadline = host.clock.monotonic() + promotionTimeoutOf(config);
  const watch = async (): Promise<void> => {
    while (host.clock.monotonic() < deadline) {
      await host.clock.sleep(CHECK_PERIOD);
      if (isOver) return;
      const status = await askStatus(host, config, node);
      if (status?.role === "primary") return;
      if (status?.promoting !== true)
        throw new OperationError("unknown", "no-answer", `${node} no longer reports that it is being promoted`);
    }
    // A node whose call to the disk hangs reports for ever that it is being promoted.
    throw new OperationError("unknown", "not-in-time", `${node} has not become the primary in time`);
  };
  try {
    await Promise.race([promote(host, config, node), watch()]);
  } finally {
    isOver = true;
  }
}

async function tryToPromote(host: Host, config: ClusterConfig, node: string): Promise<boolean> {
  // Trace the start too. "operator-step" is traced only with the outcome, which may be long after this promotion has
  // interfered with another operator's step.
  trace(host, { kind: "operator-begins", action: "promote", subject: node });
  const step = { kind: "operator-step", action: "promote", subject: node } satisfies CommonEvent;
  try {
    await promoteWhileAlive(host, config, node);
    trace(host, { ...step, outcome: "done" });
    return true;
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    trace(host, { ...step, outcome: "refused", code: error.code, reason: error.message });
    return false;
  }
}
