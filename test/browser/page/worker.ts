/** Runs in a worker of the page: checks the drain, measures its speed, and runs the part of the sample that it is sent. */
import { MessagePortDrain } from "../../../host/browser/message-port-drain.ts";
import { runHere, samplePlans } from "../../determinism/sample.ts";
import { takePart } from "../../support/part.js";
import type { BrowserAnswer } from "../browser-answer.ts";
import { checkDrain, measureDrain } from "./drain-checks.ts";

globalThis.addEventListener("message", ({ data: part }: MessageEvent<string>) => {
  const drain = new MessagePortDrain();
  const answer = async (): Promise<BrowserAnswer> => ({
    faults: await checkDrain(drain, new MessagePortDrain()),
    stepsPerSecond: await measureDrain(drain),
    runs: await runHere(takePart([...samplePlans()], part), drain),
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
