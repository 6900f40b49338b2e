import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import { parsePlan } from "../../../runs/plan-schema.ts";
import type { StrikeReport } from "../../../runs/faults/fault-report.ts";
import type { RunReport } from "../../../runs/run.ts";
import type { DrawnPlan, Scenario } from "../../../runs/scenario.ts";
import type { Schedule, Stage } from "../../../scenarios/schedules/schedule.ts";
import { runPlan } from "../../../scenarios/run-plan.ts";
import { clocksAtTheirLimit } from "../../../scenarios/schedules/clocks-at-their-limit.ts";
import { idleClients } from "../../../scenarios/schedules/idle-clients.ts";
import { interruptedProcedure } from "../../../scenarios/schedules/interrupted-procedure.ts";
import { partialOutage } from "../../../scenarios/schedules/partial-outage.ts";
import { slowDiskCall } from "../../../scenarios/schedules/slow-disk-call.ts";
import { stretchedProcedure } from "../../../scenarios/schedules/stretched-procedure.ts";
import { withSchedule } from "../../../scenarios/schedules/with-schedule.ts";
import { machines } from "../../../scenarios/machines.ts";
import { registerClients } from "../../../scenarios/workloads/register.ts";
import { RetainedTrace, type TraceRecord } from "../../../sim/trace.ts";

const MAX_SEEDS = 25;

type Streams = Parameters<Scenario["plan"]>[0];
type Shows = (
  run: RunReport & { events: (kind: string) => TraceRecord[]; struck: (kind: string) => StrikeReport[] },
) => boolean;

function calmPlan(random: Streams): DrawnPlan {
  return {
    cluster: { replicas: 2, engine: {}, settings: { placement: "ranges", boundaries: "a1 k01 l1" } },
    ...machines("nvme"),
    clients: registerClients(random("clients"), {
      ...{ clients: 3, keys: 3, steps: 20, pause: [0, 0], bytes: [8, 8], readFrom: "primary" },
      weights: { read: 1, write: 2, delete: 0 },
    }),
    onCall: { reaction: 200 * MILLISECOND },
    limit: 300 * SECOND,
  };
}

/** Runs seeds of a schedule, all of which must hold, until one shows a situation. @param first saves time if earlier seeds do not */
async function soonShows(schedule: Schedule, topology: string, action: string, shows: Shows, first = 1) {
  const driver = topology.startsWith("sharded") ? "coordinator" : "operator";
  const stage: Stage = { procedures: [[action]], driver, takeover: 5 * SECOND };
  const plan = (random: Streams) =>
    withSchedule(calmPlan(random), schedule(random("schedule"), stage), random("spread"));
  for (let seed = first; seed < first + MAX_SEEDS; seed++) {
    const trace = new RetainedTrace();
    const drawn = parsePlan(drawPlan({ name: "scheduled", plan } as Scenario, topology, seed));
    const report = await runPlan(drawn, { drain: new NodeDrain(), trace, unmeasured: true });
    expect(report.findings).toEqual([]);
    const events = (kind: string) => trace.records.filter(({ data }) => data.kind === kind);
    const struck = (kind: string) =>
      report.faults.flatMap(({ planned, fate, strike }) =>
        planned.fault.kind === kind && fate === "fired" ? [strike] : [],
      );
    if (shows({ ...report, events, struck })) return true;
  }
  return false;
}

const during =
  ({ from, to }: { from: number; to: number }) =>
  ({ time }: TraceRecord) =>
    time > from && time < to;

test(
  "in a long outage some groups serve and others do not, and the cluster cleans up after a vanished client",
  { tags: ["slow"] },
  async () => {
    const shows: Shows = ({ faults, events }) => {
      const from = faults.find(({ planned }) => planned.on.count === 2)?.strike?.from ?? Infinity;
      const late = during({ from: from + 5 * SECOND, to: from + 12 * SECOND });
      const [isServed, isRefused] = [events("client-answered").some(late), events("client-refused").some(late)];
      return isServed && isRefused && events("change-cleaned").length > 0;
    };
    expect(await soonShows(partialOutage, "sharded:read-index", "move-shard", shows, 4)).toBe(true);
  },
);

test("after a long outage, a node fails again before it is repaired", { tags: ["slow"] }, async () => {
  const shows: Shows = ({ faults }) =>
    faults.some(({ planned, fate }) => planned.moment !== undefined && fate === "fired");
  expect(await soonShows(partialOutage, "wal-stream:semi", "resync", shows)).toBe(true);
});

