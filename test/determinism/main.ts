/** Prints the sample's runs as a JSON list. Given the URL of the bundled worker, it runs them there. */
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { runBackwardsOnWorker } from "./on-worker.ts";
import { runHere, samplePlans } from "./sample.ts";

const [, , worker] = process.argv;
const lines = await (worker === undefined
  ? runHere(samplePlans(), new NodeDrain())
  : runBackwardsOnWorker([...samplePlans()], new URL(worker)));
process.stdout.write(JSON.stringify(lines));
