/** Builds the causal chains for the loss of one machine (a missing failover, a wiped disk), and for calls that contradict each other. */
import { clueAt, endOf, reportedBy, toChange, Weight, type Clue, type CausalChain } from "../clues.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { NoFailover } from "../protection/facts.ts";
import { isLeading, takeoversIn } from "../../facts/leaders.ts";
import { withoutServices } from "../../facts/traffic.ts";
import type { ToldRun } from "../told-run.ts";
import { isNamedAnomaly } from "../../../runs/judge/naming/anomaly-name.ts";
import { operationClue } from "../steps/value-clues.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { omitRepeated } from "../on-the-way/operations.ts";
import { followStandby } from "../statements/application-steps.ts";

/**
 * Explains why nobody could write a key while one machine was out: there was no other node, no other node took over, or
 * the writes did not go to the node that took over. Returns undefined if the run shows none of these.
 */
export async function followOutage(run: ToldRun, finding: Finding): Promise<CausalChain | undefined> {
  const write = run.operations[finding.operation ?? -1];
  const end = write && endOf(run, write);
  const { other: host, age, count } = finding.message.params;
  // Only the finding that a key was offline counts the failed writes since the fault of one machine.
  const isOffline = count !== undefined && typeof host === "string" && typeof age === "number";
  if (finding.kind !== "no-recovery" || !isOffline || write?.key === undefined || end === undefined) return undefined;
  const { key, op, invoked } = write;
  const past = recordsIn(run, 0, end.time);
  const group = past.findLast(({ data }) => data.aboutKey === key && data.aboutGroup !== undefined)?.data.aboutGroup;
  const takeover = takeoversIn(past, group).at(-1);
  const attempt = past.findLast(({ time, data }) => time >= invoked && data.from === end.host && data.to === host);
  const wrong: Clue = { record: end, host, weight: Weight.ESSENTIAL, wrong: true, fact: reportedBy(finding) };
  const tell = (why: NoFailover, shown?: StoryRecord): CausalChain => ({
    clues: [wrong, ...[end, attempt, shown].flatMap((record) => clueAt(record, Weight.ESSENTIAL))],
    keys: [key],
    why,
    cause: { kind: why.how },
  });
  const about = { kind: "no-failover", host, key } as const;
  if (withoutServices(run.machines.nodes).join() === host) return tell({ ...about, how: "only-node" });
  if (takeover === undefined || takeover.host === host)
    return (await hasLedAlone(run, host, end.time - age, end))
      ? tell({ ...about, how: "no-successor", age })
      : undefined;
  const requests = past.filter(
    (each) => is(each, "message-delivered") && each.data.aboutType === op && each.data.aboutKey === key,
  );
  const isAsked = requests.some(
    (each) => each.index > takeover.index && each.host === takeover.host && each.data.from === end.host,
  );
  // That no request arrived can be said only if the trace names such requests at all.
  if (requests.length === 0 || isAsked || (attempt?.index ?? 0) < takeover.index) return undefined;
  return tell({ ...about, how: "successor-unused", successor: takeover.host, client: end.host, op }, takeover);
}

/** Whether a node led at a time, and no other one reported that it led from then until a record. */
async function hasLedAlone(run: ToldRun, leader: string, since: number, end: StoryRecord): Promise<boolean> {
  const roles = await run.fieldsUntil(end.event, "roles");
  return run.machines.nodes.every((host) => {
    const own = roles.filter((each) => each.host === host);
    const led = isLeading(own.findLast(({ time }) => time < since)?.after);
    return host === leader ? led : !led && !own.some(({ time, after }) => time >= since && isLeading(after));
  });
}

/** Gives the causal chain of a lost write another cause if the only disk of the cluster was wiped after that write. */
export function withOnlyDisk(run: ToldRun, finding: Finding, chain: CausalChain): CausalChain {
  const write = run.operations[finding.related?.[0] ?? -1];
  const wipe = write && recordsIn(run, write.completed, finding.time).find((record) => is(record, "disk-wiped"));
  const { nodes, disks } = run.machines;
  if (write === undefined || wipe?.host !== (disks.length > 0 ? disks : nodes).join()) return chain;
  const syncs = recordsIn(run, 0, wipe.time).filter((each) => is(each, "file-synced", "range-synced"));
  if (syncs.length === 0 || syncs.some(({ host }) => host !== wipe.host)) return chain;
  // The picture follows the write that a read has missed. If the read fails instead, no single write stands out.
  const lost = chain.missed?.change;
  const value = lost && writtenBy(lost);
  const change = value === undefined ? undefined : toChange({ key: lost?.key ?? "", value });
  const why = { kind: "why-only-disk", host: wipe.host, change, evidence: [wipe.index] } as const;
  return { ...chain, why, cause: { kind: "only-disk" } };
}

/**
 * Shows the operations of a user's workload, or the transactions of a real server, that contradict each other. Nothing
 * tells how their data is stored, so only a standby that lagged is named as a cause. Returns undefined for any other finding.
 */
export function followCalls(run: ToldRun, finding: Finding): CausalChain | undefined {
  const { kind, operation = -1, related = [] } = finding;
  const isOfWorkload = kind === "workload-violated" || kind === "workload-loss";
  if (!isOfWorkload && !(run.isCompiled && isNamedAnomaly(finding))) return undefined;
  const [named, ...others] = [operation, ...related].flatMap((index) => run.operations[index] ?? []);
  if (named === undefined) return { clues: [], why: undefined };
  // The changes of an application, and its faults, say more than the reads that came before the wrong one.
  const isOfApplication = isOfWorkload && (run.databaseConnections?.length ?? 0) > 0;
  const weigh = ({ readOnly, by }: RecordedOperation): number =>
    isOfApplication && (readOnly || by === "verifier") ? Weight.HELPFUL : Weight.ESSENTIAL;
  const wrong = operationClue(run, named, Weight.ESSENTIAL).map((clue) => ({ ...clue, wrong: true }));
  const rest = (isOfApplication ? omitRepeated(run, others) : others).flatMap((call) =>
    operationClue(run, call, weigh(call)),
  );
  const lag = isOfApplication && wrong[0] ? followStandby(run, named, wrong[0].record) : undefined;
  const keys = named.key === undefined ? [] : [named.key];
  return { why: undefined, ...lag, clues: [...wrong, ...(lag?.clues ?? []), ...rest], needsAllClues: true, keys };
}
