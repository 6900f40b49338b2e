/** Finds out whether nodes have converged by reading from each of them, for a design without a `survey`. */

import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import { OperationError, type ClusterClient, type ReadTarget } from "../../topologies/clients/client-interface.ts";
import type { DataValue } from "../../topologies/operations/operation.ts";
import type { RecordedOperation } from "./operation-log.ts";
import type { PlannedOperation } from "../plans/plan.ts";
import { toClientOperation } from "../plans/operation-table.ts";
import { isNoAnswer } from "./no-answer.ts";
import type { ReplicaReads, SilentNode } from "./verification.ts";

export interface ReplicaComparisonOptions<Read> {
  /** One read for each key. */
  readonly reads: readonly Read[];
  /** How many nodes the cluster has. */
  readonly size: number;
  readonly core: readonly string[];
  readonly running: () => readonly string[];
  readonly within: Duration;
  readonly pause: Duration;
  /** Whether the nodes must still agree. Otherwise the comparison ends without a result. Default: always. */
  readonly isDue?: () => boolean;
  /** Carries out a read as a part of the history. */
  readonly record: (read: Read, target: ReadTarget) => Promise<RecordedOperation>;
}

interface Seen {
  readonly node?: string | undefined;
  readonly value?: DataValue | RecordedOperation["value"];
}

/** The results of asking every node for one key. */
interface Results {
  answers: readonly Seen[];
  errors: readonly OperationError[];
}

/**
 * Reads each key from the primary and from every replica until the answers agree, or the time is up. The reads go
 * through the design's client, because only it knows which nodes hold a key. They stay out of the history, where a
 * lagging node's answer would look like a loss. Only a difference that remains is read once more and recorded.
 */
export async function compareByReads<Read extends { readonly operation: PlannedOperation }>(
  { clock }: Host,
  client: ClusterClient,
  { reads, size, core, running, within, pause, isDue, record }: ReplicaComparisonOptions<Read>,
): Promise<ReplicaReads> {
  const targets: ReadTarget[] = [
    { role: "primary", choice: 0 },
    ...Array.from({ length: size }, (_, choice) => ({ role: "replica", choice }) as const),
  ];
  const ask = async ({ operation }: Read, target: ReadTarget): Promise<Seen | OperationError> => {
    try {
      return await client.execute(toClientOperation(operation), target);
    } catch (error) {
      if (error instanceof OperationError) return error;
      throw error;
    }
  };
  const ofCore = <Each extends Seen>(answers: readonly Each[]): Each[] =>
    answers.filter(({ node = "" }) => core.includes(node));
  const since = clock.monotonic();
  let compared = false;
  let open = reads.map((read): Results & { read: Read } => ({ read, answers: [], errors: [] }));
  for (;;) {
    const asked = clock.monotonic();
    await Promise.all(
      open.map(async (each) => {
        const results = await Promise.all(targets.map((target) => ask(each.read, target)));
        each.answers = results.filter((result) => !(result instanceof OperationError));
        each.errors = results.filter((result) => result instanceof OperationError);
      }),
    );
    compared ||= open.some(({ answers }) => new Set(ofCore(answers).map(({ node }) => node)).size > 1);
    // Read a key again if an answer is missing, because that node may be the one that differs. Nodes outside the healed
    // core must agree too, because they may answer the verifier's final reads.
    open = open.filter(({ read, answers }) => {
      const isWhole =
        answers.length === targets.length || running().every((name) => answers.some(({ node }) => node === name));
      return !isWhole || differenceIn(read.operation, answers) !== undefined;
    });
    if (open.length === 0) return { compared };
    if (isDue?.() === false) return { compared: false };
    // A request that was sent in time may have been lost while its node started, so only a later one shows silence.
    const hasErrors = open.some(({ errors }) => errors.length > 0);
    if ((hasErrors ? asked : clock.monotonic()) - since > within) break;
    await clock.sleep(pause);
  }
  for (const { read, answers } of open) {
    if (differenceIn(read.operation, ofCore(answers)) === undefined) continue;
    const recorded: RecordedOperation[] = [];
    for (const target of targets) recorded.push(await record(read, target));
    const pair = differenceIn(read.operation, ofCore(recorded.filter(({ outcome }) => outcome === "ok")));
    if (pair !== undefined) return { compared: true, differing: [pair[0].index, pair[1].index] };
  }
  // If a node of the core has refused or ignored a read to the end, nobody knows what it holds.
  const isSilent = open.some(({ answers }) => core.some((name) => !answers.some(({ node }) => node === name)));
  const healed = core.filter((name) => running().includes(name));
  const [silent] = open.flatMap((results) => findSilentNode(results, healed, size) ?? []);
  return { compared: compared && !isSilent, ...(silent && { silent }) };
}

/**
 * Returns a node that gave no value for a key. An error without an answer names no node. It is attributed only if all
 * nodes are healed and just one has not answered, because a node that does not hold the key is not asked at all.
 */
function findSilentNode({ answers, errors }: Results, healed: readonly string[], size: number): SilentNode | undefined {
  const missing = healed.filter((name) => !answers.some(({ node }) => node === name));
  const sole = healed.length === size && missing.length === 1 ? missing[0] : undefined;
  for (const { code, node = sole } of errors) {
    if (node !== undefined && missing.includes(node))
      return { node, code, symptom: isNoAnswer(code) ? "node-silent" : "node-refuses" };
  }
  return undefined;
}

/** Returns an answer that differs from the first one, and the first one. */
function differenceIn<Each extends Seen>(
  { op }: PlannedOperation,
  [first, ...others]: readonly Each[],
): readonly [Each, Each] | undefined {
  // Nodes may list the elements of a set in the order in which they got them.
  const textOf = ({ value = null }: Seen): string =>
    JSON.stringify(op === "read-set" && Array.isArray(value) ? value.map(String).sort() : value);
  const other = first && others.find((each) => textOf(each) !== textOf(first));
  return first && other && [other, first];
}
