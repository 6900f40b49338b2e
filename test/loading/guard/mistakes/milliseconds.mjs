import { defineDesign, onLocalDisks, every, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    every(host, "report", 100, () => host.trace({ kind: "size", entries: log.entries.length })); // mistake
    return async ({ op, key, value }) => {
      if (op === "write") await log.append([{ key, value }]);
      return { ok: true, value: log.read(key) };
    };
  },
});
