/** Correct state machines for the built-in operations, and for each ready-made workload. */
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { decodeUtf8 } from "../../../host/utf8.ts";
import { lockWorkload, logWorkload, queueWorkload, type Workload } from "../../../library/workloads/index.ts";
import { effectOf, type Change } from "../../../topologies/operations/effect.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { keysOf, type ClientOperation } from "../../../topologies/operations/operation.ts";
import { answered } from "./scripted.ts";

export interface Machine<Operation = unknown, Entry = unknown> {
  /** Has no effect. The change is data for a journal. */
  decide(operation: Operation): { reply: ClientReply; change?: Entry };
  apply(change: Entry): void;
}

export type CreateMachine = (host: Host) => Machine;

/** An operation of a ready-made workload has some of these fields. */
interface Call {
  op: string;
  key: string;
  value: string;
  from: number;
  token: number;
}

interface LogRecord {
  key: string;
  offset: number;
  value: string;
}

const TIMEOUT = 200 * MILLISECOND;

export const BUILT_IN_MACHINE = (): Machine<ClientOperation, readonly Change[]> => {
  // Each design has the operations of only one workload, so the keys of different kinds of data cannot collide.
  const stored = new Map<string, Uint8Array>();
  return {
    decide(operation) {
      if (operation.op === "scan") {
        const keys = [...stored.keys()].filter((key) => key >= operation.from).sort();
        return { reply: answered(keys.slice(0, operation.limit).map((key) => [key, decodeUtf8(stored.get(key))])) };
      }
      const effect = effectOf(operation, new Map(keysOf(operation).map((key) => [key, stored.get(key)])));
      if (effect.refused) return { reply: failed(effect.code, effect.message) };
      return { reply: answered(effect.value), change: effect.changes.length > 0 ? effect.changes : undefined };
    },
    apply(changes) {
      for (const { key, value } of changes) {
        // The journal stores a missing value as null.
        if (!(value instanceof Uint8Array)) stored.delete(key);
        else stored.set(key, value);
      }
    },
  };
};

const queue = ({ clock }: Host): Machine<Call, Pick<Call, "op" | "key" | "value">> => {
  const messages = new Map<string, { key: string; hiddenUntil: number }>();
  return {
    decide({ op, key, value }) {
      if (op !== "receive") return { reply: answered(), change: { op, key, value } };
      const [ready] = [...messages].find(([, each]) => each.key === key && each.hiddenUntil <= clock.monotonic()) ?? [];
      if (ready === undefined) return { reply: answered() };
      return { reply: answered({ value: ready, receipt: 0 }), change: { op, key, value: ready } };
    },
    apply({ op, key, value }) {
      if (op === "ack") messages.delete(value);
      else messages.set(value, { key, hiddenUntil: op === "receive" ? clock.monotonic() + TIMEOUT : 0 });
    },
  };
};

const log = (): Machine<Call, LogRecord> => {
  const records: LogRecord[] = [];
  return {
    decide({ op, key, value, from }) {
      const offset = (records.at(-1)?.offset ?? -1) + 1;
      if (op === "append") return { reply: answered(offset), change: { key, offset, value } };
      const found = records.filter((each) => each.key === key && each.offset >= from).slice(0, 20);
      return { reply: answered(found.map((each) => [each.offset, each.value])) };
    },
    apply: (record) => void records.push(record),
  };
};

function lock({ clock }: Host, lease: Duration): Machine<Call, { key: string; token: number; isHeld: boolean }> {
  const locks = new Map<string, { token: number; until: number }>();
  return {
    decide({ op, key, token: given }) {
      const { token = 0, until = 0 } = locks.get(key) ?? {};
      if (op === "release")
        return { reply: answered(), change: given === token ? { key, token, isHeld: false } : undefined };
      if (until > clock.monotonic()) return { reply: answered() };
      return { reply: answered(token + 1), change: { key, token: token + 1, isHeld: true } };
    },
    apply: ({ key, token, isHeld }) => void locks.set(key, { token, until: isHeld ? clock.monotonic() + lease : 0 }),
  };
}

/** Each name begins with the one under which "faultline/workloads" exports the workload. */
export const READY_MADE: Record<string, { workload: Workload; create: CreateMachine }> = {
  queueWorkload: { workload: queueWorkload({ redelivery: TIMEOUT }), create: queue },
  logWorkload: { workload: logWorkload(), create: log },
  lockWorkload: { workload: lockWorkload(), create: (host) => lock(host, Infinity) },
  "lockWorkload with a lease": { workload: lockWorkload({ lease: TIMEOUT }), create: (host) => lock(host, TIMEOUT) },
};
