// @module-tag posix
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { simulate } from "../../../programs/node/index.ts";
import { failureOf, folderWith, outputOf, script, valueIn } from "./support/programs.ts";

const realOutput = ({ file }: { file: string }): string[] =>
  execFileSync(process.execPath, [file], { encoding: "utf8" }).trimEnd().split("\n");

test(
  "ticks, microtasks, immediates, timers, contexts and the end of a process come in Node's order",
  { tags: ["slow"] },
  async () => {
    const node = script(`
    const { log } = console, storage = new (require("node:async_hooks").AsyncLocalStorage)();
    const chain = (n) => (n > 0 ? process.nextTick(() => Promise.resolve().then(() => chain(n - 1))) : log("chain"));
    process.on("uncaughtException", (error, origin) => log(error.message, origin));
    process.once("beforeExit", () => setTimeout(log, 1, "once more")).on("exit", (code) => log("exit", code));
    setInterval(() => log("never"), 1e6).unref();
    const later = () => {
      storage.run("context", () => setTimeout(() => log("first", storage.getStore()), 20));
      setTimeout(() => { process.nextTick(() => { throw new Error("tick") }) }, 20);
      setTimeout(() => Promise.reject(new Error("rejection")), 20);
      clearTimeout(+setTimeout(log, 20, "cleared"));
    };
    setTimeout(() => {
      setImmediate(log, "immediate");
      setImmediate(later);
      Promise.resolve().then(() => log("microtask"));
      process.nextTick(log, "tick");
      chain(1000);
    }, 1);`);
    const real = realOutput(node);
    await simulate({ seeds: 10, nodes: { a: node } }, async (sim) => {
      await sim.exited("a");
      expect(sim.output("a")).toEqual(real);
    });
  },
);

test("compression, hashing, blobs and real files give Node's results", { tags: ["slow"] }, async () => {
  const node = script(
    `import { createReadStream, promises as fs, writeSync } from "node:fs";
    import { scrypt } from "node:crypto"; import { promisify } from "node:util"; import zlib from "node:zlib";
    import { setInterval } from "node:timers/promises";
    console.log((await promisify(zlib.gunzip)(await promisify(zlib.gzip)("x".repeat(1e5)))).length);
    console.log(String(await promisify(zlib.brotliDecompress)(zlib.brotliCompressSync("brotli"))));
    await promisify(zlib.inflate)("damaged").catch(({ code }) => console.log(code));
    console.log((await promisify(scrypt)("a", "b", 4)).toString("hex"), await new Response(new Blob(["blob"]).stream()).text());
    console.log(Buffer.from(await crypto.subtle.digest("SHA-256", Buffer.from("a"))).toString("hex"));
    const handle = await fs.open(import.meta.filename);
    console.log((await handle.stat()).size, (await handle.readFile()).length, await handle.close());
    console.log((await createReadStream(import.meta.filename).toArray()).length, await fs.readdir(import.meta.dirname));
    for await (const tick of setInterval(1, "tick")) { writeSync(1, tick + "\\n"); break; }`,
    "main.mjs",
  );
  expect(await outputOf(node)).toEqual(realOutput(node));
});

test("clocks, chance and the machine depend on the seed alone", { tags: ["slow"] }, async () => {
  const node = script(`
    const crypto = require("node:crypto"), os = require("node:os");
    setTimeout(() => {
      console.log(new Date().toISOString().slice(0, 19), Math.round(performance.now() / 1000), Math.round(process.uptime()));
      console.log(new Intl.DateTimeFormat("en", { timeZone: "UTC" }).format(), Buffer.allocUnsafe(4).join(""));
      console.log(Math.random(), crypto.randomUUID(), crypto.randomBytes(4), crypto.randomInt(1e9), process.hrtime());
      console.log(performance.timeOrigin, performance.mark("m").startTime, process.memoryUsage().rss, os.freemem(), os.uptime());
    }, 60_000);`);
  const first = await outputOf(node);
  expect(first.slice(0, 2)).toEqual(["2026-01-01T00:01:00 60 60", "1/1/2026 0000"]);
  expect(await outputOf(node)).toEqual(first);
  expect((await outputOf(node, { seed: 2 }))[2]).not.toBe(first[2]);
});

