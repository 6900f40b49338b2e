// Shorthands for the plans. Times are milliseconds, counted from the moment at which the cluster is ready.
// Nodes are given by their number. At first, the chain is 0, 1, 2.
import { MILLISECOND } from "faultline/scenarios";

export const MASTER = 3;
export const ms = (count) => Math.round(count * MILLISECOND);
export const client = (name, steps, workload = "register") => ({ name, workload, steps });

const step = (at, via, operation) => ({ at: ms(at), wait: 0, operation, target: { role: "primary", choice: 0, via } });
export const write = (at, via, key, value) => step(at, via, { op: "write", key, value, bytes: 40 });
export const remove = (at, via, key) => step(at, via, { op: "delete", key });
export const read = (at, via, key) => step(at, via, { op: "read", key });
export const increment = (at, via, key) => step(at, via, { op: "increment", key, delta: 1 });
export const readCounter = (at, via, key) => step(at, via, { op: "read-counter", key });

const node = (choice) => ({ role: "node", choice });
export const fault = (kind, on, from, to) => ({ fault: kind, on: node(on), at: ms(from), lasts: ms(to - from) });
export const act = (action, on, at) => fault({ kind: "operator", action }, on, at, at + 1);
export const cutOff = (on, from, to) => fault({ kind: "partition", shape: "from-nodes" }, on, from, to);
export const cutBetween = (one, other, from, to) => ({
  ...fault({ kind: "partition", shape: "between" }, one, from, to),
  on: { ...node(one), and: node(other) },
});
