/** Reads what Python and the JVM print about an exception that the program has not caught. */

import { basename } from "node:path";
import { keepInnermost } from "../../program-stack.ts";
import type { UncaughtException } from "./language.ts";

/** A traceback begins at the function that has caught the exception, or at the top of the program if none has. */
const PYTHON_MAIN = /^.*, in (<module>|_run_module_as_main)\n/;
/** `socketserver` ends the thread of a request as Go's server ends a handler that panics. */
const PYTHON_THREAD = /^.*\/(threading|socketserver)\.py", line \d+, in (_bootstrap_inner|process_request_thread)\n/;
/** The margin of an ExceptionGroup's own traceback. Those of its members are indented further. */
const PYTHON_GROUP_MARGIN = /^ {2}(\+ Exception Group|\|) /gm;
const PYTHON_TRACEBACK = /^(?:Traceback \(most recent call last\):\n)((?: .*\n)+)(\S.*)/gm;
const PYTHON_FRAME = /^ {2}File "(.*)", line (\d+), in (.*)/gm;
const PYTHON_LIBRARY = /^(<frozen |\/faultline\/python\/)/;
/** Servers commonly leave it to the runtime to end the thread of a client that has gone. */
const PYTHON_DISCONNECT = /^(BrokenPipe|ConnectionReset|ConnectionAborted)Error\b/;
/** These are how a signal or its handler asks a program to end. */
const PYTHON_STOP = /^(KeyboardInterrupt|SystemExit)\b/;

const JAVA_THREAD = /^Exception in thread ".*?" /m;
const JAVA_FRAME = /^\tat (?:\S*\/)?([^\s/(]+)\((.*)\)/gm;
const JAVA_LIBRARY = /^(javax?|jdk|sun|com\.sun)\./;
/** `addShutdownHook` throws this if a signal has come first, which no program can prevent. */
const JAVA_STOP = "java.lang.IllegalStateException: Shutdown in progress";

export function readPythonException(printed: string): UncaughtException | undefined {
  const tracebacks = [...printed.replaceAll(PYTHON_GROUP_MARGIN, "").matchAll(PYTHON_TRACEBACK)];
  // Of a chain of exceptions, the last is the one that nothing has caught.
  const [, stack = "", error] =
    tracebacks.findLast(([, each = ""]) => PYTHON_MAIN.test(each) || PYTHON_THREAD.test(each)) ?? [];
  if (error === undefined || PYTHON_STOP.test(error)) return undefined;
  const frames = [...stack.matchAll(PYTHON_FRAME)].reverse().flatMap(([, file = "", line, name = ""]) => {
    if (PYTHON_LIBRARY.test(file)) return [];
    const place = `${basename(file)}:${line}`;
    return name.startsWith("<") ? place : `${name} (${place})`;
  });
  const failsThread = PYTHON_THREAD.test(stack) && !PYTHON_DISCONNECT.test(error);
  return { error, frames: keepInnermost(frames), failsThread };
}

export function readJavaException(printed: string): UncaughtException | undefined {
  const report = printed.split(JAVA_THREAD).slice(1).at(-1);
  if (report === undefined) return undefined;
  // Many different errors are wrapped at the same place, so the first cause tells them apart.
  const causes = report.split(/^Caused by: /m).reverse();
  const error = causes[0]?.split("\n")[0] ?? "";
  if (error === JAVA_STOP) return undefined;
  const frames = causes.flatMap((cause) =>
    [...cause.matchAll(JAVA_FRAME)].flatMap(([, name = "", place = ""]) => {
      if (JAVA_LIBRARY.test(name)) return [];
      const method = name.split(".").slice(-2).join(".");
      return /:\d+$/.test(place) ? `${method} (${place})` : method;
    }),
  );
  return { error, frames: keepInnermost(frames), failsThread: true };
}
