import { ExitCode } from "./shell/exit-code.ts";
import { interruption } from "./shell/interruption.ts";
import { languageOf } from "./shell/language.ts";
import { redirectConsole } from "./shell/user-console.ts";
import { runCommand } from "./run-command.ts";
import { labelled, terminal } from "../terminal/terminal.ts";

/** Milliseconds that a command has to end after SIGTERM. Kubernetes kills a pod after 30 seconds by default. */
const TIME_TO_STOP = 10_000;

/** A closed pipe must not change the exit code, but a failed write must. */
function watchOutput(stream: NodeJS.WriteStream): void {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    // The reader has seen enough, as in `| head`. Continue silently.
    if (error.code === "EPIPE") return;
    if (stream !== process.stderr) process.stderr.write(`internal error: output cannot be written: ${error.message}\n`);
    process.exit(ExitCode.INTERNAL);
  });
}

watchOutput(process.stdout);
watchOutput(process.stderr);
redirectConsole();

process.on("SIGINT", () => {
  // A second Ctrl-C exits at once.
  if (interruption.signal.aborted) process.exit(ExitCode.INTERRUPTED);
  interruption.abort();
});
// Kubernetes, systemd and `timeout` stop a program with SIGTERM. The signal may arrive twice, because parent processes
// forward it, so a second SIGTERM must not cut the saving of results short. A timer forces the exit instead.
process.on("SIGTERM", () => {
  interruption.abort();
  setTimeout(() => process.exit(ExitCode.INTERRUPTED), TIME_TO_STOP).unref();
});

// Windows has no variables for the language. Elsewhere, Intl would only repeat them, and takes long to load.
const system = process.platform === "win32" && { LANG: Intl.DateTimeFormat().resolvedOptions().locale };
const language = languageOf({ ...system, ...process.env });
const err = terminal(process.stderr, language);
let exitCode: number | undefined = undefined;
// Users' modules run in this process. If one calls process.exit(), that must not pass for the command's success.
process.on("exit", (code) => {
  if (code !== ExitCode.AS_EXPECTED) return;
  if (exitCode === undefined) err.write(`${labelled(err.say("error-label"), err.red, err.say("error-early-exit"))}\n`);
  process.exitCode = exitCode ?? ExitCode.INTERNAL;
});
exitCode = await runCommand(process.argv.slice(2), {
  out: terminal(process.stdout, language),
  err,
  interrupted: interruption.signal,
});
process.exitCode = exitCode;
