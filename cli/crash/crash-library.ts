import type { CrashTestOptions } from "../../programs/crash/index.ts";
import { similarNames } from "../../host/similar-names.ts";
import type { Timeline } from "../../programs/crash/timeline.ts";
import { oneOf, wholeNumber } from "../../terminal/arguments.ts";
import { build } from "../../files/build.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { importModule } from "../../loading/import-module.ts";
import { writeOutput } from "../../files/output-file.ts";
import { crashPage, type TestedFile } from "../reporters/crash-page.ts";
import { junitDocument, type JunitResult, type TestCase } from "../reporters/junit-document.ts";
import { CLEAR_LINE, printable } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";
import type { CommandContext } from "../shell/command.ts";
import type { Arguments } from "../../terminal/syntax.ts";

/** The form of `faultline crash` that tests users' libraries. */
export const LIBRARY_FORM = {
  usage: "FILE... [--states] [--reporter]",
  help: "help-crash-file",
  options: {
    states: { value: "N" },
    reporter: { value: "junit|html=FILE", writes: "by-reporter", multiple: true },
    only: { value: "CASE", help: "help-crash-only" },
  },
} as const;

/** What the file of a workload exports: the options of `crashTest`, by name or as its default export. */
type Exported = Partial<CrashTestOptions<unknown>> & { readonly default?: unknown };

/** Where the results go: the terminal, JUnit XML, or a page with timelines. */
const REPORTERS = new Map([
  ["list", "list"],
  ["junit", "junit"],
  ["html", "html"],
] as const);

/** The result of one file. */
interface Result extends TestedFile {
  readonly testCase: TestCase;
  readonly exitCode: number;
}

/** Tests users' libraries: `faultline crash ./workload.mjs`. @returns the exit code */
export async function crashLibraries(
  { values, lists, words: paths }: Arguments<[typeof LIBRARY_FORM]>,
  context: CommandContext,
): Promise<number> {
  const { only, states } = values;
  const given = {
    ...(only === undefined ? {} : { only }),
    ...(states === undefined ? {} : { states: wholeNumber("states", states, 1, 1e9) }),
  };
  const files = reportFiles(lists.reporter);
  const startedAt = new Date().toISOString();
  const begun = performance.now();
  const results: Result[] = [];
  // A file that calls process.exit(0) while it is loaded must not look like one that has passed.
  const endedEarly = (code: number): void => {
    if (code !== ExitCode.AS_EXPECTED) return;
    context.err.write(`${context.err.say("console-crash-ended-early")}\n`);
    process.exitCode = ExitCode.USAGE;
  };
  process.on("exit", endedEarly);
  try {
    for (const path of paths) {
      const done = await crashLibrary(path, given, context);
      if (context.interrupted.aborted) return ExitCode.INTERRUPTED;
      results.push(done);
    }
  } finally {
    process.off("exit", endedEarly);
  }
  const time = (performance.now() - begun) / 1_000;
  const documents = {
    junit: () =>
      junitDocument(
        { name: "crash", time, startedAt, properties: { build } },
        results.map(({ testCase }) => testCase),
      ),
    html: () => crashPage(results, context.out),
  };
  for (const [reporter, file] of files) {
    const document = documents[reporter]();
    if (file === "") context.out.write(document);
    else writeOutput(file, document);
  }
  const occurs = (code: number): boolean => results.some(({ exitCode }) => exitCode === code);
  return [ExitCode.VIOLATION, ExitCode.UNKNOWN].find(occurs) ?? ExitCode.AS_EXPECTED;
}

/** Returns the file for each wanted document, or "" for the terminal. @throws UsageError */
function reportFiles(words: readonly string[]): ReadonlyMap<"junit" | "html", string> {
  const files = new Map<"junit" | "html", string>();
  for (const word of words) {
    const [name = "", ...rest] = word.split("=");
    const reporter = oneOf("reporter", name, REPORTERS);
    const file = rest.join("=");
    if (reporter === "list") continue;
    if (file === "" && (rest.length > 0 || reporter === "html")) {
      const example = reporter === "html" ? "html=crash.html" : "junit=junit.xml";
      throw new UsageError(text("error-reporter-file", { word }), text("error-for-example", { example }));
    }
    files.set(reporter, file);
  }
  return files;
}

