/** Reads what Python and the JVM print about an exception that the program has not caught. */

import { basename } from "node:path";
import { keepInnermost } from "../../program-stack.ts";
import type { ProgramPart } from "../../program.ts";
import type { UncaughtException } from "./language.ts";
import type { PythonClasses } from "./python-classes.ts";

/**
 * A traceback begins at the function that has caught the exception, or at the top of the program if none has. After these
 * functions of the standard library have caught one, they end their thread or process.
 */
const PYTHON_CATCHERS: readonly (readonly [firstFrame: RegExp, part: ProgramPart | undefined])[] = [
  [/^.*, in (<module>|_run_module_as_main)\n/, undefined],
  [/^.*\/socketserver\.py", line \d+, in process_request(_thread)?\n/, "handler"],
  [/^.*\/threading\.py", line \d+, in _bootstrap_inner\n/, "thread"],
  [/^.*\/multiprocessing\/process\.py", line \d+, in _bootstrap\n/, "process"],
];
/** The margin of an ExceptionGroup's own traceback. Those of its members are indented further. */
const PYTHON_GROUP_MARGIN = /^ {2}(\+ Exception Group|\|) /gm;
const PYTHON_TRACEBACK = /^(?:Traceback \(most recent call last\):\n)((?: .*\n)+)(\S.*)/gm;
const PYTHON_FRAME = /^ {2}File "(.*)", line (\d+), in (.*)/gm;
const PYTHON_LIBRARY = /^(<frozen |\/faultline\/python\/)/;
/** Servers commonly leave it to the runtime to end the thread of a client that has gone. */
const PYTHON_DISCONNECT = ["BrokenPipeError", "ConnectionResetError", "ConnectionAbortedError"];
/** These are how a signal or its handler asks a program to end. */
const PYTHON_STOP = ["KeyboardInterrupt", "SystemExit"];
/** The interpreter's function behind the default `sys.excepthook`. It is exported, so a stripped executable has its name too. */
const PYTHON_REPORTER = /^_?PyErr_Display/;

const JAVA_THREAD = /^Exception in thread ".*?" /m;
const JAVA_FRAME = /^\tat (?:\S*\/)?([^\s/(]+)\((.*)\)/gm;
const JAVA_LIBRARY = /^(javax?|jdk|sun|com\.sun)\./;
/** `addShutdownHook` throws this if a signal has come first, which no program can prevent. */
const JAVA_STOP = "java.lang.IllegalStateException: Shutdown in progress";

export function readPythonException(printed: string, classes: PythonClasses): UncaughtException | undefined {
  const tracebacks = [...printed.replaceAll(PYTHON_GROUP_MARGIN, "").matchAll(PYTHON_TRACEBACK)];
  // Of a chain of exceptions, the last is the one that nothing has caught.
  const [, stack = "", error] = tracebacks.findLast(([, each = ""]) => findCatcher(each) !== undefined) ?? [];
  if (error === undefined) return undefined;
  const [type = ""] = error.split(":", 1);
  if (classes.isSubclass(type, PYTHON_STOP)) return undefined;
  const frames = [...stack.matchAll(PYTHON_FRAME)].reverse().flatMap(([, file = "", line, name = ""]) => {
    if (PYTHON_LIBRARY.test(file)) return [];
    const place = `${basename(file)}:${line}`;
    return name.startsWith("<") ? place : `${name} (${place})`;
  });
  const isDisconnect = classes.isSubclass(type, PYTHON_DISCONNECT);
  return { error, frames: keepInnermost(frames), ends: findCatcher(stack)?.[1], isDisconnect };
}

/** The top level of a program may print the same text for an exception that it has caught, so only the stack can tell. */
export function reportsEndOfPythonMain(written: string, listCallers: () => string[]): boolean {
  return written.includes("Traceback (most recent") && listCallers().some((name) => PYTHON_REPORTER.test(name));
}

function findCatcher(stack: string): (typeof PYTHON_CATCHERS)[number] | undefined {
  return PYTHON_CATCHERS.find(([firstFrame]) => firstFrame.test(stack));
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
  return { error, frames: keepInnermost(frames), ends: "thread", isDisconnect: false };
}

export function reportsEndOfJavaMain(written: string): boolean {
  return written.startsWith('Exception in thread "main" ');
}
