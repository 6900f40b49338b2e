import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { run, simulation } from "./support/simulate.ts";

describe("a machine's clocks", () => {
  test("a timer never fires before the machine's own clock has reached its deadline, even if the drift changes meanwhile", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: -200_000, max: 200_000 }),
        fc.integer({ min: -200_000, max: 200_000 }),
        fc.integer({ min: 0, max: 3_000_000_000 }),
        async (before, after, duration) => {
          const world = simulation();
          let waited = -1;
          const machine = world.host(
            "n1",
            async (host) => {
              const begin = host.clock.monotonic();
              await host.clock.sleep(duration);
              waited = host.clock.monotonic() - begin;
            },
            { clock: { driftPpm: before } },
          );
          world.at(SECOND, () => machine.clock.setDrift(after));
          await run(world);
          expect(waited).toBeGreaterThanOrEqual(duration);
        },
      ),
      { numRuns: 50 },
    );
  });

  test("timers on a fast clock fire early in true time; changing the drift moves neither clock", async () => {
    const world = simulation();
    let firedAt = 0;
    const machine = world.host(
      "n1",
      async (host) => {
        await host.clock.sleep(SECOND);
        firedAt = world.kernel.now;
      },
      { clock: { driftPpm: 100_000 } },
    );
    await run(world);
    expect(firedAt).toBeGreaterThan(0.9 * SECOND);
    expect(firedAt).toBeLessThan(0.95 * SECOND);
    const [mono, wall] = [machine.clock.monotonic(), machine.clock.wall()];
    machine.clock.setDrift(-5);
    expect([machine.clock.monotonic(), machine.clock.wall()]).toEqual([mono, wall]);
    machine.clock.stepWall(-1_000_000);
    expect(machine.clock.wall()).toBe(wall - 1_000_000);
    expect(machine.clock.monotonic()).toBe(mono);
    expect(() => machine.clock.setDrift(0.5)).toThrow(RangeError);
  });
});

describe("a machine's processors", () => {
  test("work beyond their capacity waits in a queue", async () => {
    const world = simulation();
    const finished: number[] = [];
    const machine = world.host(
      "n1",
      async (host) => {
        for (let job = 0; job < 6; job++) {
          host.spawn(`job-${job}`, async () => {
            await host.cpu(10 * MILLISECOND);
            finished.push(world.kernel.now);
          });
        }
        return Promise.resolve();
      },
      { processor: { cores: 2 } },
    );
    await run(world);
    const rounds = finished.map((time) => Math.round(time / (10 * MILLISECOND))).sort((a, b) => a - b);
    expect(rounds).toEqual([1, 1, 2, 2, 3, 3]);
    expect(machine.cpuTime).toBe(60 * MILLISECOND);
  });
});

describe("a suspended machine", () => {
  test("wakes with the monotonic clock and the timers that it had, and with the right wall clock", async () => {
    const sim = simulation();
    const seen: number[] = [];
    const machine = sim.host("a", async ({ clock }) => {
      const wall = clock.wall();
      await clock.sleep(SECOND);
      seen.push(clock.monotonic(), (clock.wall() - wall) * 1000, sim.kernel.now);
    });
    // A timer with a microsecond left must not come up again every microsecond.
    sim.at(SECOND - 1_000, () => machine.suspend());
    sim.at(10 * SECOND, () => machine.resume());
    const { events } = await run(sim);
    expect(seen.map((time) => Math.round(time / SECOND))).toEqual([1, 10, 10]);
    expect(events).toBeLessThan(20);
  });

  test("cannot tell from its wall clock either, if the hypervisor has stopped that too", async () => {
    const sim = simulation();
    let passed = 0;
    const machine = sim.host("a", async ({ clock }) => {
      const wall = clock.wall();
      await clock.sleep(SECOND);
      passed = (clock.wall() - wall) * 1000;
    });
    sim.at(MILLISECOND, () => machine.suspend("stops"));
    sim.at(10 * SECOND, () => machine.resume());
    await run(sim);
    expect(Math.round(passed / SECOND)).toBe(1);
  });

  test("has a running clock again if its process is killed", async () => {
    const sim = simulation();
    const machine = sim.host("a", ({ clock }) => clock.sleep(SECOND));
    sim.at(MILLISECOND, () => machine.suspend());
    sim.at(2 * MILLISECOND, () => machine.kill());
    sim.at(3 * MILLISECOND, () => machine.restart());
    await run(sim);
    expect(machine.mainFinished).toBe(true);
  });
});
