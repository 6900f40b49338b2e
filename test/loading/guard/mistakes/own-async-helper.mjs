import { defineDesign, onLocalDisks, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    const lookUp = async (key) => ({ value: log.read(key) });
    return async ({ op, key, value }) => {
      if (op === "read") return { ok: true, value: lookUp(key).value }; // mistake
      await log.append([{ key, value }]);
      return { ok: true };
    };
  },
});
