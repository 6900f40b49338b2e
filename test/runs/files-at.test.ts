// @module-tag slow
import { expect, it } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { filesAt, type RunPoint } from "../../runs/files-at.ts";
import { register } from "../../scenarios/client-traffic/register.ts";
import { runPlan, topologyOf } from "../../scenarios/definition/run-plan.ts";
import { RetainedTrace, type TraceRecord } from "../../sim/trace.ts";

it("files can be restored exactly as they were after any event of a run", async () => {
  const plan = drawPlan(register, "raft:read-index", 4);
  const trace = new RetainedTrace();
  await runPlan(plan, { drain: new NodeDrain(), trace });
  const synced = trace.records.filter(({ data }) => data.kind === "file-synced");
  const { host, event, time, data } = synced[Math.floor(synced.length / 2)] as TraceRecord;
  const { path, size } = data as unknown as { path: string; size: number };

  const at = async (moment: RunPoint) => {
    const { time: reached, disks } = await filesAt(topologyOf(plan), plan, new NodeDrain(), moment);
    const files = disks.get(host);
    return { reached, sizes: [files?.live, files?.durable].map((view) => view?.statSync(path).size) };
  };
  expect(await at({ event })).toEqual({ reached: time, sizes: [size, size] });
  const [live, durable] = (await at({ event: event - 1 })).sizes;
  expect(live).toBe(size);
  expect(durable).toBeLessThan(size);
});
