import { defineDesign, nodeNames, openLog, serveCalls, uncertain } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  async serve(host, config) {
    const log = await openLog(host);
    const call = serveCalls(host, { Store: (entry) => log.append([entry]).then(() => ({ stored: true })) });
    return async ({ op, key, value }) => {
      if (op === "read") return { ok: true, value: log.read(key) };
      const replies = await nodeNames(config).map((node) => call(node, "Store", { key, value }));
      const isStored = replies.every((reply) => reply?.stored); // mistake
      return isStored ? { ok: true } : uncertain("timeout", "a node is silent");
    };
  },
});
