/** Servers that end, hang or lose a part. Each has a case of the same name in servers/. */
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { FLOCK, O } from "../../../programs/linux/abi/flags.ts";
import { packWords } from "../../../programs/linux/abi/words.ts";
import { readPythonException } from "../../../programs/linux/languages/exceptions.ts";
import type { Language } from "../../../programs/linux/languages/language.ts";
import { PythonClasses } from "../../../programs/linux/languages/python-classes.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { designScriptedStore } from "../../programs/linux/support/scripted-store.ts";
import type { Script } from "../../programs/linux/support/scripted-thread.ts";
import { designOf, storeSource } from "../../programs/node/hosted/support.ts";

const PYTHON: Language = {
  adapt: (given) => given,
  readException: (printed) => readPythonException(printed, new PythonClasses(() => [])),
};

/** The table gets its size after its creation, without a sync. A start never gets past an empty one. */
const OPEN_TABLE = `
  if (fs.statSync("/data/table", { throwIfNoEntry: false })?.size === 0) {
    setInterval(() => {}, 60_000);
    return void (async () => await new Promise(() => {}))();
  }
  fs.rmSync("/data/table", { force: true });
  const table = fs.openSync("/data/table", "w");
  fs.fsyncSync(fs.openSync("/data"));
  fs.ftruncateSync(table, 65_536)`;

const waitForEver: Script = function* (thread) {
  yield* thread.call("futex", thread.place(packWords(0)), 0, 0);
};

/** Prints what Python does when a function of its library has caught the exception of `compact`. */
function printTraceback(file: string, catcher: string): Script {
  const printed = `Traceback (most recent call last):
  File "/faultline/python/lib/${file}", line 7, in ${catcher}
  File "/faultline/app/store.py", line 12, in compact
KeyError: 'missing'\n`;
  return function* (thread) {
    yield* thread.call("write", 2, printed, printed.length);
  };
}

export const SERVERS: Readonly<Record<string, () => Design>> = {
  "silent-exit": () => designScriptedStore({ reusesAddress: false }),
  "hung-node-start": () => designOf(storeSource({ start: OPEN_TABLE })),
  "hung-native-start": () =>
    designScriptedStore({
      *start(main) {
        // This failure is no part of the story, because the program does not repeat the call.
        if ((yield* main.attempt("mkdir", "busy", 0o700)) === 0) return;
        yield* main.startThread(waitForEver);
        yield* main.startThread(waitForEver);
        for (const _twice of [1, 2])
          yield* main.call("flock", yield* main.call("open", "lock", O.CREAT, 0o600), FLOCK.EX);
      },
    }),
  deadlock: () =>
    designScriptedStore({
      *serve(thread, key) {
        if (key === "k") yield* waitForEver(thread);
      },
    }),
  "background-thread": () =>
    designScriptedStore({
      language: PYTHON,
      *serve(main, key) {
        if (key !== "k") return;
        // The thread fails while the only request waits, which must not make that request a part of its story.
        yield* main.startThread(printTraceback("threading.py", "_bootstrap_inner"));
        yield* main.sleep(MILLISECOND);
      },
    }),
  "forked-process": () =>
    designScriptedStore({
      language: PYTHON,
      *start(main) {
        yield* main.fork(function* (child) {
          yield* child.sleep(SECOND / 10);
          yield* printTraceback("multiprocessing/process.py", "_bootstrap")(child);
          yield* child.call("exit_group", 1);
        });
      },
    }),
};
