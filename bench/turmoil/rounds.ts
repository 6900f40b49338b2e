/** The rounds of `src/main.rs` as a design for Faultline. */
import type { ScenarioFile } from "../../scenarios/definition/complete-scenario.ts";
import { defineDesign, MILLISECOND, nodeNames, OpenFlag, openLog, SECOND, serveCalls } from "../../topologies/index.ts";
import type { Design, Host } from "../../topologies/index.ts";

export const ROUNDS = 1_000;
const PORT = 80;
const MESSAGE = new Uint8Array(64).fill(7);
/** Encoded, it is about as long as {@link MESSAGE}. */
const ENTRY = { key: "k", value: "v".repeat(48) };

/** In each round, the first node calls the two others in turn, and pauses. */
export interface Workload {
  readonly pauseMilliseconds: number;
  /** Whether each node also appends to its log in each round, and syncs it. */
  readonly writes: boolean;
}

interface RoundSteps {
  readonly append: () => Promise<void>;
  readonly call: (to: string) => Promise<void>;
}

/** Starts the service of a node, and returns the steps with which it can lead rounds. */
export type StartService = (host: Host, workload: Workload) => Promise<RoundSteps>;

export const startWithBytes: StartService = async (host, { writes }) => {
  const file = await host.fs("local").open("/log", OpenFlag.READ_WRITE | OpenFlag.CREATE);
  let length = 0;
  const append = async (): Promise<void> => {
    length += await file.write(MESSAGE, 0, MESSAGE.length, length);
    await file.datasync();
  };
  host.net.serve(PORT, async (request) => {
    if (writes) await append();
    return request;
  });
  const call = async (to: string): Promise<void> => {
    await host.net.request({ host: to, port: PORT }, MESSAGE, { deadline: SECOND });
  };
  return { append, call };
};

export const startWithBlocks: StartService = async (host, { writes }) => {
  const log = await openLog(host);
  const callNode = serveCalls(host, {
    async Append(entry: typeof ENTRY) {
      if (writes) await log.append([entry]);
      return entry;
    },
  });
  const call = async (to: string): Promise<void> => {
    if ((await callNode(to, "Append", ENTRY)) === undefined) throw new Error(`${to} has not answered`);
  };
  return { append: () => log.append([ENTRY]), call };
};

/** Returns a design that answers a client's write after all its rounds. */
export function createDesign(start: StartService, workload: Workload): Design {
  return defineDesign({
    promises: ["values-written"],
    operations: ["read", "write"],
    async serve(host, config) {
      const { append, call } = await start(host, workload);
      const followers = nodeNames(config).filter((name) => name !== host.name);
      let value: string | null = null;
      return async (operation) => {
        if (operation.op !== "write") return { ok: true, value };
        for (let round = 0; round < ROUNDS; round++) {
          if (workload.writes) await append();
          for (const follower of followers) await call(follower);
          await host.clock.sleep(workload.pauseMilliseconds * MILLISECOND);
        }
        // A design that stores nothing does not pass.
        await append();
        value = operation.value;
        return { ok: true };
      };
    },
  });
}

const CLIENT_TIMEOUT = 3_600 * SECOND;

export const WRITE_AND_READ: ScenarioFile = {
  summary: "one write and one read, without faults",
  plan: () => ({
    cluster: { replicas: 2 },
    // The program of turmoil makes no final reads either.
    healing: undefined,
    onCall: undefined,
    clients: [
      {
        name: "client",
        workload: "register",
        patience: CLIENT_TIMEOUT,
        steps: [
          { wait: 0, operation: { op: "write", key: "k", value: "1", bytes: 8 } },
          { wait: 0, operation: { op: "read", key: "k" } },
        ],
      },
    ],
    faults: [],
    limit: 2 * CLIENT_TIMEOUT,
  }),
};
