// @module-tag slow
import { describe, expect, it } from "vitest";
import type { Host } from "../../../host/host.ts";
import type { Connection } from "../../../host/network.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { firstDivergence } from "../../../sim/divergence.ts";
import type { Machine } from "../../../sim/machine.ts";
import { bridge, isolate, oneWay, partition, ring } from "../../../sim/network/partition.ts";
import type { Guard } from "../../../sim/network/rule.ts";
import type { SimulationOptions } from "../../../sim/simulation.ts";
import { StepLog } from "../../../sim/step-log.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { bytesToNumber, numberToBytes, World } from "./support/world.ts";

const NAMES = ["a", "b", "c", "d"];
const CHAOS = 10 * SECOND;

/**
 * Four nodes exchange streams, requests and datagrams while links fail and machines crash and pause. Then all faults
 * end. What an incarnation received on a connection must be a gapless prefix of what the other end sent.
 */
class Chaos {
  readonly world: World;
  readonly violations: string[] = [];
  delivered = 0;
  answered = 0;
  failures = new Map<string, number>();
  private readonly machines: Machine[] = [];
  private readonly guards: Guard[] = [];

  constructor(options: Partial<SimulationOptions>) {
    this.world = new World({ ...options, net: { connections: { receiveWindow: 4000, sendBuffer: 2000 } } });
    for (const name of NAMES) this.machines.push(this.world.host(name, (host) => this.node(host)));
    const random = this.world.simulation.kernel.random("nemesis");
    const inject = (): void => {
      const machine = random.pick(this.machines);
      const [one, two, ...rest] = random.shuffle(NAMES) as [string, string, ...string[]];
      const { network } = this.world;
      const faults: (() => Guard | undefined)[] = [
        () => network.addRule(partition([one, two], rest)),
        () => network.addRule(oneWay([one], [two])),
        () => network.addRule(isolate(one)),
        () => network.addRule(bridge([one], [two], rest)),
        () => network.addRule(ring(NAMES, 1)),
        () => network.clog({ host: one }),
        () => network.clog({ from: one, to: two }),
        () => network.override({}, { loss: 200_000 }),
        () => network.override({ host: one }, { duplication: 300_000, reordering: 300_000 }),
        () => network.override({}, { bandwidth: 200_000, latency: 20 * MILLISECOND }),
        () => {
          network.resetConnections(one, two);
          return undefined;
        },
        () => {
          machine.kill();
          return undefined;
        },
        () => {
          machine.powerLoss();
          return undefined;
        },
        () => {
          machine.pause();
          return undefined;
        },
      ];
      const guard = random.pick(faults)();
      if (guard !== undefined) this.guards.push(guard);
      if (random.chance(1, 3) && this.guards.length > 0)
        this.guards.splice(random.below(this.guards.length), 1)[0]?.remove();
      if (random.chance(1, 2)) this.revive();
      if (this.world.now < CHAOS) this.world.at(random.below(SECOND), inject);
    };
    this.world.at(SECOND / 10, inject);
    this.world.at(CHAOS + SECOND, () => {
      for (const guard of this.guards.splice(0)) guard.remove();
      this.revive();
    });
  }

  private revive(): void {
    for (const machine of this.machines) {
      if (!machine.running) machine.restart();
      machine.resume();
    }
  }

  private async node(host: Host): Promise<void> {
    host.net.serve(80, (request) => Promise.resolve(request));
    const listener = host.net.listen(90);
    host.spawn("acceptor", async () => {
      for (;;) {
        const connection = await listener.accept();
        host.spawn("reader", () => this.read(connection));
      }
    });
    const socket = host.net.bind(7000);
    host.spawn("gossip", async () => {
      for (;;) if ((await socket.receive()).bytes.length !== 4) this.violations.push("datagram not whole");
    });
    for (const other of NAMES) {
      if (other !== host.name) host.spawn(`to ${other}`, () => this.talk(host, other));
    }
    for (let n = 0; n < 100; n++) {
      for (const other of NAMES) socket.send({ host: other, port: 7000 }, numberToBytes(n));
      await host.clock.sleep(100 * MILLISECOND);
    }
  }

