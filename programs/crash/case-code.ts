/**
 * Encodes one case of a crash test as the text for the option `only`. Example: "7:kill" kills the process after its seventh call that
 * changes or syncs the disk, and "3:io-error" makes the third such call fail with EIO.
 */
import { outcomeText, parseOutcome } from "../../runs/crash/states/describe-outcome.ts";

const FAULTS = ["io-error", "full-disk", "short-write", "partial-write"] as const;

/**
 * A fault that hits one call.
 *
 * - `io-error`: the call fails with EIO.
 * - `full-disk`: the call, and each later one that needs room, fails with ENOSPC.
 * - `short-write`: a write takes only a part, and the disk is full from then on.
 * - `partial-write`: a write takes only a part, and then there is room again.
 */
export type FaultName = (typeof FAULTS)[number];

/** Names a call by number, because file names can differ between runs. */
export interface Position {
  /** The count of numbered calls (which change or sync contents or names), up to and including this call. */
  readonly calls: number;
  /** For an unnumbered call, such as a read: its position after the last numbered call, from 1. Otherwise 0. */
  readonly extra: number;
}

/** A crash after a call, or within a write. */
export interface Crash extends Position {
  /** The bytes of the write that had taken effect; undefined if the call was complete. */
  readonly torn: number | undefined;
  /** The option taken for each of the disk's `crashChoices` in a power loss; undefined if the process was killed. */
  readonly state: readonly number[] | undefined;
  /** Whether the earlier saves had reached the disk by then, synced or not. */
  readonly settled?: boolean;
}

/**
 * What a fault hits: the workload; `check`, when it opens the files that the workload has left ("restart"); or the
 * workload, when it runs a second time on these files ("again").
 */
export type FaultyProgram = "workload" | "restart" | "again";

export interface Fault extends Position {
  readonly name: FaultName;
  readonly run: FaultyProgram;
}

/** One case: a crash of the workload, perhaps followed by a crash of the recovery, or a fault of the disk. */
export type CrashCase =
  | { readonly crashes: readonly [Crash, Crash?]; readonly fault?: undefined; readonly resumed?: boolean }
  | { readonly crashes: readonly []; readonly fault: Fault; readonly resumed?: undefined };

export function samePosition(left: Position, right: Position): boolean {
  return left.calls === right.calls && left.extra === right.extra;
}

/** Encodes a case as text for {@link parseCase}. */
export function caseCode({ crashes, fault, resumed }: CrashCase): string {
  if (fault !== undefined)
    return `${fault.run === "workload" ? "" : `${fault.run}/`}${positionCode(fault)}:${fault.name}`;
  const codes = crashes.map((crash) => (crash === undefined ? "" : crashCode(crash)));
  return [...codes, ...(resumed === true ? ["resume"] : [])].join("/");
}

function positionCode({ calls, extra }: Position): string {
  return extra === 0 ? String(calls) : `${calls}+${extra}`;
}

function crashCode(crash: Crash): string {
  const { torn, settled, state } = crash;
  // Use run-length encoding, because a large file has a number for each page, and most of the numbers are equal.
  const shortened = (text: string): string =>
    text.replaceAll(/\b(\d+)(\.\1\b){7,}/g, (run, option: string) => `${option}x${run.split(".").length}`);
  const left = state === undefined ? "kill" : shortened(outcomeText(state));
  return `${positionCode(crash)}${torn === undefined ? "" : `@${torn}`}${settled === true ? "s" : ""}:${left}`;
}

/** Decodes a case. Returns undefined if the text is invalid. */
export function parseCase(code: string): CrashCase | undefined {
  const [, run = "workload", calls, extra = "0", given] =
    /^(?:(restart|again)\/)?(\d+)(?:\+(\d+))?:([a-z-]+)$/.exec(code) ?? [];
  const name = FAULTS.find((each) => each === given);
  if (name !== undefined) {
    return {
      crashes: [],
      fault: { calls: Number(calls), extra: Number(extra), name, run: run as FaultyProgram },
    };
  }
  const [own = "", next, ...more] = code.split("/");
  const first = parseCrash(own);
  if (first === undefined || more.length > 0) return undefined;
  if (next === undefined || next === "resume") return { crashes: [first], resumed: next !== undefined };
  const second = parseCrash(next);
  return second === undefined ? undefined : { crashes: [first, second] };
}

function parseCrash(code: string): Crash | undefined {
  const [, calls, extra = "0", torn, settled, text = ""] = /^(\d+)(?:\+(\d+))?(?:@(\d+))?(s)?:(.+)$/.exec(code) ?? [];
  const whole = text.replaceAll(/(\d+)x(\d{1,6})/g, (_, option: string, times: string) =>
    Array.from({ length: Number(times) }, () => option).join("."),
  );
  const state = parseOutcome(whole);
  if (calls === undefined || (state === undefined && text !== "kill")) return undefined;
  const position = { calls: Number(calls), extra: Number(extra) };
  return { ...position, torn: torn === undefined ? undefined : Number(torn), state, settled: settled !== undefined };
}
