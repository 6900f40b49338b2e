// The plans share these building blocks. Times are in milliseconds, and nodes are given by their numbers.
import { MILLISECOND } from "faultline/scenarios";

const node = (choice) => ({ role: "node", choice });
const during = (from, to, on, fault) => ({ at: from * MILLISECOND, lasts: (to - from) * MILLISECOND, on, fault });

export const operate = (at, n, action) => during(at, at + 1, node(n), { kind: "operator", action });
export const kill = (from, to, n) => during(from, to, node(n), "kill");
export const powerLoss = (from, to, n) => during(from, to, node(n), { kind: "power-loss", keeps: "nothing" });
export const stallDisk = (from, to, n) => during(from, to, node(n), "disk-stall");
export const cutOff = (from, to, n) => during(from, to, node(n), { kind: "partition", shape: "from-nodes" });
export const cutLink = (from, to, a, b) =>
  during(from, to, { ...node(a), and: node(b) }, { kind: "partition", shape: "between" });
export const sendSlowly = (from, to, n, latency) =>
  during(from, to, node(n), { kind: "slow-link", latency: latency * MILLISECOND, jitter: 0, to: "servers" });

const step = (at, operation, target) => ({ at: at * MILLISECOND, wait: 0, operation, target });
const beginAt = (n) => ({ role: "primary", choice: 0, first: `n${n}`, via: n });
const only = (n) => ({ role: "replica", choice: 0, node: `n${n}` });

export const write = (at, n, key, value) => step(at, { op: "write", key, value, bytes: 16 }, beginAt(n));
export const remove = (at, n, key) => step(at, { op: "delete", key }, beginAt(n));
export const increment = (at, n, key) => step(at, { op: "increment", key, delta: 1 }, beginAt(n));
export const read = (at, n, key) => step(at, { op: "read", key }, only(n));
export const readCounter = (at, n, key) => step(at, { op: "read-counter", key }, only(n));

// Each list of steps becomes a client. Every plan first makes n0 the leader, so that the roles do not depend on the seed.
export const scenario = ({ clients, faults, settings = {}, workload = "register" }) => ({
  expectations: ["../design.mjs"],
  plan: {
    cluster: { replicas: 2, settings },
    clients: clients.map((steps, index) => ({ name: `client-${index + 1}`, workload, steps })),
    faults: [operate(200, 0, "campaign"), ...faults],
  },
});