  private async talk(host: Host, other: string): Promise<void> {
    const random = host.random("talk");
    while (host.clock.monotonic() < CHAOS) {
      await host.clock.sleep(random.below(200 * MILLISECOND));
      await this.tolerate(async () => {
        const n = random.below(1000);
        const answer = await host.net.request({ host: other, port: 80 }, numberToBytes(n), { deadline: SECOND });
        this.answered++;
        if (bytesToNumber(answer) !== n) this.violations.push("wrong answer");
      });
      await this.tolerate(async () => {
        const connection = await host.net.connect({ host: other, port: 90 });
        for (let n = 0; n < 30; n++) await connection.send(numberToBytes(n, 4 + random.below(500)));
        connection.close();
      });
    }
  }

  private async read(connection: Connection): Promise<void> {
    let expected = 0;
    await this.tolerate(async () => {
      for (;;) {
        const message = await connection.receive();
        if (message === undefined) break;
        if (bytesToNumber(message) !== expected++) this.violations.push("out of order");
        this.delivered++;
      }
      connection.close();
    });
  }

  private async tolerate(action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (error) {
      if (!isNetworkError(error)) throw error;
      this.failures.set(error.code, (this.failures.get(error.code) ?? 0) + 1);
    }
  }
}

describe("a network with random faults", () => {
  it("delivers gapless streams, comes to rest after healing, and repeats exactly for the same seed", async () => {
    const seen = new Set<string>();
    const fingerprints = new Set<string>();
    for (let seed = 0; seed < 6; seed++) {
      const steps = [new StepLog(), new StepLog()];
      const results = [];
      for (const log of steps) {
        const chaos = new Chaos({ seed: String(seed), steps: log });
        // No goal: the run ends when nothing is pending, so a stream that hangs by a lost wake-up shows as a wait.
        results.push(await chaos.world.run({ deadline: 1500 * SECOND }));
        expect(chaos.violations).toEqual([]);
        expect(chaos.delivered).toBeGreaterThan(100);
        expect(chaos.answered).toBeGreaterThan(10);
        expect(results.at(-1)?.end).toBe("done");
        // A connection whose peer never answers again is given up after a quarter of an hour.
        expect(chaos.world.now).toBeLessThan(1000 * SECOND);
        const counters = chaos.world.network.counters();
        expect(counters.underWay).toBe(0);
        const stuck = chaos.world.network.waits().filter((wait) => wait.what.startsWith("room"));
        expect(stuck).toEqual([]);
        for (const [code] of chaos.failures) seen.add(code);
        for (const [cause, count] of Object.entries(counters.droppedBy)) if (count > 0) seen.add(cause);
      }
      expect(firstDivergence(steps[0] as StepLog, steps[1] as StepLog)).toBeUndefined();
      expect(results[0]?.fingerprint).toBe(results[1]?.fingerprint);
      fingerprints.add(results[0]?.fingerprint ?? "");
    }
    expect(fingerprints.size).toBe(6);
    for (const expected of ["ECONNRESET", "ECONNREFUSED", "ETIMEDOUT", "loss", "rule", "host-down", "port-closed"]) {
      expect(seen).toContain(expected);
    }
  });

  it("behaves the same with a trace", async () => {
    const kinds = new Set<string>();
    for (const seed of ["7", "8", "9"]) {
      const plain = await new Chaos({ seed }).world.run({ deadline: 1500 * SECOND });
      const trace = new RetainedTrace();
      const traced = await new Chaos({ seed, trace }).world.run({ deadline: 1500 * SECOND });
      expect(traced.fingerprint).toBe(plain.fingerprint);
      for (const record of trace.records) kinds.add(record.data.kind);
    }
    for (const kind of ["message-sent", "message-held", "message-delivered", "message-dropped"]) {
      expect(kinds).toContain(kind);
    }
    for (const kind of ["connection-opened", "connection-closed", "connection-reset"]) {
      expect(kinds).toContain(kind);
    }
  });
});
