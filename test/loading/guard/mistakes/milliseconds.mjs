import { defineDesign, onLocalDisks, every, openLog, SECOND } from "faultline/topologies";

export default defineDesign({
  operations: ["read", "write"],
  place: () => onLocalDisks(["node-1"]),
  async serve(host) {
    const log = await openLog(host);
    let polls = 0;
    // The polling slows down, or the test would take hours.
    const poll = () => ++polls > 11_000 && host.clock.sleep(SECOND);
    every(host, "poll", 100, poll); // mistake
    return async ({ op, key, value }) => {
      if (op === "write") await log.append([{ key, value }]);
      return { ok: true, value: log.read(key) };
    };
  },
});
