import { defineDesign } from "faultline/topologies";

/** One node that keeps values in memory. Its bug: it acknowledges long values without keeping them. */
export default defineDesign({
  promises: ["linearizable"],
  operations: ["read", "write"],
  async serve() {
    const values = new Map();
    return async (operation) => {
      if (operation.op === "read") return { ok: true, value: values.get(operation.key) ?? null };
      if (operation.value.length < 100) values.set(operation.key, operation.value);
      return { ok: true };
    };
  },
});
