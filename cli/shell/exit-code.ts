import type { SuiteReport } from "../../report/suite-report.ts";

/** The exit codes of all commands. They are the same as Jepsen's. */
export const ExitCode = {
  AS_EXPECTED: 0,
  VIOLATION: 1,
  UNKNOWN: 2,
  USAGE: 254,
  INTERNAL: 255,
  INTERRUPTED: 130,
} as const;

/** Returns the exit code for a report. */
export function exitCodeOf({ verdict, ended }: SuiteReport): number {
  if (ended === "interrupted") return ExitCode.INTERRUPTED;
  switch (verdict) {
    case "as-expected":
      return ExitCode.AS_EXPECTED;
    case "unexpected":
      return ExitCode.VIOLATION;
    case "undecided":
      return ExitCode.UNKNOWN;
    case "failed":
      return ExitCode.INTERNAL;
  }
}
