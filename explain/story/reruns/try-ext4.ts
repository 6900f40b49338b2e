import type { Message } from "../../../host/text/message.ts";
import { identityOf, isSameFinding } from "../../../runs/judge/naming/finding-identity.ts";
import { softenPlan } from "../../../runs/plans/plan-needs.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";
import { storyMessage } from "../clues.ts";
import { is, type StoryTrace } from "../../facts/events.ts";
import { lossesAt } from "../files/lost-files.ts";
import { findingsAlike } from "./needed-faults.ts";
import type { Ext4Rerun, Story } from "../story.ts";
import type { ToldRun } from "../told-run.ts";

/** Chance decides what a power loss leaves, so one run without the finding says little. */
const MAX_RUNS = 8;

/** Whether a power loss has damaged a file on the strict POSIX disk. */
export function hasStrictFileLoss({ records }: StoryTrace): boolean {
  const isStrict = records.some((record) => is(record, "disk-crashed") && record.data.model === "strict");
  return isStrict && records.some((record) => is(record, ...FILE_LOSSES));
}

/**
 * Repeats a plan on ext4, with the same change and the same comparison as a hunt's experiments on the need of a finding.
 * Returns undefined unless the story shows a file's loss on the strict POSIX disk.
 */
export async function tryExt4(
  run: ToldRun,
  plan: Plan,
  story: Story,
  finding: Finding,
): Promise<Ext4Rerun | undefined> {
  const { records } = run.trace;
  const shown = story.steps.flatMap(({ record }) => records[record] ?? []).filter((each) => is(each, ...FILE_LOSSES));
  if (shown[0] === undefined || !hasStrictFileLoss(run.trace)) return undefined;
  // On ext4 too, a power loss can bring back the file that a rename has replaced.
  const posixOnlyLoss = shown
    .flatMap((step) => lossesAt(run, step))
    .some(({ data }) => data.withDurableData === true && data.olderIsBack !== true);
  const onExt4 = softenPlan(plan, "strict-posix");
  // No story may depend on the text of a crash, and a rerun does not find out whether an old build has the finding too.
  const wanted = { ...identityOf(finding), detail: undefined, build: undefined };
  let runs = 0;
  let recurs = false;
  let failsOtherwise = false;
  while (runs < MAX_RUNS && !recurs) {
    // Further runs draw other random numbers only from just before the power loss, so it interrupts the same work.
    const chance = runs === 0 ? {} : { branch: { at: shown[0].time - 1, salt: runs } };
    const again = await run.runChanged({ ...onExt4, ...chance });
    if (again === undefined || again.verdict === "failed") break;
    runs++;
    recurs = findingsAlike(again, finding).some((found) => isSameFinding(identityOf(found), wanted));
    failsOtherwise ||= !recurs && again.verdict === "violated";
  }
  return { runs, recurs, posixOnlyLoss, ...(failsOtherwise && { failsOtherwise }) };
}

/** Runs without the finding may be luck, so the disk is only blamed for a loss that ext4 rules out. */
export function describeExt4({ runs, recurs, posixOnlyLoss, failsOtherwise }: Ext4Rerun): Message {
  if (recurs) return storyMessage("note-ext4-too");
  if (failsOtherwise === true) return storyMessage("note-ext4-otherwise");
  const tried = storyMessage(runs === 0 ? "note-ext4-untried" : "note-ext4-tried", { runs });
  return storyMessage(posixOnlyLoss ? "note-posix-only" : "note-posix-open", {}, { tried });
}
