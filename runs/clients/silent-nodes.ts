/**
 * Waits until every healed node serves again. The other nodes may keep the cluster working, so nothing else would notice
 * a node that hangs in its recovery.
 */
import type { Host } from "../../host/host.ts";
import { OperationError, type ClusterClient } from "../../topologies/clients/client-interface.ts";
import type { HarnessEvent } from "../events.ts";
import { toClientOperation } from "../plans/operation-table.ts";
import { CLIENT_EXITED, isNoAnswer } from "./no-answer.ts";
import type { RecordedOperation } from "./operation-log.ts";
import { RETRY, type SilentNode, type Verification, type VerifierSurroundings } from "./verification.ts";
import { finalReads } from "./verifier-operations.ts";

/**
 * Every node was ready before the clients began, so each must be ready again. A node that has answered clients must
 * also answer again, if only with a refusal. Other nodes, such as a witness, may have no port for clients.
 *
 * @param healedFrom the index of the first operation after the healing
 */
export async function awaitNodes(
  host: Host,
  client: ClusterClient,
  healedFrom: number,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  const { clock } = host;
  const { log, awaited, isReady, builds } = surroundings;
  const answeredAfter = findAnsweringNodes(log.operations.slice(healedFrom));
  const answeredBefore = findAnsweringNodes(log.operations.slice(0, healedFrom));
  const mustAnswer = (node: string): boolean =>
    answeredBefore.has(node) && !answeredAfter.has(node) && result.reads?.compared !== true;
  const examine = async (node: string, attempt: number): Promise<SilentNode | undefined> => {
    if (isReady(node)) return mustAnswer(node) ? askNode(client, node, attempt, surroundings) : undefined;
    const { next, lastServed } = builds?.get(node) ?? {};
    const hasChanged = next && lastServed && lastServed[next] < Math.max(lastServed.old, lastServed.new);
    return { node, symptom: hasChanged === true ? `${next}-build-not-serving` : "node-not-ready" };
  };
  const timeout = Math.max(surroundings.within(), surroundings.convergence ?? 0);
  const since = clock.monotonic();
  let silent = awaited();
  for (let attempt = 0; ; attempt++) {
    // The time is taken before the requests, because one that was sent in time may be lost while its node starts.
    const isOverdue = clock.monotonic() - since > timeout;
    const answers = await Promise.all(silent.map((node) => examine(node, attempt)));
    // A node that has crashed meanwhile has a finding of its own.
    const found = answers.flatMap((each) => (each !== undefined && awaited().includes(each.node) ? each : []));
    const [first] = found;
    result.silent = first && { ...first, isOverdue };
    if (first === undefined) return;
    if (isOverdue) return traceSilence(host, first);
    silent = found.map(({ node }) => node);
    // A node may need the leader, which can be outside the core.
    surroundings.reconnect();
    await clock.sleep(RETRY);
  }
}

/** Marks the moment at which the verifier gives a node up, because its requests to that node are not in the history. */
export function traceSilence(host: Host, { node, code }: SilentNode): void {
  const event: HarnessEvent =
    code === undefined ? { kind: "node-still-starting", node } : { kind: "node-still-silent", node, code };
  host.trace(event);
}

/** A client program that has ended has not shown that its node serves either. */
function lacksAnswer(code: string | undefined): boolean {
  return isNoAnswer(code) || code === CLIENT_EXITED;
}

function findAnsweringNodes(operations: readonly RecordedOperation[]): Set<string> {
  return new Set(operations.flatMap(({ node, error }) => (node === undefined || lacksAnswer(error) ? [] : node)));
}

/**
 * Sends one read to a node. It stays out of the history, where the answer of a lagging node would look like a loss.
 *
 * @param attempt varies the choice of the replica. A client that ignores the node's name may ask one that is still down
 */
async function askNode(
  client: ClusterClient,
  node: string,
  attempt: number,
  surroundings: VerifierSurroundings,
): Promise<SilentNode | undefined> {
  const [read] = finalReads(surroundings);
  if (read === undefined) return undefined;
  try {
    await client.execute(toClientOperation(read.operation), { role: "replica", choice: attempt, node });
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    const isSilent = lacksAnswer(error.code) && (error.node ?? node) === node;
    return isSilent ? { node, symptom: "node-silent", code: error.code } : undefined;
  }
}
