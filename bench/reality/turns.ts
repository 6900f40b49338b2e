import { once } from "node:events";
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { machineTime } from "./machine-time.ts";
import { freePorts, LOOPBACK, type Testbed } from "./programs.ts";
import { type Hardware, PAUSE, VALUE } from "./yardstick.ts";

/** Rounds that are not counted, in which caches fill and code is compiled. */
const WARM_UP = 50;
const ROUNDS = 500;
/** Room in the file for each sync. */
const RECORD_BYTES = 320;

const ECHO = `require("node:net").createServer({ noDelay: true }, (socket) => socket.on("error", () => {}).pipe(socket))
  .listen(Number(process.argv[1]), "${LOOPBACK}")`;

type Call = (round: number) => Promise<unknown>;

/**
 * Times calls, one at a time and in turns with a sync and a round trip. So whatever else the machine does strikes all of
 * them alike.
 */
export async function timeInTurns<Name extends string>(
  place: Testbed,
  given: Readonly<Record<Name, Call>>,
): Promise<Hardware & Record<Name, readonly Duration[]>> {
  const [port] = (await freePorts(1)) as [number];
  const socket = await place.start(process.execPath, ["-e", ECHO, String(port)]).until(async () => {
    const attempt = connect({ host: LOOPBACK, port, noDelay: true });
    await once(attempt, "connect");
    return attempt;
  });
  // Like the logs of both systems, the file has its length before records are written.
  const file = openSync(join(place.folder, "syncs"), "wx");
  writeSync(file, Buffer.alloc((WARM_UP + ROUNDS) * RECORD_BYTES));
  const record = Buffer.alloc(RECORD_BYTES, VALUE);
  const calls = Object.entries<Call>({
    ...given,
    syncs: async (round) => {
      writeSync(file, record, 0, RECORD_BYTES, round * RECORD_BYTES);
      fdatasyncSync(file);
    },
    roundTrips: () => {
      socket.write(record);
      return once(socket, "data");
    },
  }).map(([name, call]) => ({ name, call, times: [] as Duration[] }));
  try {
    for (let round = 0; round < WARM_UP + ROUNDS; round++) {
      for (const { call, times } of calls) {
        const begin = machineTime();
        await call(round);
        if (round >= WARM_UP) times.push(machineTime() - begin);
        await sleep(PAUSE / MILLISECOND);
      }
    }
  } finally {
    socket.destroy();
    closeSync(file);
  }
  return Object.fromEntries(calls.map(({ name, times }) => [name, times])) as Hardware & Record<Name, Duration[]>;
}
