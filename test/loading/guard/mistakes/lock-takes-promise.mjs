import { defineDesign, onLocalDisks, Mutex, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    const lock = new Mutex();
    return async ({ op, key, value }) => {
      if (op === "write") await lock.run(log.append([{ key, value }])); // mistake
      return { ok: true, value: log.read(key) };
    };
  },
});
