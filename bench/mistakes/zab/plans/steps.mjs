// Shorthands for the plans. Times are milliseconds, counted from the moment at which the cluster is ready.
// Nodes are given by their number. At first, node 0 leads and node 3 observes.
import { MILLISECOND } from "faultline/scenarios";

export const ms = (count) => Math.round(count * MILLISECOND);
export const client = (name, steps, workload = "register") => ({ name, workload, steps });
/** Such a client gives up before it could repeat an operation on another node. */
export const hasty = (name, steps) => ({ ...client(name, steps), patience: ms(300) });

const step = (at, via, operation) => ({ at: ms(at), wait: 0, operation, target: { role: "primary", choice: 0, via } });
export const write = (at, via, key, value) => step(at, via, { op: "write", key, value, bytes: 40 });
export const read = (at, via, key) => step(at, via, { op: "read", key });

const node = (choice) => ({ role: "node", choice });
export const fault = (kind, on, from, to) => ({ fault: kind, on: node(on), at: ms(from), lasts: ms(to - from) });
export const act = (action, on, at) => fault({ kind: "operator", action }, on, at, at + 1);
export const cutOff = (on, from, to) => fault({ kind: "partition", shape: "from-nodes" }, on, from, to);
export const cutBetween = (one, other, from, to) => ({
  ...fault({ kind: "partition", shape: "between" }, one, from, to),
  on: { ...node(one), and: node(other) },
});
