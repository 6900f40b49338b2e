/**
 * Finds an operation that no longer gets a result. The verifier's probe is only one change of a new key, so it would not
 * notice that old keys stay locked, or that every `delete` hangs. The operations are repeated after the end of the run,
 * because they overwrite the data that the final reads have to judge.
 */
import { OperationError } from "../../topologies/clients/client-interface.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { accessesOf, definitionOfOperation, toClientOperation } from "../plans/operation-table.ts";
import type { PlannedOperation } from "../plans/plan.ts";
import type { RunFailure, SimulatePlanOptions } from "../simulate-plan.ts";
import { toCall } from "../workloads/calls.ts";
import type { World } from "../world.ts";
import { runAfterEnd } from "./after-run.ts";
import { asksForRetry, hasNoResult } from "./no-answer.ts";
import type { RecordedOperation } from "./operation-log.ts";
import { RETRY, type StuckOperation, type VerifierTask } from "./verification.ts";

/** What the repetitions have shown. All fields are absent if each operation got a result. */
interface StuckSearch {
  readonly stuck?: StuckOperation;
  /** The operation that was still being repeated when the simulation could not go on. */
  readonly interrupted?: Omit<StuckOperation, "code">;
  readonly failure?: RunFailure;
}

/** Repeats each operation that was left without a result, until it gets one or the time for recovery is up. */
export async function findStuckOperation(world: World, options: SimulatePlanOptions): Promise<StuckSearch> {
  const suspects = listSuspects(world.operations);
  const [first] = suspects;
  if (first === undefined) return {};
  const { kernel } = world.simulation;
  // The adapter of a server may leave a proper reply unclassified, such as that to a `delete` of a missing key.
  const isModel = realProgramOf(world.cluster.topology) === undefined;
  let found: StuckSearch = {};
  let current = { suspect: first, began: kernel.now };
  const repeatAll: VerifierTask = async ({ clock }, client, { within, reconnect }) => {
    const attempt = async (operation: PlannedOperation): Promise<string | undefined> => {
      try {
        await client.execute(toClientOperation(operation), { role: "primary", choice: 0 });
        return undefined;
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        return (error.outcome === "unknown" && isModel) || asksForRetry(error.code) ? error.code : undefined;
      }
    };
    for (const suspect of suspects) {
      current = { suspect, began: kernel.now };
      const operation = planRepetition(suspect);
      const since = clock.monotonic();
      for (let code = await attempt(operation); code !== undefined; code = await attempt(operation)) {
        const tried = clock.monotonic() - since;
        if (tried > within()) {
          found = { stuck: { ...identify(suspect), code, tried } };
          return;
        }
        reconnect();
        await clock.sleep(RETRY);
      }
    }
  };
  const { isComplete, failure } = await runAfterEnd(world, options, repeatAll, suspects.length * world.within());
  if (failure !== undefined) return { failure };
  return isComplete ? found : { interrupted: { ...identify(current.suspect), tried: kernel.now - current.began } };
}

function identify(suspect: RecordedOperation): Pick<StuckOperation, "op" | "key" | "failedAt"> {
  return { op: nameOf(suspect), key: keyOf(suspect), failedAt: suspect.invoked };
}

/** Returns for each kind of operation the last one without a result, unless a later one on its key has got a result. */
function listSuspects(operations: readonly RecordedOperation[]): RecordedOperation[] {
  const settled = new Set<string>();
  const suspects = new Map<string, RecordedOperation>();
  for (const operation of operations.toReversed()) {
    // A replica may refuse for good, and a load has only the operations that the verifier makes too.
    if (operation.role === "replica" || operation.request !== undefined) continue;
    const name = nameOf(operation);
    if (suspects.has(name)) continue;
    const onKey = `${name} ${keyOf(operation)}`;
    if (!hasNoResult(operation)) settled.add(onKey);
    else if (!settled.has(onKey)) suspects.set(name, operation);
  }
  return [...suspects.values()];
}

/** An operation of a user's workload goes to a new key, because the data of its own may make it wait, as a held mutex does. */
function planRepetition(suspect: RecordedOperation): PlannedOperation {
  const { op, f: name, readOnly, index } = suspect;
  if (op !== "custom") return definitionOfOperation(op).example(keyOf(suspect), index, 0);
  return { op, name, key: "probe0", arguments: toCall(suspect, undefined).arguments, readOnly };
}

function nameOf({ op, f }: RecordedOperation): string {
  return op === "custom" ? f : op;
}

function keyOf(operation: RecordedOperation): string {
  return operation.key ?? accessesOf(operation)[0]?.key ?? "";
}
