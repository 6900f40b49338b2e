import { inspect } from "node:util";
import { errorPlace } from "../failure/error-text.ts";
import { CheckError } from "../history.ts";
import { TEST } from "../options.ts";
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
  let run = failing;
  let left = tries;

  /** Reruns without each range of `length` faults in turn. @returns false if the tries ran out first */
  const leaveOut = async (length: number, salt: number): Promise<boolean> => {
    for (let start = 0; start < run.faults.length; left--) {
      if (left === 0) return false;
      const ids = run.faults.slice(start, start + length).map(({ id }) => id);
      const candidate = await rerun({ omitted: new Set([...run.variant.omitted, ...ids]), salt });
      if (failsAlike(candidate, failing)) run = candidate;
      else start += length;
    }
    return true;
  };

  for (let length = run.faults.length; length > 1; length = Math.ceil(length / 2)) await leaveOut(length, 0);
  const isMinimal = await leaveOut(1, 0);
  for (let salt = 1; salt <= MAX_SALTS; salt++) await leaveOut(1, salt);
  return { run, isMinimal };
}

/**
 * An assertion that fails with other values is another failure: a test that expects one reconnect and sees two also
 * fails, in the same line, if there is no fault to reconnect after. A program's own error and the finding of a model
 * may differ in their numbers, such as revisions and times.
 */
function failsAlike(candidate: Run, original: Run): boolean {
  const isExact = original.failure?.kind !== "crash" || original.failure.node === TEST || candidate.faults.length === 0;
  const signatureOf = ({ failure }: Run): string | undefined => {
    if (failure === undefined) return undefined;
    const { kind, node, error } = failure;
    if (error instanceof CheckError) return error.kind;
    if (!(error instanceof Error)) return `${kind} ${node} ${inspect(error)}`;
    // vitest shortens the values in its message.
    const { actual } = error as { readonly actual?: unknown };
    const text = `${error.name} ${error.message} ${inspect(actual)} ${error.cause instanceof Error ? error.cause.message : ""}`;
    return `${kind} ${errorPlace(error) ?? ""} ${isExact || error.name === "AssertionError" ? text : text.replaceAll(/\d+/g, "")}`;
  };
  return signatureOf(candidate) === signatureOf(original);
}
