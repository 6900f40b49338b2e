/** The loop of a program's thread, which runs one program at a time and sleeps while the simulator has the turn. */

import { parentPort, receiveMessageOnPort, workerData } from "node:worker_threads";
import { nameThisThread } from "../../../host/nodejs/processor-time.ts";
import { TURN, type Exchange, type Launch, type Reply, type Request, type ThreadData } from "../turns.ts";

const { port, turn } = workerData as ThreadData;

/** The reply that starts the next program, once the current one has been abandoned. */
let next: Reply | undefined;

function receive(): Reply {
  // The notification of an earlier turn may arrive late, so being woken does not prove that it is our turn.
  while (Atomics.load(turn, 0) === TURN.SIMULATOR) Atomics.wait(turn, 0, TURN.SIMULATOR);
  return receiveMessageOnPort(port)?.message as Reply;
}

/** Throws in order to unwind the program's stack if its node has crashed or its run is over. */
function exchange(request: Request): Reply {
  if (next === undefined) {
    port.postMessage(request);
    Atomics.store(turn, 0, TURN.SIMULATOR);
    Atomics.notify(turn, 0);
    const reply = receive();
    if (reply.start === undefined) return reply;
    next = reply;
  }
  throw new Error("the program was abandoned");
}

/** @param run runs a program to its end, which it reports through `exchange` */
export function serveLaunches(run: (launch: Launch, exchange: Exchange, first: Reply) => void): void {
  // This message says that the thread is ready, and lets the watchdog find it.
  parentPort?.postMessage(nameThisThread());
  for (next = receive(); next?.start !== undefined;) {
    const [launch, first] = [next.start, next];
    next = undefined as Reply | undefined;
    try {
      run(launch, exchange, first);
    } catch (error) {
      if (next === undefined) throw error;
    }
  }
}
