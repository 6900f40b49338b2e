/** What a user's program reports about its own assertions, in the terms of Antithesis's SDKs. */

/** The kinds of assertions, named as in the SDKs. */
export const ASSERTION_TYPES = ["Always", "AlwaysOrUnreachable", "Unreachable", "Sometimes", "Reachable"] as const;

/** A program may build its ids from values. Memory must not grow with the length or the number of its runs. */
export const MAX_ASSERTIONS = 10_000;

/** An assertion inside a server. The parts of its place are "" or 0 if the server has not named them. */
export interface Assertion {
  /** What tells it from the other assertions. The SDKs take its message. */
  readonly id: string;
  readonly message: string;
  readonly type: (typeof ASSERTION_TYPES)[number];
  readonly file: string;
  readonly line: number;
  readonly function: string;
}

/** What became of an assertion on all nodes of one run. */
export interface AssertionOutcome {
  readonly assertion: Assertion;
  readonly isReached: boolean;
  readonly hasHeld: boolean;
  readonly hasBroken: boolean;
}

export interface AssertionsOfRun {
  readonly outcomes: readonly AssertionOutcome[];
  /** A node whose program has written only a part of its last record, which might report a broken assertion. */
  readonly unfinishedOn: string | undefined;
}

/** Names a place as the frames of a stack do: "commit (store.go:51)". */
export function describePlace({ file, line, function: name }: Pick<Assertion, "file" | "line" | "function">): string {
  const fileName = file.slice(file.lastIndexOf("/") + 1);
  const position = fileName === "" || line === 0 ? fileName : `${fileName}:${line}`;
  return name !== "" && position !== "" ? `${name} (${position})` : name || position || "?";
}
