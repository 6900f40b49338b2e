/** Runs in a worker of the page: checks the drain, measures its speed, and runs the sample of seeds. */
import { MessagePortDrain } from "../../../host/browser/message-port-drain.ts";
import { runHere, samplePlans } from "../../determinism/sample.ts";
import type { BrowserAnswer } from "../browser-answer.ts";
import { checkDrain, measureDrain } from "./drain-checks.ts";

globalThis.addEventListener("message", () => {
  const drain = new MessagePortDrain();
  const answer = async (): Promise<BrowserAnswer> => ({
    faults: await checkDrain(drain, new MessagePortDrain()),
    stepsPerSecond: await measureDrain(drain),
    runs: await runHere(samplePlans(), drain),
  });
  answer().then(
    (value) => {
      globalThis.postMessage({ value });
    },
    (error: unknown) => {
      globalThis.postMessage({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
    },
  );
});
