import { isMainThread } from "node:worker_threads";
import { registerClients } from "faultline/scenarios";

let drawn = 0;

export default {
  summary: "a client reads and writes one key, and in rare plans its values are long",
  plan(random) {
    // With STALL_AFTER the run never ends by itself, so a test's signal cannot come too late.
    if (!isMainThread && ++drawn > Number(process.env.STALL_AFTER))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    const size = random("size").chance(1, 100) ? 200 : 16;
    const options = {
      clients: 1,
      steps: 20,
      pause: [0, 0],
      keys: 1,
      weights: { read: 1, write: 1, delete: 0 },
      readFrom: "primary",
    };
    return {
      cluster: { replicas: 0 },
      clients: registerClients(random("clients"), { ...options, bytes: [size, size] }),
    };
  },
};
