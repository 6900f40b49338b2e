/** Chooses, among the disk calls that a profile has seen, those at which the checklist injects its faults. */

import { isAwaited, type CallStep } from "../../runs/faults/trigger.ts";
import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import { selectSimilarFiles } from "../storage-faults/profile.ts";

/** A kind of call on a kind of file. */
export type CallKind = Omit<CallStep, "edge">;

/** One call of a phase, in the terms in which a trigger finds it again in another run. */
export interface CallPoint {
  readonly kind: CallKind;
  /** Its place among the calls of its kind that have begun, and among those that have ended. Failed calls only begin. */
  readonly nth: Readonly<Record<CallStep["edge"], number>>;
  /** The call from which on they count, if its kind also occurs outside the phase. */
  readonly after?: CallStep;
  /** Whether it may change the disk. */
  readonly isChange: boolean;
  readonly isOnFolder: boolean;
  /** Whether the phase has an earlier point of the same kind. */
  readonly isRepeat: boolean;
}

const CHANGING: ReadonlySet<DiskCall> = new Set([
  "pwrite",
  "fsync",
  "ftruncate",
  "rename",
  "link",
  "unlink",
  "mkdir",
  "rmdir",
]);
/** These calls do not tell why a file was opened. */
const NEUTRAL: ReadonlySet<DiskCall> = new Set(["stat", "statfs", "flock"]);
/** A file that gets one of these calls first was not opened to be created or truncated. */
const READING: ReadonlySet<DiskCall> = new Set(["pread", "readdir", "fsync"]);
/** The syncs of a commit protect different things, so each of the first few is a point. */
const MAX_SYNCS = 3;

export function getKind({ call, file = "" }: CallStep): CallKind {
  return { call, ...selectSimilarFiles(file) };
}

export function nameKind(step: CallStep): string {
  return JSON.stringify(getKind(step));
}

export function isSameFile(one: CallKind, other: CallKind): boolean {
  return one.file === other.file && one.path === other.path;
}

export function isChanging({ call }: CallStep): boolean {
  return CHANGING.has(call);
}

/** Lists the directories above the files of these calls. */
export function listFolders(calls: readonly CallStep[]): ReadonlySet<string> {
  const folders = new Set(["/", ""]);
  for (const { file = "" } of calls) folders.add(file.slice(0, Math.max(0, file.lastIndexOf("/"))));
  return folders;
}

/**
 * Returns the first and the last call of each kind, in their order.
 *
 * @param calls both edges of each call of the phase
 */
export function listPoints(
  calls: readonly CallStep[],
  folders: ReadonlySet<string>,
  maxSyncs = MAX_SYNCS,
): CallPoint[] {
  const changes = findChanges(calls);
  const ofCall = groupPlaces(calls, ({ call, edge }) => `${call} ${edge}`);
  const ofKind = groupPlaces(calls, (step, place) =>
    step.edge === "ends" ? `${nameKind(step)} ${changes.has(place)}` : undefined,
  );
  const chosen = [...ofKind.values()].flatMap((all) => {
    const leading = all.slice(0, calls[all[0] as number]?.call === "fsync" ? maxSyncs - 1 : 1);
    return [...new Set([...leading, all.at(-1) as number])].map((place, order) => ({ place, isRepeat: order > 0 }));
  });
  return chosen
    .sort((a, b) => a.place - b.place)
    .map(({ place, isRepeat }) => {
      const step = calls[place] as CallStep;
      const kind = getKind(step);
      const count = (edge: CallStep["edge"]): number => {
        const awaited = { ...kind, edge };
        const candidates = ofCall.get(`${kind.call} ${edge}`) ?? [];
        return Math.max(1, candidates.filter((at) => at <= place && isAwaited(calls[at] as CallStep, awaited)).length);
      };
      const nth = { begins: count("begins"), ends: count("ends") };
      return { kind, nth, isChange: changes.has(place), isOnFolder: folders.has(step.file ?? ""), isRepeat };
    });
}

/** Lists the places of the calls under their names, and leaves out those without a name. */
function groupPlaces(
  calls: readonly CallStep[],
  nameOf: (step: CallStep, place: number) => string | undefined,
): Map<string, number[]> {
  const groups = new Map<string, number[]>();
  calls.forEach((step, place) => {
    const name = nameOf(step, place);
    if (name === undefined) return;
    const earlier = groups.get(name) ?? [];
    groups.set(name, earlier);
    earlier.push(place);
  });
  return groups;
}

/**
 * Returns the places of the calls that may change the disk. A step does not have the flags of an `open`, so the next call on
 * its file must tell. One pass from the end finds all of these, because a first start can make 100,000 calls.
 */
function findChanges(calls: readonly CallStep[]): ReadonlySet<number> {
  const changes = new Set<number>();
  const nextCalls = new Map<string | undefined, DiskCall>();
  for (let place = calls.length - 1; place >= 0; place--) {
    const step = calls[place] as CallStep;
    const next = nextCalls.get(step.file);
    if (step.call === "open" ? next === undefined || !READING.has(next) : isChanging(step)) changes.add(place);
    if (!NEUTRAL.has(step.call)) nextCalls.set(step.file, step.call);
  }
  return changes;
}
