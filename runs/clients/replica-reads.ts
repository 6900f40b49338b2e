/** Finds out whether nodes have converged by reading from each of them, for a design without a `survey`. */

import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import type { DataValue } from "../../topologies/operation.ts";
import { OperationError, type ClusterClient, type ReadTarget } from "../../topologies/topology.ts";
import type { RecordedOperation } from "./operation-log.ts";
import type { PlannedOperation } from "../plans/plan.ts";
import { toClientOperation } from "../plans/operation-table.ts";

/** What the reads from all nodes have shown. */
export interface ReplicaReads {
  /** Whether nodes were really compared: false if the client always asks one node, or if a node never answers. */
  readonly compared: boolean;
  /** Two recorded reads of the same key, by their index, that still differed when the time was up. */
  readonly differing?: readonly [number, number];
}

export interface ReplicaComparisonOptions<Read> {
  /** One read for each key. */
  readonly reads: readonly Read[];
  /** How many nodes the cluster has. */
  readonly size: number;
  readonly core: readonly string[];
  readonly running: () => readonly string[];
  readonly within: Duration;
  readonly pause: Duration;
  /** Carries out a read as a part of the history. */
  readonly record: (read: Read, target: ReadTarget) => Promise<RecordedOperation>;
}

interface Seen {
  readonly node?: string | undefined;
  readonly value?: DataValue | RecordedOperation["value"];
}

/**
 * Reads each key from the primary and from every replica until the answers agree, or the time is up. The reads go
 * through the design's client, because only it knows which nodes hold a key. They stay out of the history, where a
 * lagging node's answer would look like a loss. Only a difference that remains is read once more and recorded.
 */
export async function compareByReads<Read extends { readonly operation: PlannedOperation }>(
  { clock }: Host,
  client: ClusterClient,
  { reads, size, core, running, within, pause, record }: ReplicaComparisonOptions<Read>,
): Promise<ReplicaReads> {
  const targets: ReadTarget[] = [
    { role: "primary", choice: 0 },
    ...Array.from({ length: size }, (_, choice) => ({ role: "replica", choice }) as const),
  ];
  const ask = async ({ operation }: Read, target: ReadTarget): Promise<Seen[]> => {
    try {
      return [await client.execute(toClientOperation(operation), target)];
    } catch (error) {
      if (error instanceof OperationError) return [];
      throw error;
    }
  };
  const ofCore = <Each extends Seen>(answers: readonly Each[]): Each[] =>
    answers.filter(({ node = "" }) => core.includes(node));
  const since = clock.monotonic();
  let compared = false;
  let open = reads.map((read) => ({ read, answers: [] as Seen[] }));
  for (;;) {
    await Promise.all(
      open.map(async (each) => {
        each.answers = (await Promise.all(targets.map((target) => ask(each.read, target)))).flat();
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
    if (clock.monotonic() - since > within) break;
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
  return { compared: compared && !isSilent };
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
