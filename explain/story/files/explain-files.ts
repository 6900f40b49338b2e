/**
 * Finds out whether a finding comes from data that a user's code had not synced to its own files, by rerunning with that data kept.
 * Example: node-1 acknowledges x = 1, loses power before its fsync, and a later read finds nothing. If the read finds x = 1 in a rerun
 * whose disk keeps that write, the missing fsync is the cause.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";
import { findCulprits, type ProvenLosses } from "../../experiments/find-culprits.ts";
import { listLosses, type Loss } from "../../experiments/losses.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { findNodeOf } from "../answering-node.ts";
import { endOf, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { describeLoss, type ToldLoss } from "./describe-loss.ts";
import { findOwnCall } from "./find-reliance.ts";
import { findDamage } from "./find-damage.ts";
import { findStoredChange, listReturnedWrites, listWrites, showPath, type StoredChange } from "./stored-change.ts";
import type { Fact } from "../fact.ts";
import type { Damage, Experiment, Unsynced } from "./facts.ts";
import { classifyCrash, isDown } from "../../facts/outages.ts";

/** How many losses of one node have steps. "Why" tells the first, and its sentence about the experiment names all. */
const MAX_TOLD = 2;

export interface FilesChain {
  readonly clues: readonly Clue[];
  /** Present only if an experiment has proved it. */
  readonly why: Fact | undefined;
  /** What the only node has done to its files, if the recording shows without an experiment that this is the cause. */
  readonly damage?: Damage | Unsynced;
  readonly facts: readonly Fact[];
  /** What the program's other steps must weigh to be told too. Its log may say why it has discarded data. */
  readonly leastWeight?: number;
}

/** What a story is about. */
interface Subject {
  readonly finding: Finding;
  /** The marked step. */
  readonly at: StoryRecord;
  /** The change that is missing, if one is. */
  readonly missed: RecordedOperation | undefined;
  /** The answer of an earlier read that had shown the change. */
  readonly witness: StoryRecord | undefined;
}

/** A story's subject among the records up to its end. */
interface Inquiry extends Subject {
  readonly run: ToldRun;
  readonly past: readonly StoryRecord[];
  readonly end: StoryRecord;
  readonly change: StoredChange | undefined;
}

export async function explainFiles(run: ToldRun, subject: Subject): Promise<FilesChain> {
  const { finding, at, missed, witness } = subject;
  // If a read has shown a change too early, the marked step comes before the loss.
  const end = (at === witness ? run.trace.records.at(-1) : at) ?? at;
  const past = run.trace.records.slice(0, end.index + 1);
  const change = missed?.readOnly === false ? findStoredChange(run, missed, end) : undefined;
  const inquiry = { ...subject, run, past, end, change };
  const losses = listLosses(past).filter((loss) => mayMatter(inquiry, loss));
  const guess = guessCulprit(inquiry, losses);
  if (guess === undefined) {
    // A file can lose what no traced call has written, such as a punched hole. Nothing is ruled out then.
    const hasLost = past.some((record) => is(record, ...FILE_LOSSES) && mayMatter(inquiry, { at: record }));
    return tellFacts(inquiry, hasLost ? undefined : { kind: "experiment", outcome: "needless" });
  }
  const culprits = await findCulprits(losses, guess, (experiment) => run.experiment(experiment, finding, missed));
  if (culprits.found === "losses") return tellCulprits(inquiry, culprits);
  if (culprits.found === "nothing") return tellFacts(inquiry, { kind: "experiment", outcome: "recurs" });
  const suspect = describeLoss(run, guess, change, witness);
  return tellFacts(inquiry, { kind: "experiment", outcome: culprits.found }, suspect.clues);
}

/**
 * Returns the loss that the experiments try first. An earlier failed sync of the change's folder comes after a loss of
 * the change itself, because the node may have written the name anew since then.
 */
function guessCulprit({ run, change }: Inquiry, losses: readonly Loss[]): Loss | undefined {
  const own = losses.filter((loss) => findOwnCall(run, loss, change) !== undefined);
  return (
    own.find(({ at }) => at.time >= (change?.operation.invoked ?? 0)) ??
    own.at(-1) ??
    losses.find(({ at }) => at.time === losses.at(-1)?.at.time)
  );
}

/**
 * A node that stays down never reads what a power loss has left. A loss before a change can only keep a later recovery
 * from finding that change, so the change must have lasted until then. Sparing any other loss would only shift the
 * timing, and might cure by luck.
 */
function mayMatter({ run, past, change }: Inquiry, { at }: Pick<Loss, "at">): boolean {
  const starts = past.filter((each) => is(each, "host-started") && each.host === at.host && each.index > at.index);
  if (starts.length === 0) return false;
  if (change === undefined || at.time >= change.operation.invoked || run.machines.nodes.length > 1) return true;
  if (change.by === undefined || is(at, "sync-failed")) return change.during.length > 0;
  return change.copies.some(({ written, destroyed = Infinity }) =>
    starts.some(({ index }) => written < index && index < destroyed),
  );
}

