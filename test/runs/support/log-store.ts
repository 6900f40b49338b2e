import { OpenFlag } from "../../../host/file-system.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clientDoing, planOf, write } from "./scripted.ts";

interface LogStoreOptions extends Design {
  /** The store keeps its log on the last of these. */
  readonly mounts?: readonly ("local" | "shared")[];
  /** What it does when a write fails: end its process, refuse that write or all further requests, or report success. */
  readonly onError?: "stop" | "refuse" | "refuse-all" | "acknowledge";
  readonly onRestart?: "recover" | "throw" | "hang";
  /** It crashes when a client writes this key. */
  readonly fatalKey?: string;
  /** By default, each record takes a page, so that a full disk refuses all of the next one. */
  readonly recordBytes?: number;
}

const REFUSAL = { ok: false, outcome: "unknown", code: "disk", message: "" } as const;

/** A single node that syncs each write to a log. It is correct by default. */
export function logStore(options: LogStoreOptions = {}): Topology {
  const {
    mounts = ["local"],
    onError = "stop",
    onRestart = "recover",
    fatalKey,
    recordBytes = 4096,
    ...design
  } = options;
  return completeTopology({
    place: () => ({ nodes: [{ name: "node", mounts }], sharedDisk: mounts.includes("shared") ? "disk" : undefined }),
    async serve(host) {
      if (host.incarnation > 1 && onRestart === "throw") throw new Error("the log is damaged");
      if (host.incarnation > 1 && onRestart === "hang") await host.clock.sleep(1000 * SECOND);
      const fs = host.fs(mounts.at(-1) ?? "local");
      const log = await fs.open("/log", OpenFlag.READ_WRITE | OpenFlag.CREATE);
      await fs.syncDirectory("/");
      const values = new Map<string, string>();
      const buffer = new Uint8Array(recordBytes);
      let end = 0;
      for (; (await log.read(buffer, 0, recordBytes, end)) === recordBytes; end += recordBytes) {
        const [key = "", value = ""] = new TextDecoder().decode(buffer).split(" ");
        values.set(key, value);
      }
      let hasFailed = false;
      return async (operation) => {
        if (hasFailed && onError === "refuse-all") return { ...REFUSAL, outcome: "failed" };
        if (operation.op === "read") return { ok: true, value: values.get(operation.key) ?? null };
        if (operation.op !== "write" || operation.key === fatalKey) throw new Error("a bug");
        const { key, value } = operation;
        try {
          const record = new TextEncoder().encode(`${key} ${value}`.padEnd(recordBytes));
          if ((await log.write(record, 0, recordBytes, end)) < recordBytes) throw new Error("a short write");
          await log.sync();
        } catch (error) {
          if (onError === "stop") throw error;
          hasFailed = true;
          return onError === "acknowledge" ? { ok: true } : REFUSAL;
        }
        end += recordBytes;
        values.set(key, value);
        return { ok: true };
      };
    },
    ...design,
  });
}

/** One client writes the keys k0 to k19, one every 100 ms. Faults hit even beyond the model. */
export function writesUnder(...faults: readonly PlannedFault[]): Plan {
  const writes = Array.from({ length: 20 }, (_, step) => write(`k${step}`, `v${step}`));
  const client = clientDoing("writer", writes, { wait: 100 * MILLISECOND });
  return planOf([client], { faults, unbounded: true, healing: { after: 10 * SECOND, core: 0 } });
}