test("an idle client asks a replaced primary about a value that only its successor has", async () => {
  const shows: Shows = ({ events, operations }) => {
    const [promotion] = events("became-primary").filter(({ host }) => host !== "node-1");
    const told = operations.filter(
      ({ input, outcome, node }) => /^news-\d-2$/.test(input as string) && outcome === "ok" && node === promotion?.host,
    );
    return told.some(({ input }) =>
      operations.some((late) => late.op === "cas" && (late.input as string[])[0] === input && late.node === "node-1"),
    );
  };
  expect(await soonShows(idleClients, "wal-stream:semi", "promote", shows)).toBe(true);
});

test("an idle client uses a range that has moved", { tags: ["slow"] }, async () => {
  const shows: Shows = ({ events }) =>
    events("client-answered").some(
      ({ host, time }) =>
        host.startsWith("idle") &&
        events("shard-map-changed").some((move) => move.data["phase"] === "committed" && move.time < time),
    );
  expect(await soonShows(idleClients, "sharded:lease", "move-shard", shows)).toBe(true);
});

test("a coordinator resumes a move that its successor has taken up and not finished", { tags: ["slow"] }, async () => {
  const shows: Shows = ({ events, struck }) =>
    struck("pause").some((pause) =>
      events("shard-change-began")
        .filter(during(pause))
        .some(
          ({ data: { procedure } }) =>
            events("shard-change-began").some(
              ({ time, data }) => data["procedure"] === procedure && time < pause.from,
            ) &&
            events("shard-map-changed").some(({ time, data }) => data["procedure"] === procedure && time > pause.to),
        ),
    );
  expect(await soonShows(stretchedProcedure, "sharded:read-index", "move-shard", shows)).toBe(true);
});

test("two slow operators take turns at the steps of one upgrade", async () => {
  const shows: Shows = ({ events, struck }) => {
    const turns = events("operator-step")
      .map(({ host }) => host)
      .join(" ");
    return (
      struck("slow-link").every(({ hosts }) => hosts.every((host) => host.startsWith("operator-"))) &&
      /operator-1 .*operator-2 .*operator-1/.test(turns)
    );
  };
  expect(await soonShows(stretchedProcedure, "upgrade:semi", "upgrade-to-raft", shows)).toBe(true);
});

test("a replica is promoted between two steps of an upgrade", { tags: ["slow"] }, async () => {
  const shows: Shows = ({ events }) => {
    const [[frozen], [converted]] = [events("node-frozen"), events("protocol-changed")];
    return events("became-primary").some(during({ from: frozen?.time, to: converted?.time }));
  };
  expect(await soonShows(interruptedProcedure, "upgrade:async", "upgrade-to-raft", shows)).toBe(true);
});

test("a leader with a slow clock answers from its lease after late answers have ceased", async () => {
  const shows: Shows = ({ events, struck }) => {
    const [[cut], [late]] = [struck("partition"), struck("late-packets")];
    return (
      cut?.primary &&
      late !== undefined &&
      events("lease-read")
        .filter(during(cut))
        .some(({ host }) => cut.hosts.includes(host))
    );
  };
  expect(await soonShows(clocksAtTheirLimit, "raft:lease", "transfer-leader", shows)).toBe(true);
});

test("a replica that is cut off answers until its data may be too old, and refuses from then on", async () => {
  const shows: Shows = ({ operations, struck }) => {
    const [cut] = struck("partition");
    const reads = operations.filter(
      ({ fresh, node, invoked }) => fresh !== undefined && cut?.hosts.includes(node) && invoked > cut.from,
    );
    return reads[0]?.outcome === "ok" && reads.at(-1).error === "too-stale";
  };
  expect(await soonShows(clocksAtTheirLimit, "wal-stream:async", "promote", shows)).toBe(true);
});

test.each([
  ["raft:read-index", "disk-stall", "became-leader"],
  ["wal-stream:semi", "disk-stall", "became-primary"],
  ["shared-disk:careful", "late-packets", "epoch-claimed"],
])("on %s, a call that %s holds back outlasts a takeover", { tags: ["slow"] }, async (topology, kind, takeover) => {
  const shows: Shows = ({ faults, events }) =>
    faults.some(({ planned: { fault, lasts }, fate, strike }) => {
      if (fault.kind !== kind || fate !== "fired" || !strike.primary) return false;
      return events(takeover).some(
        during({ from: strike.from, to: strike.from + ("delay" in fault ? fault.delay : lasts) }),
      );
    });
  expect(await soonShows(slowDiskCall, topology, "promote", shows)).toBe(true);
});
