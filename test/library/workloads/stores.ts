/** Small stores on one node, each with mistakes that a test can switch on. */
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Host } from "../../../host/host.ts";
import {
  type LockOperation,
  type LogOperation,
  type QueueOperation,
  lockWorkload,
  logWorkload,
  queueWorkload,
  type WorkloadOf,
} from "../../../library/workloads/index.ts";
import { defineDesign, Mutex, onLocalDisks, openLog, type DataValue } from "../../../topologies/index.ts";

export const LEASE = 200 * MILLISECOND;

interface Store<Operation, Entry> {
  /** Decides an operation. An entry is written to the log, and then applied. */
  decide(operation: Operation): { value?: DataValue | undefined; entry?: Entry | undefined };
  apply(entry: Entry): void;
}

/** Makes a design of a state machine, which replays its log after a crash. */
export function storeDesign<Operation, Entry extends object>(
  workload: WorkloadOf<Operation>,
  create: (host: Host) => Store<Operation, Entry>,
  sync = true,
) {
  return defineDesign({
    workload,
    place: () => onLocalDisks(["node"]),
    async serve(host) {
      const log = await openLog<Entry>(host);
      const store = create(host);
      for (const entry of log.entries) store.apply(entry);
      const turns = new Mutex();
      return (operation) =>
        turns.run(async () => {
          const { value = null, entry } = store.decide(operation);
          if (entry !== undefined) {
            await log.append([entry], { sync });
            store.apply(entry);
          }
          return { ok: true, value } as const;
        });
    },
  });
}

export function queueDesign(mistake?: "no-sync" | "forgets-received" | "acks-head" | "invents") {
  const create = ({ clock }: Host): Store<QueueOperation, { key?: string; add?: string; remove?: string }> => {
    const messages = new Map<string, { key: string; hiddenUntil: number }>();
    return {
      decide(operation) {
        const ready = [...messages].filter(([, { key }]) => key === operation.key);
        if (operation.op === "enqueue") return { entry: { add: operation.value, key: operation.key } };
        if (operation.op === "ack")
          return { entry: { remove: mistake === "acks-head" ? ready[0]?.[0] : operation.value } };
        const [value, message] = ready.find(([, { hiddenUntil }]) => hiddenUntil <= clock.monotonic()) ?? [];
        if (value === undefined || message === undefined) return {};
        message.hiddenUntil = clock.monotonic() + SECOND;
        const entry = mistake === "forgets-received" ? { remove: value } : undefined;
        return { value: { value: mistake === "invents" ? `${value}x` : value, receipt: 0 }, entry };
      },
      apply: ({ add, key, remove }) => (add ? messages.set(add, { key, hiddenUntil: 0 }) : messages.delete(remove)),
    };
  };
  return storeDesign(queueWorkload({ redelivery: SECOND }), create, mistake !== "no-sync");
}

export function logDesign(mistake?: "no-sync" | "skips" | "reuses-offset") {
  return storeDesign<LogOperation, { key: string; offset: number; value: string }>(
    logWorkload(),
    () => {
      const records: { key: string; offset: number; value: string }[] = [];
      return {
        decide(operation) {
          const { key } = operation;
          if (operation.op === "append") {
            // All logs share their offsets, so each has gaps.
            const offset = mistake === "reuses-offset" ? Math.min(records.length, 5) : records.length;
            return { value: offset, entry: { key, offset, value: operation.value } };
          }
          const next = records.filter((each) => each.key === key && each.offset >= operation.from).slice(0, 8);
          return {
            value: next.filter((_, at) => mistake !== "skips" || at !== 1).map((each) => [each.offset, each.value]),
          };
        },
        apply: (record) => records.push(record),
      };
    },
    mistake !== "no-sync",
  );
}

export function lockDesign(
  lease: number | undefined,
  mistake?: "no-sync" | "any-release" | "free-after-restart" | "short-lease" | "never-expires",
) {
  const lasts = mistake === "never-expires" ? Infinity : (lease ?? Infinity) / (mistake === "short-lease" ? 2 : 1);
  return storeDesign<LockOperation, { key: string; token: number; isHeld: boolean }>(
    lockWorkload(lease === undefined ? {} : { lease }),
    ({ clock }) => {
      const locks = new Map<string, { token: number; until: number }>();
      let isServing = false;
      return {
        decide(operation) {
          isServing = true;
          const { key } = operation;
          const { token = 0, until = 0 } = locks.get(key) ?? {};
          if (operation.op === "acquire")
            return until > clock.monotonic()
              ? {}
              : { value: token + 1, entry: { key, token: token + 1, isHeld: true } };
          return operation.token === token || mistake === "any-release" ? { entry: { key, token, isHeld: false } } : {};
        },
        apply({ key, token, isHeld }) {
          const isKept = isHeld && (isServing || mistake !== "free-after-restart");
          locks.set(key, { token, until: isKept ? clock.monotonic() + lasts : 0 });
        },
      };
    },
    mistake !== "no-sync",
  );
}
