import { readTimeoutFactor, TIMEOUT_FACTOR } from "../host/nodejs/watchdog.ts";
import { describeWarning, warnings } from "../host/warnings.ts";
import { oneOf, parseArguments } from "../terminal/arguments.ts";
import { build, version } from "../files/build.ts";
import { withOutputs } from "../files/command-outputs.ts";
import { PlanError } from "../runs/plans/plan-error.ts";
import { commands } from "./commands/all.ts";
import type { Command, CommandContext } from "./shell/command.ts";
import { ExitCode } from "./shell/exit-code.ts";
import { printHelp } from "./print-help.ts";
import { suggestReporterFile } from "./reporters/suggest-file.ts";
import { guardCommandsIn } from "./shell/guard-commands.ts";
import { takeLanguage } from "./shell/language.ts";
import { listOutputs } from "./shell/list-outputs.ts";
import { CLEAR_LINE, labelled, withLanguage, printWrapped } from "../terminal/terminal.ts";
import { MessageError, text, UsageError, wordsOf } from "../terminal/usage-error.ts";

const HELP_WORDS: ReadonlySet<string> = new Set(["help", "--help", "-h"]);
const VERSION_WORDS: ReadonlySet<string> = new Set(["version", "--version", "-v"]);

/** Runs the command that the arguments name, and prints errors in one line. @returns the exit code */
export async function runCommand(words: readonly string[], context: Omit<CommandContext, "commands">): Promise<number> {
  let { err } = context;
  try {
    const { language: namedLanguage, words: own } = takeLanguage(words);
    const language = namedLanguage ?? err.language;
    const [name, ...rest] = own;
    const out = withLanguage(guardCommandsIn(".", context.out), language);
    err = withLanguage(guardCommandsIn(".", err), language);
    warnings.printWith((warning) => {
      const { id, params } = describeWarning(warning);
      // A line of progress may be showing.
      if (err.interactive) err.write(CLEAR_LINE);
      err.write(`${err.say(id, params)}\n`);
    });
    if (name !== undefined && VERSION_WORDS.has(name)) {
      out.write(`faultline ${version}, build ${build}\n`);
      return ExitCode.AS_EXPECTED;
    }
    if (name === undefined || HELP_WORDS.has(name)) {
      await printHelp(out, rest[0], commands);
      return ExitCode.AS_EXPECTED;
    }
    const command = await oneOf("command", name, commands)();
    const end = rest.indexOf("--");
    const options = end === -1 ? rest : rest.slice(0, end);
    if (options.some((word) => HELP_WORDS.has(word) && word !== "help")) {
      await printHelp(out, name, commands);
      return ExitCode.AS_EXPECTED;
    }
    checkTimeoutFactor();
    return await runExplainingMistakes(command, rest, { ...context, out, err, namedLanguage, commands });
  } catch (error) {
    if (context.interrupted.aborted && error === context.interrupted.reason) return ExitCode.INTERRUPTED;
    if (error instanceof UsageError) {
      err.write(`${labelled(err.say("error-label"), err.red, wordsOf(error.said, err.language))}\n`);
      for (const hint of [...suggestReporterFile(words), ...error.hints]) {
        printWrapped(err, `  ${wordsOf(hint, err.language)}`, "    ");
      }
      return ExitCode.USAGE;
    }
    // These are not bugs in Faultline. They report a problem such as a full disk, a nondeterministic scenario, or a
    // workload that cannot draw its arguments.
    const known = error instanceof MessageError || error instanceof PlanError;
    const message = known ? wordsOf(error.said, err.language) : error instanceof Error ? error.message : String(error);
    err.write(`${labelled(err.say(known ? "error-label" : "error-internal-label"), err.red, message)}\n`);
    if (process.env["FAULTLINE_DEBUG"] !== undefined && error instanceof Error) err.write(`${error.stack ?? ""}\n`);
    return ExitCode.INTERNAL;
  }
}

/** Replaces the command's own error if a system stands in the place of a design. @throws UsageError */
async function runExplainingMistakes(
  command: Command,
  words: readonly string[],
  context: CommandContext,
): Promise<number> {
  const parsed = parseArguments(command, words);
  try {
    return await withOutputs(listOutputs(command, parsed), () => command.run(parsed, context));
  } catch (error) {
    // Only an error needs this module, so a command does not wait for it to load.
    if (error instanceof UsageError)
      (await import("./inputs/mistaken-system.ts")).refuseSystemAsDesign(command, parsed);
    throw error;
  }
}

/** Refuses a wrong value at once, which would otherwise fail every run. @throws UsageError */
function checkTimeoutFactor(): void {
  try {
    readTimeoutFactor();
  } catch {
    const params = { variable: TIMEOUT_FACTOR, value: process.env[TIMEOUT_FACTOR] ?? "" };
    throw new UsageError(text("error-timeout-factor", params));
  }
}
