import type { Message } from "../../checkers/message.ts";
import type { MessageId } from "../../report/messages/english.ts";
import type { Language } from "../../report/messages/render.ts";
import type { CheckProcess } from "../check/check-process.ts";
import type { Terminal } from "./terminal.ts";

/** All commands by name. Each is loaded on demand. */
export type CommandTable = ReadonlyMap<string, () => Promise<Command>>;

/** What a command needs from the process that runs it. */
export interface CommandContext {
  readonly out: Terminal;
  readonly err: Terminal;
  /** Aborted when the user presses Ctrl-C. The command must then report what it has done and return within a second. */
  readonly interrupted: AbortSignal;
  /** For commands that speak about others. */
  readonly commands: CommandTable;
  /** The language given by --lang. Machine-readable output depends on it alone, never on the environment. */
  readonly namedLanguage?: Language | undefined;
  /** Judges a history for `faultline check`. Default: a separate process, because a large history may need too much memory. */
  readonly judge?: CheckProcess["judge"];
}

/** A line of help: what to type, and what it does. If one of them is missing, it is a remark, a heading or an example. */
export type HelpLine = readonly [
  words: string,
  text?: MessageId | ((language: Language) => string),
  params?: Message["params"],
];

/** A command. The message `command-NAME` describes it in the list of commands. */
export interface Command {
  readonly name: string;
  /** The lines that `faultline help NAME` prints. */
  readonly help: readonly HelpLine[];
  /** Runs the command. @returns the exit code @throws UsageError for invalid arguments */
  run(words: readonly string[], context: CommandContext): Promise<number>;
}
