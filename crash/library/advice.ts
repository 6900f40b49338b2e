import { dirname } from "node:path";
import { msg, type Translatable } from "../../checkers/translatable.ts";
import type { DiskCall } from "./disk/disk-call.ts";
import type { Failure } from "./explorer.ts";
import { filesOf, nameOf } from "./folder-content.ts";
import type { RecordedCall } from "./recording.ts";

/** Suggests a change to the library that prevents a failure. Returns undefined if the calls do not show what is missing. */
export function adviceFor({ where, problem, before, found, recording, powerLost }: Failure): Translatable | undefined {
  if (powerLost === true)
    return msg`let the save fail if a sync fails: the system may never write the data, even if a later sync succeeds.`;
  if (where.fault !== undefined) return adviceForFault(recording.calls);
  // What happens in a recovery depends on code that the list of calls does not show.
  if (where.crashes.length > 1) return undefined;
  const [{ calls: count, state }] = where.crashes;
  const calls = recording.calls.slice(0, count).map(({ call }) => call);
  if (state === undefined)
    return adviceForKill(
      recording.calls.map(({ call }) => call),
      count,
    );
  const live = filesOf(before);
  const left = filesOf(found());
  for (const [name, content] of live) {
    const kept = left.get(name);
    const isDamaged = kept !== undefined && content !== undefined && Buffer.compare(kept, content) !== 0;
    if (!isDamaged) continue;
    const renamed = calls.findLast((call) => call.kind === "rename" && nameOf(call.to) === name);
    const written = calls.findLast((call) => call.kind === "write" && nameOf(call.path) === name);
    if (renamed !== undefined && (written === undefined || calls.indexOf(written) < calls.indexOf(renamed))) {
      const source = nameOf(renamed.path);
      if (!isSynced(calls.slice(0, calls.indexOf(renamed)), renamed.path))
        return msg`sync ${source} before renaming it to ${name}.`;
      continue;
    }
    if (problem.kind === "lost") return msg`sync ${name} after writing it, before reporting the save as done.`;
    // A database that writes parts of its file has a way of its own to repair them.
    const isRewritten = calls.some((call) => /create|truncate/.test(call.kind) && nameOf(call.path) === name);
    return isRewritten ? msg`write to a new file, sync it, and rename it to ${name}.` : undefined;
  }
  if (problem.kind !== "lost") return undefined;
  const named = calls.findLast((call) => call.kind === "rename" || call.kind === "create" || call.kind === "unlink");
  if (named === undefined) return undefined;
  const folder = nameOf(dirname(named.kind === "rename" ? named.to : named.path));
  const which = typeof folder === "string" ? msg`the folder ${folder}` : folder;
  const what =
    named.kind === "rename" ? msg`the rename` : named.kind === "create" ? msg`creating a file` : msg`deleting a file`;
  return msg`sync ${which} after ${what}: open it, and call sync() on it.`;
}

function adviceForFault(calls: readonly RecordedCall[]): Translatable {
  const at = calls.findIndex(({ strike }) => strike !== undefined);
  const [struck, next] = calls.slice(at);
  const goesOn = next?.call.kind === "write" && next.call.path === struck?.call.path;
  if (struck?.strike !== undefined && "most" in struck.strike && !goesOn) {
    return msg`check how many bytes write() has taken, and write the rest, or use writeFile().`;
  }
  return msg`write to a new file, and replace the old one only when all calls have succeeded.`;
}

/** After a kill, everything written is there: only a file that is being rewritten can be damaged. */
function adviceForKill(calls: readonly DiskCall[], count: number): Translatable | undefined {
  const last = calls[count - 1];
  const next = calls[count];
  const name = nameOf(last?.path ?? "");
  if (last?.kind === "unlink") return msg`rename the new file over ${name} instead of deleting it first.`;
  const isRewritten = last?.kind === "truncate" || last?.kind === "create" || last?.kind === "write";
  if (isRewritten && next?.kind === "write" && next.path === last.path) {
    return msg`write to a new file, sync it, and rename it to ${name}.`;
  }
  return undefined;
}

function isSynced(calls: readonly DiskCall[], path: string): boolean {
  const written = calls.findLastIndex((call) => call.kind === "write" && call.path === path);
  return calls.findLastIndex((call) => call.kind === "sync" && call.path === path) > written;
}