test("timers that were kept before the test run in simulated time too", async () => {
  const real = { setTimeout, setInterval, setImmediate, clearTimeout };
  const seen = await valueIn(async (sim) => {
    const events: unknown[] = [];
    const note = (name: string) => events.push(name, Math.round(performance.now() / 60_000));
    real.setImmediate(note, "immediate");
    const [cleared, refreshed] = [
      real.setTimeout(note, 120_000, "cleared"),
      real.setTimeout(note, 120_000, "refreshed"),
    ];
    const interval = real.setInterval(note, 70_000, "interval");
    await sim.sleep(60_000);
    real.clearTimeout(cleared);
    refreshed.refresh();
    await sim.sleep(100_000);
    clearInterval(interval);
    await sim.sleep(200_000);
    return events;
  });
  expect(seen).toEqual(["immediate", 0, "interval", 1, "interval", 2, "refreshed", 3]);
});

test(
  "an immediate that was kept before the test stays simulated, wherever real I/O gets its turn",
  { tags: ["slow"] },
  async () => {
    const real = { setImmediate };
    const places = await valueIn(
      async (sim) => {
        const seen = new Set<string>();
        for (let round = 0; round < 500; round++) {
          real.setImmediate(() => seen.add(process.pid === 1001 ? "simulated" : "real"));
          await sim.sleep(sim.random.between(1, 3));
          if (sim.random.chance(1, 2)) await sim.exited("a");
        }
        return [...seen];
      },
      { nodes: { a: script("") } },
    );
    expect(places).toEqual(["simulated"]);
  },
);

test("vitest's own waiting works in simulated time", async () => {
  await simulate({ seeds: 1, nodes: {} }, async () => {
    await expect.poll(() => performance.now(), { interval: 60_000, timeout: 200_000 }).toBeGreaterThan(100_000);
  });
});

test("a step of one node's clock leaves the others alone", { tags: ["slow"] }, async () => {
  const node = script(`setTimeout(() => console.log(new Date().getUTCFullYear()), 2000)`);
  const years = await valueIn(
    async (sim) => {
      sim.stepClock("b", -3_600_000);
      await sim.sleep(2000);
      return [...sim.output("a"), ...sim.output("b")];
    },
    { nodes: { a: node, b: node } },
  );
  expect(years).toEqual(["2026", "2025"]);
});

test("a signal reaches its listener, and ends a process that has none", { tags: ["slow"] }, async () => {
  const nodes = {
    a: script(
      `setInterval(() => {}, 1000); process.on("SIGTERM", () => { console.log("bye"); process.exit(); console.log("late") })`,
    ),
    b: script(`setInterval(() => {}, 1000)`),
  };
  const ends = await valueIn(
    async (sim) => {
      for (const name of ["a", "b"]) sim.kill(name, "SIGTERM");
      return [await sim.exited("a"), await sim.exited("b"), sim.output("a")];
    },
    { nodes },
  );
  expect(ends).toEqual([0, 143, ["bye"]]);
});

test("a crash or an exit code fails the test, unless the node is to be restarted", async () => {
  const node = script(`console.log("up"); setTimeout(() => { process.exitCode = 3 }, 1500)`);
  expect((await failureOf(outputOf(node))).message).toContain("a exited with code 3");
  const report = await simulate({ seeds: 1, nodes: { a: node }, onCrash: "restart" }, async (sim) => {
    await sim.sleep(5000);
    expect(sim.output("a")).toEqual(["up", "up", "up"]);
  });
  expect(report.crashes).toBe(2);
});

test.each([
  [`require("missing")`, /a crashed: Cannot find module 'missing'/],
  [`\nlet a = ;`, /a crashed: SyntaxError: .*main\.cjs:2\)/],
  [`process.exit(2)`, /a exited with code 2/],
])("a program that cannot start fails the test, although crashes are tolerated: %j", async (source, reason) => {
  expect((await failureOf(outputOf(script(source), { onCrash: "restart" }))).message).toMatch(reason);
});

