import { defineDesign, onLocalDisks, openLog, SECOND } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    async function syncForever() {
      while (!host.stop.requested) {
        await host.clock.sleep(SECOND);
        await log.append([]);
      }
    }
    await syncForever(); // mistake
    return async ({ op, key, value }) => {
      if (op === "write") await log.append([{ key, value }]);
      return { ok: true, value: log.read(key) };
    };
  },
});
