import { outcomeText, parseOutcome } from "../states/describe-outcome.ts";

/** A fault that strikes one call of the workload. */
export type FaultName = "io-error" | "full-disk" | "short-write";

const FAULTS: ReadonlySet<string> = new Set<FaultName>(["io-error", "full-disk", "short-write"]);

/** A crash after a number of calls. */
export interface Crash {
  readonly calls: number;
  /** What the power loss left, one number for each choice; undefined if only the process was killed. */
  readonly state: readonly number[] | undefined;
}

/** One case: a crash of the workload, perhaps followed by a crash of the recovery, or a fault of the disk. */
export type CrashCase =
  | { readonly crashes: readonly [Crash, Crash?]; readonly fault?: undefined }
  | { readonly crashes: readonly []; readonly fault: { readonly call: number; readonly name: FaultName } };

/**
 * Encodes a case as text for {@link parseCase}. Refers to calls by number, because file names can differ between runs.
 */
export function caseCode({ crashes, fault }: CrashCase): string {
  if (fault !== undefined) return `${fault.call}:${fault.name}`;
  return crashes.map((crash) => (crash === undefined ? "" : crashCode(crash))).join("/");
}

function crashCode({ calls, state }: Crash): string {
  return `${calls}:${state === undefined ? "kill" : outcomeText(state)}`;
}

/** Decodes a case. Returns undefined if the text is invalid. */
export function parseCase(code: string): CrashCase | undefined {
  const [, call = "", name = ""] = /^(\d+):([a-z-]+)$/.exec(code) ?? [];
  if (FAULTS.has(name)) return { crashes: [], fault: { call: Number(call), name: name as FaultName } };
  const [first, second, ...more] = code.split("/").map(parseCrash);
  if (first === undefined || more.length > 0) return undefined;
  if (!code.includes("/")) return { crashes: [first] };
  return second === undefined ? undefined : { crashes: [first, second] };
}

function parseCrash(code: string): Crash | undefined {
  const [, calls, text = ""] = /^(\d+):(.+)$/.exec(code) ?? [];
  if (calls === undefined) return undefined;
  if (text === "kill") return { calls: Number(calls), state: undefined };
  const state = parseOutcome(text);
  return state === undefined ? undefined : { calls: Number(calls), state };
}