test("a program that kills itself has failed, and does not say goodbye", async () => {
  const node = script(`process.on("exit", () => console.log("bye")); setTimeout(process.kill, 1, process.pid, 9)`);
  const { message } = await failureOf(outputOf(node));
  expect([message.includes("a exited with code 137"), message.includes("bye")]).toEqual([true, false]);
});

test("parseArgs reads the arguments of the program", async () => {
  const node = script(
    `console.log(require("node:util").parseArgs({ options: { port: { type: "string" } } }).values.port)`,
  );
  expect(await outputOf({ ...node, args: ["--port", "81"] })).toEqual(["81"]);
});

test("a kill keeps all files, and a power loss only what was synced", { tags: ["slow"] }, async () => {
  const node = script(`
    const fs = require("node:fs");
    console.log(["synced", "unsynced"].map((name) => fs.existsSync(name) && fs.readFileSync(name, "utf8")).join());
    fs.promises.writeFile("synced", "yes", { flush: true }).then(() => fs.promises.writeFile("unsynced", "yes"));`);
  const seen = new Set<string>();
  await simulate({ seeds: 12, nodes: { a: node } }, async (sim) => {
    await sim.restart("a");
    sim.powerLoss("a");
    await sim.restart("a");
    const [empty, afterExit, afterPowerLoss = ""] = sim.output("a");
    expect([empty, afterExit]).toEqual(["false,false", "yes,yes"]);
    seen.add(afterPowerLoss.replace(/,(?!yes).*/, ",lost"));
  });
  expect(seen).toContain("yes,lost");
});

test("a folder of the project can lie on the simulated disk, and a process that has exited changes nothing", async () => {
  const folder = folderWith({
    "main.cjs": `const fs = require("node:fs"); console.log(fs.readdirSync("db").join(), fs.readFileSync("config", "utf8"));
      fs.writeFileSync("db/one", ""); try { process.exit() } catch { fs.writeFileSync("db/two", "") }`,
    config: "real",
  });
  const nodes = { a: { file: join(folder, "main.cjs"), cwd: folder, disk: join(folder, "db") } };
  expect(await valueIn((sim) => sim.restart("a").then(() => sim.output("a")), { nodes })).toEqual([
    " real",
    "one real",
  ]);
  expect(existsSync(join(folder, "db"))).toBe(false);
});

test("50,000 timers fire in the order of their deadlines", { tags: ["slow"] }, async () => {
  const node = script(`
    let [last, inOrder] = [0, 0];
    for (let count = 0; count < 50_000; count++) {
      const delay = 1 + ((count * 4_999) % 30_000);
      setTimeout(() => { inOrder += delay >= last; last = delay }, delay);
    }
    process.on("exit", () => console.log(inOrder));`);
  expect(await outputOf(node)).toEqual(["50000"]);
});

test("each node has the time zone of its variable TZ, and the test has UTC", async () => {
  const node = script(`setInterval(() => console.log(new Date().getHours()), 600)`);
  const nodes = { a: { ...node, env: { TZ: "Asia/Tokyo" } }, b: { ...node, env: { TZ: "America/Lima" } } };
  const seen = await valueIn((sim) => [sim.output("a"), sim.output("b"), new Date(0).getTimezoneOffset()], { nodes });
  expect(seen).toEqual([["9"], ["19"], 0]);
});

test(
  "with crashes ignored, a program that cannot start fails the test unless that asks for its exit code",
  { tags: ["slow"] },
  async () => {
    const options = { nodes: { a: script(`require("missing")`) }, onCrash: "ignore" } as const;
    expect(await valueIn((sim) => sim.exited("a"), options)).toBe(1);
    for (const run of [() => undefined, () => fetch("http://a")]) {
      expect((await failureOf(valueIn(run, options))).message).toContain("a crashed: Cannot find module 'missing'");
    }
  },
);
