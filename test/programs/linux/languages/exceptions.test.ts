import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { readJavaException, readPythonException } from "../../../../programs/linux/languages/exceptions.ts";
import type { Language } from "../../../../programs/linux/languages/language.ts";
import type { HandlerPanic } from "../../../../programs/program.ts";
import { LinuxWorld } from "../support/linux-world.ts";
import type { Script } from "../support/scripted-thread.ts";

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

test("of a chain of Python's exceptions, the last one counts, without the frames of the standard library", () => {
  const printed = `${TRACEBACK}KeyError: 1\n\nDuring handling of the above exception:\n\n${TRACEBACK}ValueError: torn\n`;
  const frames = ["recover (store.py:4)", "store.py:9"];
  expect(readPythonException(printed)).toEqual({ error: "ValueError: torn", frames, failsThread: false });
});

test.each([
  ["Exception in thread Thread-1 (serve):", "KeyError: 1", true],
  ["Exception occurred during processing of request from ('10.0.0.1', 5)", "KeyError: 1", true],
  ["Exception in thread Thread-1 (serve):", "BrokenPipeError: [Errno 32] Broken pipe", false],
  ["ERROR:root:the request failed", "KeyError: 1", false],
])("after %j, whether %j fails a Python thread is %s", (heading, error, expected) => {
  expect(readPythonException(`${heading}\n${TRACEBACK}${error}\n`)?.failsThread).toBe(expected);
});

const printReport: Script = function* (thread) {
  yield* thread.call("write", 2, JAVA_REPORT, JAVA_REPORT.length);
};

async function runAsJava(script: Script) {
  const world = new LinuxWorld();
  const survived: HandlerPanic[] = [];
  const language: Language = { adapt: (given) => given, readException: readJavaException };
  const { endings } = world.addNode([script], {
    language,
    listener: { recovered: (panic) => void survived.push(panic) },
  });
  await world.run();
  return { survived, endings };
}

test("an exception that ends a Java thread is reported with its first cause", async () => {
  const { survived } = await runAsJava(function* (main) {
    yield* main.startThread(printReport);
    yield* main.sleep(SECOND);
  });
  expect(survived).toMatchObject([JAVA_EXCEPTION]);
});

test("if the program ends with that thread, the exception is only the cause of its crash", async () => {
  const result = await runAsJava(function* (launcher) {
    yield* (yield* launcher.startThread(printReport)).join();
    yield* launcher.call("exit_group", 1);
  });
  expect(result).toMatchObject({ survived: [], endings: [{ status: 1, ...JAVA_EXCEPTION }] });
});

test("a thread that prints such a report and goes on has not failed", async () => {
  const result = await runAsJava(function* (main) {
    yield* printReport(main);
    yield* main.sleep(SECOND);
    yield* main.call("exit_group", 143);
  });
  expect(result).toMatchObject({ survived: [], endings: [{ status: 143, frames: [] }] });
});
