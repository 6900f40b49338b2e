// Shorthands for the plans. `at` is in milliseconds, counted from the moment at which the cluster is ready.
import { MILLISECOND } from "faultline/scenarios";

export const ms = (count) => Math.round(count * MILLISECOND);
export const client = (name, steps) => ({ name, workload: "register", steps });

const step = (at, operation) => ({ at: ms(at), wait: 0, operation });
export const write = (at, key, value, bytes = 40) => step(at, { op: "write", key, value, bytes });
export const remove = (at, key) => step(at, { op: "delete", key });
export const read = (at, key, role = "primary") => ({
  ...step(at, { op: "read", key }),
  target: { role, choice: 0 },
});

// With the default settings, a value of this size fills a segment of single.py.
export const SEGMENT = 2100;
