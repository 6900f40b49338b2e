import type { Message } from "../../../host/text/message.ts";
import { toChange } from "../clues.ts";
import type { Ext4Rerun, Story, StorySetting } from "../story.ts";
import { phrase, type Phrase } from "./phrase.ts";
import { word } from "./word.ts";

/**
 * Returns the notes to print below a story's steps, such as which faults were found to be necessary.
 *
 * @param isBrief leaves out what probably has nothing to do with the finding
 */
export function notesOf(story: Story, isBrief = false): Message[] {
  const { needed, alikeWithout = false } = story.faults ?? {};
  const faultFree = story.faults?.needless === true ? "note-needless-faults" : "note-no-fault";
  const { copies, names = [], unlisted } = story;
  const refused = isBrief && story.wentOnServing === true ? undefined : story.refused;
  const showsOtherValue = names.some(({ of, real }) => of === "value" && real !== copies?.value);
  return [
    ...(story.shrunkFrom ? [phrase("note-shrunk", story.shrunkFrom)] : []),
    ...describeSharedEpoch(story),
    ...(story.lossBound === undefined ? [] : [phrase("note-loss-bound", { bound: story.lossBound })]),
    ...(copies && showsOtherValue ? [word(phrase("note-followed", { missed: toChange(copies) }), story)] : []),
    ...(alikeWithout ? [phrase("note-alike")] : needed === 0 ? [phrase(faultFree)] : []),
    ...(story.faults?.needlessHazard === true ? [phrase("note-needless-hazard")] : []),
    ...describeChoiceOfFaults(story),
    ...(unlisted === undefined ? [] : [phrase("note-unlisted", { count: unlisted })]),
    ...(story.faults?.excludable ?? []).map((name) => phrase("note-excludable", { name })),
    ...(story.beganPrepared === true ? [phrase("note-prepared-disks")] : []),
    ...describeSettings(story.settings ?? []),
    ...(refused === undefined ? [] : [phrase("note-refused", { features: refused.join(", ") })]),
    ...(story.build === "old" ? [phrase("note-old-build")] : []),
    ...(story.ext4 === undefined ? [] : [describeExt4(story.ext4)]),
  ].map((note) => word(note));
}

function describeSharedEpoch({ sharedEpoch }: Story): Phrase[] {
  if (sharedEpoch === undefined) return [];
  const { isForbidden, ...params } = sharedEpoch;
  return [phrase(isForbidden ? "note-forbidden-epoch" : "note-shared-epoch", params)];
}

/** Says whether the steps may have too many faults, or too few. Beside the statements of a race, one note is enough. */
function describeChoiceOfFaults({ faults, interleaving, steps }: Story): Phrase[] {
  const { needed = 0, shown = 0, complete = true } = faults ?? {};
  const more = needed - shown;
  if (steps.length === 0) return [];
  if (interleaving?.isDecisive === true && interleaving.edges.length === 0 && !complete && more > 0)
    return [phrase("note-likeliest-faults", { shown, needed })];
  if (shown === 0) return [];
  return [...(complete ? [] : [phrase("note-untried")]), ...(more > 0 ? [phrase("note-more-faults", { more })] : [])];
}

/** Only shrinking can show that a setting matters, so the other settings are merely listed. */
function describeSettings(settings: readonly StorySetting[]): Phrase[] {
  const declared = settings.filter(({ usual }) => usual !== null);
  const notes = [
    ["note-settings-needed", declared.filter(({ needed }) => needed)],
    ["note-settings-drawn", declared.filter(({ needed }) => !needed)],
    ["note-settings-undeclared", settings.filter(({ usual }) => usual === null)],
  ] as const;
  return notes.flatMap(([id, some]) => (some.length === 0 ? [] : phrase(id, { list: some.map(describeSetting) })));
}

function describeSetting({ name, value, usual }: StorySetting): Phrase {
  const params = { setting: name, drawn: JSON.stringify(value) };
  if (usual === null) return phrase("note-setting-alone", params);
  return phrase("note-setting", { ...params, usual: JSON.stringify(usual) });
}

/** Runs without the finding may be luck, so the disk is only blamed for a loss that ext4 rules out. */
function describeExt4({ runs, recurs, posixOnlyLoss, failsOtherwise }: Ext4Rerun): Phrase {
  if (recurs) return phrase("note-ext4-too");
  if (failsOtherwise === true) return phrase("note-ext4-otherwise");
  const tried = phrase(runs === 0 ? "note-ext4-untried" : "note-ext4-tried", { runs });
  return phrase(posixOnlyLoss ? "note-posix-only" : "note-posix-open", { tried });
}
