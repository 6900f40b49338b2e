import { defineDesign, onLocalDisks, openLog } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    return async (request) => {
      if (request.type === "write") await log.append([{ key: request.key, value: request.value }]); // mistake
      return { ok: true, value: log.read(request.key) };
    };
  },
});
