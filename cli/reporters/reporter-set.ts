import { listLimits } from "../../report/limits.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { oneOf } from "../../terminal/arguments.ts";
import { checkOutput, OutputError, writeOutput } from "../../files/output-file.ts";
import { textTerminal, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import { exitCodeOf } from "../shell/exit-code.ts";
import { printConclusion } from "./conclusion.ts";
import { DotReporter } from "./dot.ts";
import { GitHubReporter } from "./github.ts";
import { JUnitReporter } from "./junit.ts";
import { ListReporter } from "./list.ts";
import type { Reporter, ReportExtras, RunTitle } from "./reporter.ts";
import { guardCommands } from "../shell/guard-commands.ts";
import { reportPage } from "../../files/report-page.ts";

type MakeReporter = (out: Terminal) => Reporter;

const REPORTERS: ReadonlyMap<string, MakeReporter> = new Map<string, MakeReporter>([
  ["list", (out) => new ListReporter(out)],
  ["dot", (out) => new DotReporter(out)],
  // Print the page without escaping, because its Content-Security-Policy has the hashes of its scripts and styles.
  ["html", (out) => ({ end: (report, extras) => out.command(reportPage(report, extras?.own)) })],
  ["json", (out) => ({ end: (report) => out.write(`${JSON.stringify(withLimits(report), null, 2)}\n`) })],
  ["junit", (out) => new JUnitReporter(guardCommands(out))],
  ["github", (out) => new GitHubReporter(out, process.env["GITHUB_STEP_SUMMARY"], process.env["FAULTLINE_REPORT_URL"])],
]);

export const REPORTER_NAMES: readonly string[] = [...REPORTERS.keys()];

interface Placed {
  readonly name: string;
  readonly reporter: Reporter;
  /** The file that its output is written to at the end; undefined if it prints to the terminal. */
  readonly file: { readonly path: string; readonly buffer: Terminal & { readonly text: string } } | undefined;
}

/** The reporters that write the whole report, with its metrics. */
const WITH_METRICS = ["html", "json"];
/** The reporters whose text ends with the conclusion. */
const LISTS = ["list", "dot"];
/** The reporters whose output a program reads, so that no line may be added to it. */
const DOCUMENTS = ["html", "json", "junit"];

/** The reporters of a command. Each prints to the terminal or writes a file. */
export class ReporterSet {
  private readonly placed: readonly Placed[];

  /**
   * @param words the values of --reporter, such as "list" or "junit=out/junit.xml"; if empty, "list" is used
   * @throws UsageError for an unknown reporter or a missing file name
   */
  constructor(words: readonly string[], out: Terminal) {
    this.placed = (words.length === 0 ? ["list"] : words).map((word): Placed => {
      const equals = word.indexOf("=");
      const name = equals === -1 ? word : word.slice(0, equals);
      const make = oneOf("reporter", name, REPORTERS);
      if (equals === -1) return { name, reporter: make(out), file: undefined };
      const path = word.slice(equals + 1);
      if (path === "")
        throw new UsageError(
          text("error-reporter-file", { word }),
          text("error-for-example", { example: `${name}=out/report` }),
        );
      const buffer = textTerminal(out.language);
      return { name, reporter: make(guardCommands(buffer)), file: { path, buffer } };
    });
  }

  /** Whether a reporter draws on the terminal during the run. */
  get drawing(): boolean {
    return this.placed.some(({ name, file }) => name === "dot" && file === undefined);
  }

  /** Whether standard output has a list for people, to which more text may be added. */
  get printsList(): boolean {
    return this.placed.some(({ name, file }) => file === undefined && LISTS.includes(name)) && !this.printsDocument;
  }

  get printsDocument(): boolean {
    return this.placed.some(({ name, file }) => file === undefined && DOCUMENTS.includes(name));
  }

  /** Whether a reporter was chosen. */
  has(name: string): boolean {
    return this.placed.some((each) => each.name === name);
  }

  /** Returns the file that a reporter writes; undefined if it was not chosen, or prints to the terminal. */
  pathOf(name: string): string | undefined {
    return this.placed.find((each) => each.name === name && each.file !== undefined)?.file?.path;
  }

  get showMetrics(): boolean {
    return WITH_METRICS.some((name) => this.has(name));
  }

  /** @throws OutputError if a file cannot be written */
  begin(title: RunTitle): void {
    for (const { file } of this.placed) if (file !== undefined) checkOutput(file.path);
    for (const { reporter } of this.placed) reporter.begin?.(title);
  }

  result(result: SeedResult, unexpected: boolean): void {
    for (const { reporter } of this.placed) reporter.result?.(result, unexpected);
  }

  /** Ends all reporters. @returns an error for each file that could not be written; the other files were written */
  end(report: SuiteReport, extras: ReportExtras): OutputError[] {
    const errors: OutputError[] = [];
    // End the list reporter last, so that its next commands are the last lines on the terminal.
    const readLast = ({ name, file }: Placed): number => (file === undefined && LISTS.includes(name) ? 1 : 0);
    for (const { name, reporter, file } of [...this.placed].sort((a, b) => readLast(a) - readLast(b))) {
      try {
        reporter.end(report, extras);
        if (file === undefined) continue;
        if (LISTS.includes(name)) printLastLine(file.buffer, report, extras.exitCode ?? exitCodeOf(report));
        writeOutput(file.path, file.buffer.text);
      } catch (error) {
        if (!(error instanceof OutputError)) throw error;
        errors.push(error);
      }
    }
    return errors;
  }

  /** Prints how the command ended, after everything else that it prints. */
  conclude(
    report: SuiteReport,
    exitCode: number,
    { out, err }: { readonly out: Terminal; readonly err: Terminal },
    laterSeconds = 0,
  ): void {
    const printing = this.placed.filter(({ file }) => file === undefined);
    if (this.printsDocument) return;
    // A reporter's file may be standard output under another name, such as /dev/stdout.
    if (printing.length === 0) printConclusion(err, report, exitCode, laterSeconds);
    else printLastLine(out, report, exitCode, laterSeconds);
  }
}

function withLimits(report: SuiteReport): SuiteReport {
  const limits = listLimits(report, "en");
  return limits.length === 0 ? report : { ...report, limits };
}

function printLastLine(out: Terminal, report: SuiteReport, exitCode: number, laterSeconds = 0): void {
  out.write("\n");
  printConclusion(out, report, exitCode, laterSeconds);
}
