import type { IdAfter } from "../../messages/english.ts";
import type { Language } from "../../messages/render.ts";
import type { CheckProcess } from "../check/check-process.ts";
import type { Arguments, Form, Syntax } from "../../terminal/syntax.ts";
import type { Terminal } from "../../terminal/terminal.ts";

/** All commands by name. Each is loaded on demand. */
export type CommandTable = ReadonlyMap<string, () => Promise<Command>>;

/** What a command needs from the process that runs it. */
export interface CommandContext {
  readonly out: Terminal;
  readonly err: Terminal;
  /** Aborted when the user presses Ctrl-C. The command must then report what it has done and return within a second. */
  readonly interrupted: AbortSignal;
  /** All commands, for shell completion. */
  readonly commands: CommandTable;
  /** The language given by --lang. Machine-readable output depends on it alone, never on the environment. */
  readonly namedLanguage?: Language | undefined;
  /**
   * Judges a history for `faultline check`. Default: a separate process, because a large history may need too much
   * memory.
   */
  readonly judge?: CheckProcess["judge"];
}

/** A command: what it accepts, and what it does. */
export interface Command<Forms extends readonly Form[] = readonly Form[]> extends Syntax {
  readonly name: IdAfter<"command-">;
  readonly forms: Forms;
  /**
   * @returns the exit code
   * @throws UsageError for invalid arguments
   */
  run(parsed: Arguments<Forms>, context: CommandContext): Promise<number>;
}

/** Declares a command, so that `run` gets its options with the types that the forms give them. */
export function defineCommand<const Forms extends readonly Form[]>(command: Command<Forms>): Command {
  return command;
}
