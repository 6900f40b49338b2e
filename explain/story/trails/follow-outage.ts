import type { Finding } from "../../../runs/scenario.ts";
import { because, clueAt, endOf, Weight, type Clue, type Trail } from "../clues.ts";
import { is, recordsIn } from "../../facts/events.ts";
import { takeoversIn } from "../../facts/leaders.ts";
import { prove } from "../legacy.ts";
import { withoutServices } from "../../facts/traffic.ts";
import type { ToldRun } from "../told-run.ts";
import { isNamedAnomaly } from "../../../runs/judge/naming/anomaly-name.ts";
import { operationClue } from "../steps/value-clues.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { omitRepeated } from "../on-the-way/operations.ts";
import { followStandby } from "../statements/application-steps.ts";

/**
 * Explains why nobody could write a key while one machine was out: there was no other node, no other node took over, or
 * the writes did not go to the node that took over. Returns undefined if the run proves none of these.
 */
export async function followOutage(run: ToldRun, finding: Finding): Promise<Trail | undefined> {
  const write = run.operations[finding.operation ?? -1];
  const end = write && endOf(run, write);
  if (finding.message.id !== "finding-offline" || write?.key === undefined || end === undefined) return undefined;
  const { key, op, invoked } = write;
  const [host, age] = [String(finding.message.params["other"]), Number(finding.message.params["age"])];
  const past = recordsIn(run, 0, end.time);
  const group = past.findLast(({ data }) => data.aboutKey === key && data.aboutGroup !== undefined)?.data.aboutGroup;
  const takeover = takeoversIn(past, group).at(-1);
  const attempt = past.findLast(({ time, data }) => time >= invoked && data.from === end.host && data.to === host);
  const clues: Clue[] = [
    { record: end, host, weight: Weight.ESSENTIAL, wrong: true, message: finding.message },
    ...clueAt(end, Weight.ESSENTIAL),
    ...clueAt(attempt, Weight.ESSENTIAL),
  ];
  if (withoutServices(run.machines.nodes).join() === host)
    return { clues, keys: [key], ...because("only-node", { host, key }) };
  const hasSuccessor = takeover !== undefined && takeover.host !== host;
  const { why, cause } = hasSuccessor
    ? because("successor-unused", {
        host,
        key,
        op,
        client: end.host,
        successor: takeover.host,
        takeoverRecord: takeover.index,
        attemptRecord: attempt?.index ?? -1,
      })
    : because("no-successor", { host, age });
  const fields = hasSuccessor ? [] : await run.fieldsUntil(end.event, "roles");
  if (prove({ ...run, fields, reported: undefined }, why, end) === undefined) return undefined;
  return {
    clues: [...clues, ...clueAt(hasSuccessor ? takeover : undefined, Weight.ESSENTIAL)],
    keys: [key],
    why,
    cause,
  };
}

/** Gives the trail of a lost write another cause if the only disk of the cluster was wiped after that write. */
export function withOnlyDisk(run: ToldRun, finding: Finding, trail: Trail): Trail {
  const write = run.operations[finding.related?.[0] ?? -1];
  const wipe = write && recordsIn(run, write.completed, finding.time).find((record) => is(record, "disk-wiped"));
  if (wipe === undefined) return trail;
  // The picture finds the lost write by the parameters of the former cause.
  const { why, cause } = because("only-disk", { ...trail.why?.params, host: wipe.host, wipeRecord: wipe.index });
  if (prove({ ...run, fields: [], reported: undefined }, why, wipe) === undefined) return trail;
  return { ...trail, why, cause };
}

/**
 * Shows the operations of a user's workload, or the transactions of a real server, that contradict each other. Nothing
 * tells how their data is stored, so only a standby that lagged is named as a cause. Returns undefined for any other finding.
 */
export function followCalls(run: ToldRun, finding: Finding): Trail | undefined {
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
