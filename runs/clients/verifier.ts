/** The steps with which the verifier ends a run. `runs/judge/availability/end-of-run.ts` judges what it finds. */
import type { Host } from "../../host/host.ts";
import type { ClusterClient } from "../../topologies/clients/client-interface.ts";
import { carryOut } from "./client.ts";
import { compareBeforeChange, converge } from "./convergence.ts";
import { readEverything, readRemains } from "./final-reads.ts";
import { awaitNodes } from "./silent-nodes.ts";
import { RETRY, type Verification, type VerifierSurroundings } from "./verification.ts";
import { callerOf, probeOf } from "./verifier-operations.ts";

/**
 * Waits until a core is healed, tries a change until that succeeds, and reads what clients wrote. These
 * operations are recorded like those of any client. Then waits for the healed nodes that do not serve yet.
 */
export async function verify(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  const { clock } = host;
  await surroundings.untilHealed();
  const core = surroundings.healed() ?? [];
  const early = await compareBeforeChange(host, client, core, surroundings);
  const since = clock.monotonic();
  const healedFrom = surroundings.log.operations.length;
  for (let probe = 1; ; probe++) {
    const step = { wait: 0, operation: probeOf(surroundings, probe) };
    const refusal = await carryOut(host, client, step, callerOf(surroundings.probed, surroundings), surroundings);
    if (refusal === undefined) break;
    if (clock.monotonic() - since > surroundings.within()) {
      const read = surroundings.mustBeReadable() && !surroundings.hasLostVitalDisk() ? readEverything : readRemains;
      return read(host, client, surroundings, result);
    }
    await clock.sleep(RETRY);
  }
  result.recovered = clock.monotonic() - since;
  if (early !== undefined) result.reads = early;
  // Wait before reading: a node that missed a failover must hear of it first.
  if (!(await converge(host, client, core, surroundings, result)))
    return readRemains(host, client, surroundings, result);
  await readEverything(host, client, surroundings, result);
  if (result.unread !== undefined) return;
  await awaitCleanup(host, surroundings, result);
  // Nodes that have converged by a survey have all answered it.
  if (result.converged === undefined || surroundings.survey === undefined)
    await awaitNodes(host, client, healedFrom, surroundings, result);
}

/** Leaves the cluster alone until it has cleaned up, or time is up. */
async function awaitCleanup({ clock }: Host, { cleanup }: VerifierSurroundings, result: Verification): Promise<void> {
  if (cleanup === undefined) return;
  result.rested = true;
  const since = clock.monotonic();
  for (;;) {
    const leftovers = cleanup.leftovers();
    result.leftovers = leftovers ?? [];
    result.restedFor = clock.monotonic() - since;
    if (leftovers?.length === 0 || result.restedFor >= cleanup.within) return;
    await clock.sleep(RETRY);
  }
}
