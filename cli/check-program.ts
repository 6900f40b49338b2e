/** The program of the process that judges histories for `faultline check`, one at a time. */
import type { CheckRequest, FromChecker } from "../terminal/check-messages.ts";
import { judgeFile } from "./check/judge-file.ts";

/** The minimum number of operations between two progress messages. */
const REPORT_EVERY = 10_000;

function send(message: FromChecker): Promise<void> {
  return new Promise((resolve) => {
    process.send?.(message, () => resolve());
  });
}

// Ctrl-C and `timeout` signal all processes of a group. Ignore that here: the parent process handles it and ends this
// one.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => undefined);
process.on("message", (request: CheckRequest) => {
  let reported = 0;
  const onProgress = (operations: number): void => {
    if (operations < reported + REPORT_EVERY) return;
    reported = operations;
    void send({ type: "read", operations });
  };
  judgeFile(request, onProgress).then(send, (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(1);
  });
});
process.on("disconnect", () => process.exit(0));
