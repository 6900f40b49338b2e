/** Repeats final reads after the end of a run. `read-again.ts` says why. */
import type { Host } from "../../host/host.ts";
import { SECOND } from "../../host/time.ts";
import type { ClusterClient, ReadTarget } from "../../topologies/clients/client-interface.ts";
import type { RepeatedAnswer } from "../judge/durability/repeated-answers.ts";
import { accessesOf } from "../plans/operation-table.ts";
import type { ClientStep, ClientWorkload } from "../plans/plan.ts";
import { carryOut } from "./client.ts";
import { OperationLog, type RecordedOperation } from "./operation-log.ts";
import { RETRY, type VerifierSurroundings } from "./verification.ts";
import { callerOf, probeOf, readsOf } from "./verifier-operations.ts";

/** How long nodes get to catch up, or to learn that they are deposed, before a final read is repeated. */
const CATCH_UP = 3 * SECOND;

/** For each read that was answered again, by its index: the answers that differ from its first one. */
export type RepeatedReads = Map<number, RepeatedAnswer[]>;

/**
 * Repeats some final reads, outside the history.
 *
 * @param answers gets each answer at once, because the simulation may end before the last one
 * @param primary the node to ask instead of the one that the client takes for the primary
 */
export async function repeatReads(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  reads: readonly RecordedOperation[],
  answers: RepeatedReads,
  primary?: string,
): Promise<void> {
  const { clock } = host;
  const { probed, within, isLeaderless, healed } = surroundings;
  const log = new OperationLog(() => clock.monotonic());
  const deadline = clock.monotonic() + CATCH_UP + within();
  const insist = async (workload: ClientWorkload, step: ClientStep): Promise<RecordedOperation | undefined> => {
    while (clock.monotonic() < deadline) {
      const refusal = await carryOut(host, client, step, callerOf(workload, surroundings), { ...surroundings, log });
      if (refusal === undefined) return log.operations.at(-1);
      await clock.sleep(RETRY);
    }
    return undefined;
  };
  await clock.sleep(CATCH_UP);
  // A change leads the client away from a deposed primary. A deposit would alter the balances that are in question.
  if (probed !== "bank") await insist(probed, { wait: 0, operation: probeOf(surroundings, 0) });
  const leader = primary ?? (isLeaderless ? surroundings.findLeaders()?.newest : undefined);
  // A copy on a replica does not count, because the primary's data will replace it.
  const peers = isLeaderless && leader === undefined ? (healed() ?? []) : [];
  const targets: ReadTarget[] = [
    leader === undefined ? { role: "primary", choice: 0 } : { role: "replica", choice: 0, node: leader },
    ...peers.map((node, choice) => ({ role: "replica", choice, node }) as const),
  ];
  for (const target of targets) {
    for (const read of reads) {
      for (const { workload, operation } of readsOf(read.workload, keysRead(read), surroundings)) {
        const { value, lacks, node } = (await insist(workload, { wait: 0, operation, target })) ?? {};
        if (value === undefined || lacks !== undefined) continue;
        // A peer without a value may never have had the key, so its answer does not show that a deletion was kept.
        if (peers.length > 0 && value === null && node !== read.node) continue;
        const others = answers.get(read.index) ?? [];
        if (JSON.stringify(value) !== JSON.stringify(read.value)) others.push({ value, node });
        answers.set(read.index, others);
      }
    }
  }
}

/** Returns the keys of a successful final read. */
function keysRead(read: RecordedOperation): string[] {
  return accessesOf(read).map(({ key }) => key);
}
