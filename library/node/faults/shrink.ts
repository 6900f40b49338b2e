import { errorPlace } from "../failure/error-text.ts";
import { CheckError } from "../history.ts";
import type { Run, Variant } from "../run-seed.ts";

export interface Shrunk {
  readonly run: Run;
  /** False if the tries were used up before each fault had been left out once. */
  readonly isMinimal: boolean;
}

const MAX_SALTS = 8;

/**
 * Leaves out faults for as long as the run fails in the same way: first all, then halves, finally single ones.
 *
 * Leaving out a fault shifts all chance after it, so it may seem to matter only because a race then ends differently.
 * Like the shrinker of plans (runs/shrink/), this spends the remaining tries on other salts.
 */
export async function shrinkFaults(
  failing: Run,
  tries: number,
  rerun: (variant: Variant) => Promise<Run>,
): Promise<Shrunk> {
  const wanted = signatureOf(failing);
  let run = failing;
  let left = tries;

  /** Tries each range of this length once. @returns whether it has got through all */
  const leaveOut = async (length: number, salt: number): Promise<boolean> => {
    for (let start = 0; start < run.faults.length; left--) {
      if (left === 0) return false;
      const ids = run.faults.slice(start, start + length).map(({ id }) => id);
      const candidate = await rerun({ omitted: new Set([...run.variant.omitted, ...ids]), salt });
      if (signatureOf(candidate) === wanted) run = candidate;
      else start += length;
    }
    return true;
  };

  for (let length = run.faults.length; length > 1; length = Math.ceil(length / 2)) await leaveOut(length, 0);
  const isMinimal = await leaveOut(1, 0);
  for (let salt = 1; salt <= MAX_SALTS; salt++) await leaveOut(1, salt);
  return { run, isMinimal };
}

/** Returns what two runs share if they fail in the same way, although with other values. */
function signatureOf({ failure }: Run): string | undefined {
  if (failure === undefined) return undefined;
  const { kind, error } = failure;
  if (error instanceof CheckError) return error.kind;
  if (!(error instanceof Error)) return `${kind} ${String(error)}`;
  return `${kind} ${error.name} ${errorPlace(error) ?? error.message.replaceAll(/\d+/g, "")}`;
}
