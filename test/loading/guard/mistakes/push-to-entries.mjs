import { defineDesign, onLocalDisks, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    return async ({ op, key, value }) => {
      if (op === "write") log.entries.push({ key, value }); // mistake
      return { ok: true, value: log.read(key) };
    };
  },
});
