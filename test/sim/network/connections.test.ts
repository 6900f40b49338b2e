import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Host } from "../../../host/host.ts";
import type { Connection } from "../../../host/network.ts";
import type { Machine } from "../../../sim/machine.ts";
import { deliverAfter, PASS } from "../../../sim/network/rule.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../host/time.ts";
import { bytesOf, bytesToNumber, codeOf, numberToBytes, World } from "./support/world.ts";

const SERVER = { host: "server", port: 80 };

/** Accepts connections and handles each one in the same way. */
function serving(use: (connection: Connection, host: Host) => Promise<void>) {
  return async (host: Host): Promise<void> => {
    const listener = host.net.listen(80);
    for (;;) {
      const connection = await listener.accept();
      host.spawn("connection", () => use(connection, host));
    }
  };
}

async function readAll(connection: Connection): Promise<number[]> {
  const read: number[] = [];
  for (;;) {
    const message = await connection.receive();
    if (message === undefined) return read;
    read.push(bytesToNumber(message));
  }
}

describe("connections", () => {
  it("take one round trip to open, and half of one to deliver a message", async () => {
    const world = new World({ net: { profile: "cross-region" } });
    const at: Record<string, number> = {};
    world.host(
      "server",
      serving(async (connection) => {
        at["accepted"] = world.now;
        await connection.receive();
        at["received"] = world.now;
      }),
    );
    world.host("client", async (host) => {
      await host.clock.sleep(SECOND);
      at["begun"] = world.now;
      const connection = await host.net.connect(SERVER);
      at["connected"] = world.now;
      await connection.send(bytesOf(1));
    });
    await world.run();
    const latency = 35 * MILLISECOND;
    const took = (from: string, to: string): number => ((at[to] ?? 0) - (at[from] ?? 0)) / latency;
    expect(took("begun", "connected")).toBeGreaterThan(2);
    expect(took("begun", "connected")).toBeLessThan(4);
    expect(took("connected", "accepted")).toBeGreaterThan(1);
    expect(took("connected", "received")).toBeGreaterThan(1);
    expect(took("connected", "received")).toBeLessThan(2.5);
  });

  it(
    "deliver messages once and in order, even if links lose, duplicate and reorder packets",
    { tags: ["slow"] },
    async () => {
      const rates = fc.record({
        seed: fc.integer({ min: 0, max: 1_000_000 }),
        loss: fc.integer({ min: 0, max: 250_000 }),
        duplication: fc.integer({ min: 0, max: 300_000 }),
        reordering: fc.integer({ min: 0, max: 500_000 }),
        count: fc.integer({ min: 1, max: 60 }),
        size: fc.integer({ min: 4, max: 3000 }),
        window: fc.integer({ min: 1, max: 20_000 }),
      });
      let lost = 0;
      let repeated = 0;
      await fc.assert(
        fc.asyncProperty(rates, async ({ seed, loss, duplication, reordering, count, size, window }) => {
          const connections = { receiveWindow: window, sendBuffer: window, timeout: 300 * SECOND, attempts: 8 };
          const world = new World({ seed: String(seed), net: { connections } });
          world.network.override({}, { loss, duplication, reordering });
          let forth: number[] = [];
          const back: number[] = [];
          world.host(
            "server",
            serving(async (connection, host) => {
              const reading = readAll(connection).then((all) => {
                forth = all;
              });
              for (let n = 0; n < count; n++) {
                await connection.send(numberToBytes(n, size));
                if (n % 7 === 0) await host.clock.sleep(MILLISECOND);
              }
              await reading;
              connection.close();
            }),
          );
          world.host("client", async (host) => {
            await host.clock.sleep(10 * MILLISECOND);
            const connection = await host.net.connect(SERVER);
            host.spawn("sender", async () => {
              for (let n = 0; n < count; n++) await connection.send(numberToBytes(n, size));
              for (let n = 0; n < count; n++) back.push(bytesToNumber(await connection.receive()));
              connection.close();
            });
          });
          await world.run();
          const expected = Array.from({ length: count }, (_, n) => n);
          expect(forth).toEqual(expected);
          expect(back).toEqual(expected);
          const counters = world.network.counters();
          expect(counters.underWay).toBe(0);
          lost += counters.droppedBy.loss;
          repeated += counters.duplicated;
        }),
        { numRuns: 150 },
      );
      expect(lost).toBeGreaterThan(300);
      expect(repeated).toBeGreaterThan(300);
    },
  );

  it("copy messages, so that later changes by the sender have no effect", async () => {
    const world = new World();
    world.network.override({}, { duplication: 1_000_000 });
    const sent = bytesOf(1, 2);
    const got: number[][] = [];
    world.host(
      "server",
      serving(async (connection) => {
        const message = await connection.receive();
        got.push([...(message ?? [])]);
        message?.fill(9);
        const second = await connection.receive();
        got.push([...(second ?? [])]);
      }),
    );
    world.host("client", async (host) => {
      const connection = await host.net.connect(SERVER);
      void connection.send(sent);
      sent.fill(7);
      void connection.send(sent);
      await host.clock.sleep(SECOND);
      expect([...sent]).toEqual([7, 7]);
    });
    await world.run();
    expect(got).toEqual([
      [1, 2],
      [7, 7],
    ]);
  });

  it("need one kernel event per message if nothing is lost", async () => {
    const events = async (count: number): Promise<number> => {
      const world = new World();
      world.host(
        "server",
        serving(async (connection) => {
          await readAll(connection);
          connection.close();
        }),
      );
      world.host("client", async (host) => {
        const connection = await host.net.connect(SERVER);
        for (let n = 0; n < count; n++) await connection.send(numberToBytes(n));
        connection.close();
      });
      return (await world.run()).events;
    };
    expect((await events(1000)) - (await events(0))).toBe(1000);
  });

  it("retransmit early if later segments are acknowledged, and otherwise after a timeout", async () => {
    const delayOf = async (after: number): Promise<number> => {
      const world = new World();
      let dropNext = false;
      world.network.addRule((packet) => {
        if (packet.kind !== "data" || !dropNext) return { fate: "pass" };
        dropNext = false;
        return { fate: "drop" };
      });
      let sentAt = 0;
      let receivedAt = 0;
      world.host(
        "server",
        serving(async (connection) => {
          for (let n = 0; n <= after; n++) await connection.receive();
          receivedAt = world.now;
        }),
      );
      world.host("client", async (host) => {
        const connection = await host.net.connect(SERVER);
        dropNext = true;
        sentAt = world.now;
        for (let n = 0; n <= after; n++) await connection.send(numberToBytes(n));
      });
      await world.run();
      return receivedAt - sentAt;
    };
    expect(await delayOf(3)).toBeLessThan(20 * MILLISECOND);
    const alone = await delayOf(0);
    expect(alone).toBeGreaterThan(200 * MILLISECOND);
    expect(alone).toBeLessThan(210 * MILLISECOND);
  });

  it("block a sender whose peer does not read", async () => {
    const world = new World({ net: { connections: { sendBuffer: 20_000, receiveWindow: 50_000 } } });
    let sent = 0;
    let sentWhileIdle = 0;
    let read: number[] = [];
    world.host(
      "server",
      serving(async (connection, host) => {
        await host.clock.sleep(10 * SECOND);
        sentWhileIdle = sent;
        read = await readAll(connection);
      }),
    );
    world.host("client", async (host) => {
      const connection = await host.net.connect(SERVER);
      for (; sent < 500; sent++) await connection.send(numberToBytes(sent, 1000));
      connection.close();
    });
    await world.run();
    // A message has 1,054 bytes with headers, so 48 messages fill the window and 19 the buffer.
    expect(sentWhileIdle).toBeGreaterThan(60);
    expect(sentWhileIdle).toBeLessThan(75);
    expect(read).toEqual(Array.from({ length: 500 }, (_, n) => n));
  });

  it("are limited by the bandwidth, and by one window per round trip", async () => {
    const rateOf = async (bandwidth: number, receiveWindow: number): Promise<number> => {
      const world = new World({ net: { profile: "region", connections: { receiveWindow } } });
      world.network.override({}, { bandwidth });
      let begun = 0;
      let ended = 0;
      world.host(
        "server",
        serving(async (connection) => {
          await readAll(connection);
          ended = world.now;
        }),
      );
      world.host("client", async (host) => {
        const connection = await host.net.connect(SERVER);
        begun = world.now;
        for (let n = 0; n < 100; n++) await connection.send(numberToBytes(n, 10_000));
        connection.close();
      });
      await world.run();
      return 1_000_000 / ((ended - begun) / SECOND);
    };
    const narrow = await rateOf(1_000_000, 1 << 20);
    expect(narrow).toBeGreaterThan(950_000);
    expect(narrow).toBeLessThan(1_000_000);
    // 20 KB per 1.2 ms is less than 17 MB/s.
    const windowed = await rateOf(1_000_000_000, 20_000);
    expect(windowed).toBeGreaterThan(4_000_000);
    expect(windowed).toBeLessThan(30_000_000);
    expect(await rateOf(1_000_000_000, 1 << 20)).toBeGreaterThan(100_000_000);
  });

  it("begin with a small window, which grows to 3 MiB while the peer reads", { tags: ["slow"] }, async () => {
    const world = new World({ net: { profile: "cross-region" } });
    const arrivals: number[] = [];
    world.host(
      "server",
      serving(async (connection) => {
        while ((await connection.receive()) !== undefined) arrivals.push(world.now);
      }),
    );
    world.host("client", async (host) => {
      const connection = await host.net.connect(SERVER);
      for (let n = 0; n < 1_000; n++) await connection.send(numberToBytes(n, 32_000));
      connection.close();
    });
    await world.run();
    const rateBetween = (from: number, to: number): number =>
      ((to - from) * 32_000 * SECOND) / ((arrivals[to] as number) - (arrivals[from] as number));
    expect(rateBetween(0, 20)).toBeLessThan(5_000_000);
    // 3 MiB in each round trip of 74 ms are 42 MB/s.
    expect(rateBetween(400, 999)).toBeGreaterThan(35_000_000);
    expect(rateBetween(400, 999)).toBeLessThan(50_000_000);
  });

  /** Returns the round trips of 74 ms until the last of some messages has arrived on a new connection. */
  async function countRoundTrips(sizes: readonly number[]): Promise<number> {
    const world = new World({ net: { profile: "cross-region" } });
    let sentAt = 0;
    let receivedAt = 0;
    world.host(
      "server",
      serving(async (connection) => {
        while ((await connection.receive()) !== undefined) receivedAt = world.now;
      }),
    );
    world.host("client", async (host) => {
      const connection = await host.net.connect(SERVER);
      sentAt = world.now;
      for (const size of sizes) await connection.send(new Uint8Array(size));
      connection.close();
    });
    await world.run();
    return (receivedAt - sentAt) / (74 * MILLISECOND);
  }

  it("send one message at once although it exceeds the window, but not the same bytes in several", async () => {
    expect(await countRoundTrips([256_000])).toBeLessThan(1);
    expect(await countRoundTrips([64_000, 64_000, 64_000, 64_000])).toBeGreaterThan(1);
  });

  it("have no congestion window, which would hold back all but the first ten segments", async () => {
    expect(await countRoundTrips(Array.from({ length: 40 }, () => 1_400))).toBeLessThan(1);
  });

  it("need more round trips for a large message than for a small one if frames are lost", async () => {
    const medianDelay = async (bytes: number): Promise<number> => {
      const world = new World({ net: { profile: "cross-region" } });
      world.network.override({}, { loss: 100_000 });
      const delays: number[] = [];
      let sentAt = 0;
      world.host(
        "server",
        serving(async (connection) => {
          while ((await connection.receive()) !== undefined) delays.push(world.now - sentAt);
        }),
      );
      world.host("client", async (host) => {
        const connection = await host.net.connect(SERVER);
        for (let n = 0; n < 21; n++) {
          await host.clock.sleep(10 * SECOND);
          sentAt = world.now;
          await connection.send(numberToBytes(n, bytes));
        }
        connection.close();
      });
      await world.run();
      return delays.sort((a, b) => a - b)[10] as number;
    };
    expect(await medianDelay(1_000)).toBeLessThan(50 * MILLISECOND);
    expect(await medianDelay(60_000)).toBeGreaterThan(100 * MILLISECOND);
  });

  it("still deliver data of a closed end while the other end keeps sending", async () => {
    const world = new World();
    let read: number[] = [];
    let code = "";
    world.host(
      "server",
      serving(async (connection) => {
        for (let n = 0; n < 50; n++) void connection.send(numberToBytes(n, 5000));
        connection.close();
        await Promise.resolve();
      }),
    );
    world.host("client", async (host) => {
      const connection = await host.net.connect(SERVER);
      host.spawn("chatter", async () => {
        code = await codeOf(
          (async () => {
            for (;;) {
              await connection.send(bytesOf(1, 1, 1, 1));
              await host.clock.sleep(50 * MICROSECOND);
            }
          })(),
        );
      });
      read = await readAll(connection);
    });
    await world.run();
    expect(read).toEqual(Array.from({ length: 50 }, (_, n) => n));
    expect(code).toBe("ECONNRESET");
  });

  it("are refused by closed ports, time out without an answer, and cannot reach unknown hosts", async () => {
    const world = new World();
    const found: Record<string, [code: string, seconds: number]> = {};
    world.host("idle");
    world.host("dead").powerLoss();
    world.host("cut");
    world.network.addRule((packet) => (packet.to === "cut" ? { fate: "drop" } : { fate: "pass" }));
    world.host("deaf");
    world.network.addRule((packet) => (packet.from === "deaf" ? { fate: "drop" } : { fate: "pass" }));
    for (const target of ["idle", "dead", "cut", "deaf", "nowhere"]) {
      world.host(`to-${target}`, async (host) => {
        const code = await codeOf(host.net.connect({ host: target, port: 80 }));
        found[target] = [code, world.now / SECOND];
      });
    }
    await world.run();
    // ip-sysctl, tcp_syn_retries: an attempt is given up after 131 seconds.
    const expected: [string, string, number, number][] = [
      ["idle", "ECONNREFUSED", 0.0001, 0.02],
      ["dead", "ETIMEDOUT", 131, 131.1],
      ["cut", "ETIMEDOUT", 131, 131.1],
      ["deaf", "ETIMEDOUT", 131, 131.1],
      ["nowhere", "EHOSTUNREACH", 0.0001, 0.02],
    ];
    for (const [target, code, min, max] of expected) {
      const [foundCode, after] = found[target] ?? ["", 0];
      expect([target, foundCode]).toEqual([target, code]);
      expect(after).toBeGreaterThanOrEqual(min);
      expect(after).toBeLessThan(max);
    }
  });

  it("repeat a SYN five times after a second, and then double the time (tcp_syn_linear_timeouts)", async () => {
    const world = new World();
    const seconds: number[] = [];
    world.host("server");
    world.network.addRule(() => {
      seconds.push(Math.round(world.now / SECOND));
      return { fate: "drop" };
    });
    world.host("client", async (host) => void (await codeOf(host.net.connect(SERVER))));
    await world.run();
    expect(seconds).toEqual([0, 1, 2, 3, 4, 5, 7, 11, 19, 35, 67]);
  });

  it("survive lost handshake packets", async () => {
    for (const kind of ["syn", "syn-ack", "ack"] as const) {
      const world = new World();
      let dropped = 0;
      world.network.addRule((packet) => {
        if (packet.kind !== kind || dropped > 0) return { fate: "pass" };
        dropped++;
        return { fate: "drop" };
      });
      let read: number[] = [];
      world.host(
        "server",
        serving(async (connection) => {
          read = await readAll(connection);
        }),
      );
      world.host("client", async (host) => {
        const connection = await host.net.connect(SERVER);
        await connection.send(numberToBytes(4));
        connection.close();
      });
      await world.run();
      expect([kind, dropped, read]).toEqual([kind, 1, [4]]);
      expect(world.now).toBeLessThan(1.1 * SECOND);
    }
  });

  it("fill the backlog until they are accepted; further attempts are ignored", async () => {
    const world = new World({ net: { connections: { backlog: 2 } } });
    const codes: string[] = [];
    world.host("server", async (host) => {
      host.net.listen(80);
      await host.clock.sleep(200 * SECOND);
    });
    for (const name of ["a", "b", "c"]) {
      world.host(name, async (host) => {
        await host.clock.sleep(MILLISECOND);
        codes.push(await codeOf(host.net.connect(SERVER)));
      });
    }
    await world.run();
    expect(codes).toEqual(["fulfilled", "fulfilled", "ETIMEDOUT"]);
  });

  it("leave the backlog if the client gives up", async () => {
    const ends: ((world: World, client: Machine) => void)[] = [
      // The answer arrives after the client has given up.
      (world) => world.network.addRule((packet) => (packet.to === "a" ? deliverAfter(7 * SECOND) : PASS)),
      // The answer arrives when the client's machine is off, or has restarted without a memory of the connection.
      (world, client) => {
        world.network.addRule((packet) => (packet.to === "a" ? deliverAfter(SECOND) : PASS));
        world.at(SECOND / 2, () => {
          client.powerLoss();
        });
      },
      (world, client) => {
        world.network.addRule((packet) => (packet.to === "a" ? deliverAfter(SECOND) : PASS));
        world.at(SECOND / 2, () => {
          client.kill();
        });
      },
    ];
    for (const end of ends) {
      const world = new World({ net: { connections: { backlog: 1, attempts: 0 } } });
      world.host("server", async (host) => {
        host.net.listen(80);
        await host.clock.sleep(30 * SECOND);
      });
      const client = world.host("a", async (host) => {
        await host.clock.sleep(MILLISECOND);
        expect(await codeOf(host.net.connect(SERVER))).toBe("ETIMEDOUT");
      });
      let code = "";
      world.host("b", async (host) => {
        await host.clock.sleep(15 * SECOND);
        code = await codeOf(host.net.connect(SERVER));
      });
      end(world, client);
      await world.run();
      expect(code).toBe("fulfilled");
    }
  });
});
