import { defineDesign, onLocalDisks, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    this.values ??= {}; // mistake
    return async ({ op, key, value }) => {
      if (op === "read") return { ok: true, value: this.values[key] };
      await log.append([{ key, value }]);
      this.values[key] = value;
      return { ok: true };
    };
  },
});
