import { defineDesign, onLocalDisks, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const { createHash } = await import("node:crypto"); // mistake
    const log = await openLog(host);
    return async ({ op, key, value }) => {
      if (op === "write") await log.append([{ key, value, sum: createHash("md5").update(value).digest("hex") }]);
      return { ok: true, value: log.read(key) };
    };
  },
});