async function crashLibrary(
  path: string,
  given: Partial<CrashTestOptions<unknown>>,
  { out, err, interrupted }: CommandContext,
): Promise<Result> {
  // Loaded first, because it replaces functions that the library may copy when it is loaded.
  const { runTest } = await import("../../programs/crash/crash-test.ts");
  const { CrashTestError, isUndecided, messageIn, OptionError, timelineOf } =
    await import("../../programs/crash/crash-test-error.ts");
  const options = await load(path);
  const begun = performance.now();
  let outcome: JunitResult | undefined;
  let exitCode: number = ExitCode.AS_EXPECTED;
  let told = "";
  let timeline: Timeline | undefined;
  out.write(`${out.bold(printable(path))}\n`);
  try {
    const { report, remarks: said } = await runTest({
      ...options,
      ...given,
      signal: interrupted,
      onProgress: ({ calls, states }) => {
        if (err.interactive) err.write(`${CLEAR_LINE}  ${err.say("console-crash-progress", { calls, states })}`);
      },
    });
    if (err.interactive) err.write(CLEAR_LINE);
    const { calls, states, faults, fileSystem } = report;
    const survived = out.say("console-crash-survived", { calls, states, faults });
    const words = [out.say(`console-crash-on-${fileSystem}`), ...said.map((each) => wordsOf(each, out.language))];
    const remarks = words.map((remark) => `- ${printable(remark)}`);
    told = [survived, ...remarks].join("\n");
    out.write([`  ${survived} ${out.green("✔")}`, ...remarks.map((line) => `  ${line}`), ""].join("\n"));
  } catch (error) {
    if (err.interactive) err.write(CLEAR_LINE);
    if (error instanceof OptionError) throw new UsageError(text("error-in-file", { path }, { reason: error.said }));
    if (interrupted.aborted) out.write(`  ${out.say("console-interrupted")}\n`);
    else if (!(error instanceof CrashTestError)) throw error;
    else {
      told = messageIn(error, (piece) => wordsOf(piece, out.language));
      timeline = timelineOf(error);
      const [title = "", ...details] = told.split("\n").map(printable);
      exitCode = isUndecided(error) ? ExitCode.UNKNOWN : ExitCode.VIOLATION;
      const heading = isUndecided(error)
        ? out.yellow(out.say("console-crash-undecided", { reason: title }))
        : out.red(title);
      out.write([`  ${heading}`, ...details.map((line) => `  ${line}`.trimEnd()), ""].join("\n"));
      const [message = ""] = error.message.split("\n");
      // If no case failed, the test itself is wrong, not the library.
      const element = error.only === undefined ? "error" : "failure";
      outcome = { element, type: error.name, message, text: error.message };
    }
  }
  const time = (performance.now() - begun) / 1_000;
  const testCase = { classname: "crash", name: path, time, outcome, output: outcome === undefined ? told : undefined };
  return { path, text: told, timeline, testCase, exitCode };
}

async function load(path: string): Promise<CrashTestOptions<unknown>> {
  let exported: Exported;
  try {
    exported = await importModule(path);
  } catch (error) {
    if (error instanceof UsageError) throw new UsageError(text("error-in-file", { path }, { reason: error.said }));
    const [reason = ""] = (error instanceof Error ? error.message : String(error)).split("\n");
    const unloadable = text("scenario-unloadable", { reason });
    throw new UsageError(text("error-in-file", { path }, { reason: unloadable }), text("crash-file-module"));
  }
  const { default: whole, ...named } = exported;
  // Beside a default export, a file may export helpers by name, but an option among them must not be ignored.
  const { OPTION_NAMES } = await import("../../programs/crash/options.ts");
  // Also pass on exports that look like a misspelt option, so that the test rejects them. A function or object with a
  // merely similar name, such as setupStore, is assumed to be a helper.
  const isOption = ([name, value]: [string, unknown]): boolean =>
    similarNames(name, [...OPTION_NAMES]).some(
      (option) =>
        option === name ||
        (!(option in Object(whole)) && (Object(value) !== value || option.toLowerCase() === name.toLowerCase())),
    );
  const beside = Object.fromEntries(Object.entries(named).filter(isOption));
  const options = typeof whole === "object" && whole !== null ? { ...beside, ...whole } : named;
  if ("workload" in options && "check" in options) return options as CrashTestOptions<unknown>;
  throw new UsageError(
    text("error-in-file", { path }, { reason: text("crash-file-exports") }),
    text("crash-file-docs"),
  );
}
