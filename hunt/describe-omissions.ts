import { listOmissions } from "../report/omissions.ts";
import type { SuiteReport } from "../report/suite-report.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";

/** Prints the cases that a command has skipped, and what it still owes. */
export function printOmissions(out: Terminal, report: Pick<SuiteReport, "ledger" | "skippedCases">): void {
  for (const { text } of listOmissions(report, out.language)) printWrapped(out, `  ${text}`, "    ", out.yellow);
}