/** Returns the crashes after which the data was wrong, or after which a node failed to start. */
function listCrashes({ past, end, finding, change }: Inquiry): StoryRecord[] {
  const since = change?.operation.invoked ?? past.findLast((record) => is(record, "node-ready"))?.time ?? 0;
  const isOfData = change === undefined && propertiesOf(finding.kind).harms !== undefined;
  return past.filter((record) => isDown(record) && record.time < end.time && (isOfData || record.time >= since));
}

async function tellCulprits(inquiry: Inquiry, { losses, sparesLater }: ProvenLosses): Promise<FilesChain> {
  const { run, change, witness } = inquiry;
  const all = losses.map((loss) => describeLoss(run, loss, change, witness));
  const blamesRecovery = ({ fact }: ToldLoss): boolean => fact.reliance === undefined;
  const first = (all.find((each) => !blamesRecovery(each)) ?? all[0]) as ToldLoss;
  const { call, loss, fact } = first;
  const clues = all
    .filter((each) => each.call.host === call.host && blamesRecovery(each) === blamesRecovery(first))
    .slice(0, MAX_TOLD)
    .flatMap((each) => each.clues);
  const spared = all.map((each) => describeSpared(run, each));
  if (blamesRecovery(first) && (await mayBeLuck(inquiry, loss)))
    return tellFacts(inquiry, { kind: "experiment", outcome: "luck", spared }, clues);
  const proof = { kind: "experiment", outcome: sparesLater ? "cured-with-later" : "cured", spared } as const;
  return {
    clues,
    why: { kind: "proven-loss", loss: fact, proof, evidence: [call.index, loss.at.index] },
    facts: [],
    leastWeight: blamesRecovery(first) ? Weight.IMPORTANT : Weight.ESSENTIAL,
  };
}

/**
 * Whether sparing may have cured the run only because it shifts the timing. That cannot be if nothing but the restart
 * of a single node lies between the loss and the finding. Otherwise the finding must survive another timing.
 */
async function mayBeLuck({ run, finding, missed, change, past }: Inquiry, { at, unit }: Loss): Promise<boolean> {
  const isAlone = run.machines.nodes.length === 1;
  const hasServed = past.some((record) => is(record, "node-ready") && record.index > at.index);
  if (isAlone && (change === undefined ? !hasServed : change.operation.invoked <= at.time)) return false;
  const writes = change === undefined ? [] : listWrites(run, change, at.host);
  const isElsewhere = "inode" in unit && writes.length > 0 && writes.every(({ data }) => data.inode !== unit.inode);
  if (isAlone && isElsewhere) return true;
  return (await run.experiment({ otherChanceFrom: at.time + 1 }, finding, missed)) !== "recurs";
}

function describeSpared(run: ToldRun, { loss: { at, unit, effects }, call }: ToldLoss) {
  const path = showPath(run, "folder" in unit ? unit.folder : (effects[0] ?? call).data.path);
  const host = run.machines.nodes.length === 1 ? undefined : at.host;
  return { of: "folder" in unit ? "names" : "data", path, host } as const;
}

/**
 * Tells what the run has recorded about the files, if no experiment has proved a loss to matter.
 *
 * @param result what the experiments have shown
 * @param suspected the steps of a loss that they have neither proved nor ruled out
 */
function tellFacts(inquiry: Inquiry, result: Experiment | undefined, suspected: readonly Clue[] = []): FilesChain {
  const { run, finding, at, change, end, witness } = inquiry;
  const crashes = listCrashes(inquiry);
  const isNeedless = result?.outcome === "needless";
  if (change === undefined && (result === undefined || (isNeedless && crashes.length === 0)))
    return { clues: [], why: undefined, facts: [] };
  const hosts = [findNodeOf(run, at), change?.operation.node, finding.host, ...run.machines.nodes];
  const host = hosts.find((each) => run.machines.nodes.some((node) => node === each)) ?? "";
  const { damage: found, clues: own } = findDamage(run, host, change, end);
  const read = run.operations.find((each) => each.returned?.time === at.time && endOf(run, each) === at);
  const returned = change && read && !witness ? listReturnedWrites(run, read, host, at) : [];
  const older = returned[0]?.fact;
  const damage =
    found?.how === "given-up" && older?.kind === "writes-returned" ? { ...found, olderIn: older.path } : found;
  const clues = [...own, ...returned, ...suspected.map((clue) => ({ ...clue, weight: Weight.IMPORTANT }))];
  // Without a missing change, only a start that fails ties the state of a file to the finding.
  const isTied = change !== undefined || (propertiesOf(finding.kind).harms === undefined && crashes.length > 0);
  if (damage && isTied && (isNeedless || result?.outcome === "recurs") && run.machines.nodes.length === 1)
    return { clues, why: undefined, damage, facts: [], leastWeight: Weight.IMPORTANT };
  // Only after a power loss would a reader suspect a sync.
  const isNews = !isNeedless || crashes.some((crash) => classifyCrash(run, crash) === "power");
  return { clues, why: undefined, facts: [damage ?? [], (isNews ? result : undefined) ?? []].flat() };
}
