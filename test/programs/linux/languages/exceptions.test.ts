import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { SIGNAL } from "../../../../programs/linux/abi/signals.ts";
import {
  readJavaException,
  readPythonException as readWithClasses,
  reportsEndOfJavaMain,
} from "../../../../programs/linux/languages/exceptions.ts";
import type { Language } from "../../../../programs/linux/languages/language.ts";
import { PythonClasses } from "../../../../programs/linux/languages/python-classes.ts";
import type { HandlerPanic } from "../../../../programs/program.ts";
import { LinuxWorld } from "../support/linux-world.ts";
import type { Script } from "../support/scripted-thread.ts";
import { writeProject } from "./write-project.ts";

const TRACEBACK = `Traceback (most recent call last):
  File "/faultline/app/store.py", line 9, in <module>
    recover()
  File "/faultline/app/store.py", line 4, in recover
    json.loads(line)
  File "/faultline/python/lib/python3.11/json/__init__.py", line 346, in loads
    return _default_decoder.decode(s)
`;
const JAVA_REPORT = `Exception in thread "worker" java.lang.RuntimeException: wrapped
\tat com.example.Store.serve(Store.java:9)
Caused by: java.lang.NumberFormatException: torn
\tat java.base/java.lang.Integer.parseInt(Integer.java:668)
\tat com.example.Log.decode(Log.java:4)
\t... 1 more
`;
const JAVA_EXCEPTION = {
  error: "java.lang.NumberFormatException: torn",
  frames: ["Log.decode (Log.java:4)", "Store.serve (Store.java:9)"],
};

const readPythonException = (printed: string) => readWithClasses(printed, new PythonClasses(() => []));

test("of a chain of Python's exceptions, the last one counts, without the frames of the standard library", () => {
  const printed = `${TRACEBACK}KeyError: 1\n\nDuring handling of the above exception:\n\n${TRACEBACK}ValueError: torn\n`;
  const frames = ["recover (store.py:4)", "store.py:9"];
  expect(readPythonException(printed)).toEqual({
    error: "ValueError: torn",
    frames,
    ends: undefined,
    isDisconnect: false,
  });
});

function formatTraceback(file: string, catcher: string, error: string): string {
  return `Traceback (most recent call last):\n  File "/lib/${file}", line 7, in ${catcher}\n${error}\n`;
}

test.each([
  ["threading.py", "_bootstrap_inner", "thread"],
  ["socketserver.py", "process_request_thread", "handler"],
  ["socketserver.py", "process_request", "handler"],
  ["multiprocessing/process.py", "_bootstrap", "process"],
])("an exception that %s catches in %s ends a %s", (file, catcher, part) => {
  expect(readPythonException(formatTraceback(file, catcher, "KeyError: 1"))?.ends).toBe(part);
});

test.each([
  ["BrokenPipeError: [Errno 32] Broken pipe", true],
  ["http.client.RemoteDisconnected: Remote end closed connection without response", true],
  ["serve.<locals>.PeerGone", true],
  ["Torn: ConnectionResetError", false],
  ["Ambiguous: a name that two classes have", false],
  ["Circular", false],
])("whether %j says that a peer has gone is %s", (error, expected) => {
  const folder = writeProject({
    "client.py":
      "class RemoteDisconnected(ConnectionResetError,\n  BadStatusLine): pass\nclass Ambiguous(BrokenPipeError): pass",
    "store.py": [
      "def serve():\n  class PeerGone(http.client.RemoteDisconnected): pass",
      "class Torn(OSError): pass\nclass Ambiguous(Exception): pass\nclass Circular(other.Circular): pass",
    ].join("\n"),
  });
  const classes = new PythonClasses(() => [`${folder}/client.py`, `${folder}/store.py`]);
  const printed = formatTraceback("threading.py", "_bootstrap_inner", error);
  expect(readWithClasses(printed, classes)?.isDisconnect).toBe(expected);
});

test.each([
  ["multiprocessing/process.py", "_bootstrap", "KeyError: 1", 1, ["process"]],
  ["store.py", "<module>", "KeyError: 1", 1, ["process"]],
  ["threading.py", "_bootstrap_inner", "KeyError: 1", 0, ["process"]],
  ["socketserver.py", "process_request", "KeyError: 1", 1, ["handler"]],
  ["socketserver.py", "process_request", "BrokenPipeError", 1, []],
  ["store.py", "<module>", "KeyError: 1", 0, []],
  ["store.py", "compact", "KeyError: 1", 1, []],
])(
  "a forked process whose %s has caught in %s a %j, and that exits with %i, fails as %j",
  async (file, catcher, error, status, parts) => {
    const printed = formatTraceback(file, catcher, error);
    const child: Script = function* (thread) {
      yield* thread.call("write", 2, printed, printed.length);
      yield* thread.call("exit_group", status);
    };
    const parent: Script = function* (main) {
      yield* main.awaitChild(yield* main.fork(child));
      yield* main.sleep(SECOND);
    };
    const { survived } = await runAs(readPythonException, parent);
    expect(survived.map(({ part }) => part)).toEqual(parts);
  },
);

