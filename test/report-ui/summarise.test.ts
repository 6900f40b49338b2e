import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { carryOut } from "../../report-ui/engine-room/carry-out.ts";

test(
  "a run without a violation still shows its stale reads, with the answer that had the oldest data",
  { tags: ["slow"] },
  async () => {
    const subject = { scenario: "compaction-race", topology: "wal-stream:async", seed: 9 };
    const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
    const { verdict, data, recording } = await carryOut({ subject, wanted: "recording" }, around);
    const { oldest, outage } = recording?.summary ?? {};
    expect(verdict).toBe("holds");
    expect(data).toMatchObject({ state: "allowed", harms: [{ harm: "stale-reads" }] });
    expect(recording?.records[oldest?.answer ?? -1]?.data).toMatchObject({ kind: "client-answered", op: "read" });
    expect(outage?.to).toBeGreaterThan(outage?.from ?? Infinity);
  },
);
