/** Builds the table that shows how a crash test failed: a row for each call, with each file's size and whether the file is durable. */
import { afterPowerLoss } from "./disk/power-loss.ts";
import { eventsOf, type FailureEvent } from "./explain/failure-events.ts";
import type { Failure } from "./failure.ts";
import { filesOf } from "./folder-content.ts";
import type { Stage } from "./stage.ts";

/** A file at one moment. */
export interface FileState {
  /** Undefined if there is no such file. */
  readonly size: number | undefined;
  /** Whether this state of the file is durable, so that a power loss does not undo the last change. */
  readonly isSafe: boolean;
}

/** How a failure came about. */
export interface Timeline {
  /** The files that changed. */
  readonly files: readonly string[];
  /** What happened, with the state of each file after it. A fault of the disk has no such states. */
  readonly rows: readonly (FailureEvent & { readonly states: readonly FileState[] })[];
  /** The sizes of the files that the library found; undefined for one that was missing. */
  readonly found: readonly (number | undefined)[];
}

/** A table with more columns is too wide to read. The files that changed last explain a failure best. */
const MAX_FILES = 6;

type Files = ReadonlyMap<string, Uint8Array | undefined>;

export function describeTimeline(failure: Failure, stage: Stage): Timeline {
  const events = eventsOf(failure);
  const moments = events.map(({ call }) => {
    const { point, recording, where } = failure;
    if (where.fault !== undefined) return undefined;
    const isLast = call === point.calls;
    const volume = (isLast ? point : recording.points.find(({ calls, torn }) => calls === call && torn === undefined))
      ?.volume;
    return volume && { live: filesOf(volume), durable: filesOf(afterPowerLoss(stage.copy(volume), [])) };
  });
  const found = filesOf(failure.found());
  const first = events.find(({ kind }) => kind === "call")?.call ?? 1;
  const before = failure.recording.points.findLast(({ calls }) => calls < first);
  const files = changedFiles([
    before === undefined ? new Map() : filesOf(before.volume),
    ...moments.flatMap((moment) => moment?.live ?? []),
    found,
  ]);
  const stateOf = (name: string, live: Files, durable: Files): FileState => ({
    size: live.get(name)?.length,
    isSafe: isSame(live.get(name), durable.get(name)),
  });
  return {
    files,
    rows: events.map((event, at) => {
      const moment = moments[at];
      const states = moment === undefined ? [] : files.map((name) => stateOf(name, moment.live, moment.durable));
      return { ...event, states };
    }),
    found: files.map((name) => found.get(name)?.length),
  };
}

/** Returns the names of the files that are not the same at all moments, in order of their first change. */
function changedFiles(moments: readonly Files[]): string[] {
  const changed = new Set<string>();
  for (const [at, files] of moments.entries()) {
    const before = moments[at - 1] ?? files;
    for (const name of new Set([...before.keys(), ...files.keys()])) {
      if (!name.endsWith("/") && !isSame(before.get(name), files.get(name))) changed.add(name);
    }
  }
  return [...changed].slice(-MAX_FILES);
}

function isSame(left: Uint8Array | undefined, right: Uint8Array | undefined): boolean {
  return left === undefined || right === undefined ? left === right : Buffer.compare(left, right) === 0;
}
