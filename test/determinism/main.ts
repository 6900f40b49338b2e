/** Prints the runs of a part of the sample as a JSON list. Given the URL of the bundled worker, it runs them there. */
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { takePart } from "../support/part.js";
import { runBackwardsOnWorker } from "./on-worker.ts";
import { runHere, samplePlans } from "./sample.ts";

const [, , part, worker] = process.argv;
const plans = takePart([...samplePlans()], part);
const lines = await (worker === undefined
  ? runHere(plans, new NodeDrain())
  : runBackwardsOnWorker(plans, new URL(worker)));
process.stdout.write(JSON.stringify(lines));