test("an exception that a function has caught does not count, even if it is logged in Python's own words", () => {
  const logged = `Exception in thread worker:\n${formatTraceback("store.py", "serve", "KeyError: 1")}`;
  expect(readPythonException(logged)).toBeUndefined();
  expect(readPythonException(`${TRACEBACK}ValueError: torn\n${logged}`)?.error).toBe("ValueError: torn");
});

test("a group of exceptions has its own stack", () => {
  const printed = `  + Exception Group Traceback (most recent call last):
  |   File "/faultline/app/store.py", line 9, in <module>
  | ExceptionGroup: tasks (1 sub-exception)
  +-+---------------- 1 ----------------
    | KeyError: 1\n`;
  expect(readPythonException(printed)?.frames).toEqual(["store.py:9"]);
});

test("the exceptions that a signal causes by itself do not count", () => {
  expect(readPythonException(`${TRACEBACK}KeyboardInterrupt\n`)).toBeUndefined();
  const tooLate = 'Exception in thread "main" java.lang.IllegalStateException: Shutdown in progress\n';
  expect(readJavaException(tooLate)).toBeUndefined();
});

const printReport: Script = function* (thread) {
  yield* thread.call("write", 2, JAVA_REPORT, JAVA_REPORT.length);
};

async function runAs(
  readException: NonNullable<Language["readException"]>,
  script: Script,
  { isStopped = false } = {},
) {
  const world = new LinuxWorld();
  const survived: HandlerPanic[] = [];
  const language: Language = { adapt: (given) => given, readException, reportsEndOfMain: reportsEndOfJavaMain };
  const { endings, machine } = world.addNode([script], {
    language,
    listener: { recovered: (panic) => void survived.push(panic) },
  });
  if (isStopped) world.simulation.at(SECOND, () => machine.requestStop());
  await world.run();
  return { survived, endings };
}

test("an exception that ends a Java thread is reported with its first cause", async () => {
  const { survived } = await runAs(readJavaException, function* (main) {
    yield* main.startThread(printReport);
    yield* main.sleep(SECOND);
  });
  expect(survived).toMatchObject([JAVA_EXCEPTION]);
});

test("if the program ends with that thread, the exception is only the cause of its crash", async () => {
  const result = await runAs(readJavaException, function* (launcher) {
    yield* (yield* launcher.startThread(printReport)).join();
    yield* launcher.call("exit_group", 1);
  });
  expect(result).toMatchObject({ survived: [], endings: [{ status: 1, ...JAVA_EXCEPTION }] });
});

test.each([
  ["main", 3, [JAVA_EXCEPTION]],
  ["main", 0.5, []],
  ["worker", 3, []],
])(
  "if the thread %s reports an exception, and waits %f s for another, %j is survived",
  async (name, seconds, expected) => {
    const printed = JAVA_REPORT.replace("worker", name);
    const { survived } = await runAs(readJavaException, function* (main) {
      const other = yield* main.startThread(function* (thread) {
        for (let step = 0; step < 2; step++) yield* thread.sleep((seconds * SECOND) / 2);
      });
      yield* main.call("write", 2, printed, printed.length);
      yield* other.join();
      yield* main.call("exit_group", 1);
    });
    expect(survived).toMatchObject(expected);
  },
);

test("a thread that prints such a report and goes on has not failed", async () => {
  const result = await runAs(readJavaException, function* (main) {
    yield* printReport(main);
    yield* main.sleep(SECOND);
    yield* main.call("exit_group", 143);
  });
  expect(result).toMatchObject({ survived: [], endings: [{ status: 143, frames: [] }] });
});

test("an exception in a shutdown hook is a crash, although the status is that of a clean stop", async () => {
  const script: Script = function* (main) {
    yield* main.handle(SIGNAL.SIGTERM, function* (handler) {
      yield* (yield* handler.startThread(printReport)).join();
      yield* handler.call("exit_group", 143);
    });
    yield* main.sleep(2 * SECOND);
  };
  const { endings } = await runAs(readJavaException, script, { isStopped: true });
  expect(endings).toMatchObject([{ status: 143, hasCrashed: true, ...JAVA_EXCEPTION }]);
});

test("a report from before the signal does not make an exit with status 1 a crash", async () => {
  const script: Script = function* (main) {
    yield* printReport(main);
    yield* main.handle(SIGNAL.SIGTERM, function* (handler) {
      yield* handler.call("exit_group", 1);
    });
    yield* main.sleep(2 * SECOND);
  };
  expect((await runAs(readJavaException, script, { isStopped: true })).endings).toMatchObject([
    { status: 1, frames: [] },
  ]);
});
