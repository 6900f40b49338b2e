import { parentPort, workerData } from "node:worker_threads";
import { nameThisThread } from "../../host/nodejs/processor-time.ts";
import type { PageRun } from "../../hunt/record-example.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { FunctionCoverage } from "../../loading/function-coverage.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import {
  Heartbeat,
  type ExampleJob,
  type FromWorker,
  type SeedJob,
  type SeedResult,
  type ToWorker,
} from "./worker-messages.ts";

/** Callbacks by which the watchdog follows the progress of a seed. */
export interface Watched {
  /** Call this before each event, with the number of events completed so far. */
  readonly onEvent: (events: number) => void;
  /** Call this before each event of preparing the database of a load. */
  readonly onPrepare: (events: number) => void;
  /** Call this when the simulation has ended. Judging its history, which may take long, begins. */
  readonly onEnd: () => void;
  /** Present if the thread notes which of the user's functions it calls. */
  readonly coverage?: FunctionCoverage | undefined;
}

export type RunSeed = (job: SeedJob, watched: Watched) => Promise<SeedResult>;

/** Makes this thread a worker of a {@link WorkerPool} that runs the seeds it receives, one at a time. */
export function serveSeeds(run: RunSeed, record?: (job: ExampleJob) => Promise<PageRun>): void {
  const port = parentPort;
  if (port === null) throw new Error("this module runs as a worker thread");
  const heartbeat = new Int32Array(workerData as SharedArrayBuffer);
  const send = (message: FromWorker): void => {
    port.postMessage(message);
  };
  const sendError = (error: unknown): void =>
    send({ type: "error", message: error instanceof Error ? error.message : String(error) });
  const watched: Watched = {
    onEvent(events) {
      heartbeat[Heartbeat.EVENTS] = events | 0;
      heartbeat[Heartbeat.RUNNING] = 1;
    },
    onPrepare(events) {
      heartbeat[Heartbeat.PREPARING] = events | 0;
    },
    onEnd() {
      heartbeat[Heartbeat.RUNNING] = 0;
    },
  };
  let coverage: FunctionCoverage | undefined;
  port.on("message", ({ job }: ToWorker) => {
    if (job === "read-coverage") return send({ type: "result", result: coverage?.read() });
    if ("example" in job) {
      watched.onEnd();
      record?.(job).then((result) => send({ type: "result", result }), sendError);
      return;
    }
    if (job.measuresCoverage === true) coverage ??= FunctionCoverage.start();
    // Start the watchdog now: a user's scenario may loop forever while it draws the plan.
    watched.onEvent(0);
    run(job, { ...watched, coverage }).then((result) => {
      coverage?.noteRun(realProgramOf(findTopology(job.topology)) === undefined);
      send({ type: "result", result });
    }, sendError);
  });
  send({ type: "ready", thread: nameThisThread() });
}
