import { defineDesign, nodeNames, notPrimary, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  failover: true,
  async serve(host, config, report) {
    const log = await openLog(host);
    const isPrimary = host.name === nodeNames(config)[0];
    if (isPrimary) report("primary"); // mistake
    return async ({ op, key, value }) => {
      if (!isPrimary) return notPrimary();
      if (op === "write") await log.append([{ key, value }]);
      return { ok: true, value: log.read(key) };
    };
  },
});
