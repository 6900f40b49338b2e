/** Reads what Python and the JVM print about an exception that the program has not caught. */

import { basename } from "node:path";
import { keepInnermost } from "../../program-stack.ts";
import type { UncaughtException } from "./language.ts";

/** The second is from `socketserver`, which ends the thread of a request as Go's server ends a handler that panics. */
const PYTHON_THREAD =
  /^Exception (in thread .*:|(occurred|happened) during processing of request from .*)\n(?=.*Traceback)/m;
const PYTHON_TRACEBACK = /^(?:Traceback \(most recent call last\):\n)((?: .*\n)+)(\S.*)/gm;
const PYTHON_FRAME = /^ {2}File "(.*)", line (\d+), in (.*)/gm;
const PYTHON_LIBRARY = /^(<frozen |\/faultline\/python\/)/;
/** Servers commonly leave it to the runtime to end the thread of a client that has gone. */
const PYTHON_DISCONNECT = /^(BrokenPipe|ConnectionReset|ConnectionAborted)Error\b/;

const JAVA_THREAD = /^Exception in thread ".*?" /m;
const JAVA_FRAME = /^\tat (?:\S*\/)?([^\s/(]+)\((.*)\)/gm;
const JAVA_LIBRARY = /^(javax?|jdk|sun|com\.sun)\./;

export function readPythonException(printed: string): UncaughtException | undefined {
  // Of a chain of exceptions, the last is the one that nothing has caught.
  const [, stack = "", error] = [...printed.matchAll(PYTHON_TRACEBACK)].at(-1) ?? [];
  if (error === undefined) return undefined;
  const frames = [...stack.matchAll(PYTHON_FRAME)].reverse().flatMap(([, file = "", line, name = ""]) => {
    if (PYTHON_LIBRARY.test(file)) return [];
    const place = `${basename(file)}:${line}`;
    return name.startsWith("<") ? place : `${name} (${place})`;
  });
  const failsThread = PYTHON_THREAD.test(printed) && !PYTHON_DISCONNECT.test(error);
  return { error, frames: keepInnermost(frames), failsThread };
}

export function readJavaException(printed: string): UncaughtException | undefined {
  const report = printed.split(JAVA_THREAD).slice(1).at(-1);
  if (report === undefined) return undefined;
  // Many different errors are wrapped at the same place, so the first cause tells them apart.
  const causes = report.split(/^Caused by: /m).reverse();
  const frames = causes.flatMap((cause) =>
    [...cause.matchAll(JAVA_FRAME)].flatMap(([, name = "", place = ""]) => {
      if (JAVA_LIBRARY.test(name)) return [];
      const method = name.split(".").slice(-2).join(".");
      return /:\d+$/.test(place) ? `${method} (${place})` : method;
    }),
  );
  return { error: causes[0]?.split("\n")[0] ?? "", frames: keepInnermost(frames), failsThread: true };
}
