// A key is deleted while n2 is down, and the log is compacted. So n2 needs a full copy when it joins again.
import { act, client, fault, read, remove, write } from "./steps.mjs";

export default {
  plan: {
    cluster: { settings: { compactAfter: 50, keptEntries: 0 } },
    clients: [
      client("user", [
        write(100, 0, "x", "old"),
        write(200, 0, "y", "other"),
        remove(1800, 0, "x"),
        read(4500, 2, "x"),
      ]),
    ],
    faults: [fault("kill", 2, 400, 3000), act("compact", 1, 2200)],
  },
};
