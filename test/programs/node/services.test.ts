// @module-tag posix
import type { webcrypto } from "node:crypto";
import dns from "node:dns";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate } from "../../../programs/node/index.ts";
import { failureOf, outputOf, script, valueIn } from "./support/programs.ts";

const LIBRARY = join(import.meta.dirname, "../../../library");
const ENGINE = JSON.stringify(join(LIBRARY, "engine/index.ts"));

describe("our engine in a node", { tags: ["slow"] }, () => {
  it("refuses a second open of a database until the first is closed, and opens another one meanwhile", async () => {
    const program = `
      import { onDisk, openDatabase } from ${ENGINE};
      const open = (path) => openDatabase(onDisk(path));
      const first = await open("/data/a");
      console.log(await open("/data/a").catch((error) => error.name));
      await open("/data/b");
      await first.close();
      await open("/data/c"); // It gets the descriptor that held the first lock.
      await open("/data/a");
      console.log("opened again");
      process.exit();`;
    expect(await outputOf(script(program, "main.mjs"))).toEqual(["DatabaseLockedError", "opened again"]);
  });

  it.each(["kill", "powerLoss"] as const)(
    "replaces classic-level, and keeps data but no lock at a %s",
    async (fault) => {
      const db = script(`
      const level = new (require("classic-level").ClassicLevel)("/data/db");
      level.get("starts").then(async (starts = "") => {
        await level.put("starts", starts + "x", { sync: true });
        require("node:http").createServer((_, response) => response.end(starts)).listen(80);
      });`);
      const modules = { "classic-level": join(LIBRARY, "abstract-level/faultline-level.ts") };
      await simulate({ seeds: 2, nodes: { db }, modules }, async (sim) => {
        sim[fault]("db");
        await sim.restart("db");
        expect(await (await fetch("http://db/")).text()).toBe("x");
      });
    },
  );
});

it("refuses flock with a command to run, like any other program", async () => {
  const program = script(`require("node:child_process").spawn("flock", ["/data/lock", "true"]);`);
  expect((await failureOf(outputOf(program))).message).toContain("child processes are not simulated");
});

describe("crypto.subtle", () => {
  /** Derives a key from a password and signs with it, as SCRAM does, and then makes mistakes. */
  async function usePassword(): Promise<unknown[]> {
    const { subtle } = crypto;
    const [salt, text] = [Buffer.from("--salt").subarray(2), Buffer.from("Client Key")];
    const password = await subtle.importKey("raw", Buffer.from("pencil"), "PBKDF2", false, ["deriveBits"]);
    const derive = (bits: number): Promise<ArrayBuffer> =>
      subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt, iterations: 64 }, password, bits);
    const hmac = { name: "HMAC", hash: { name: "SHA-512" } };
    const key = await subtle.importKey("raw", await derive(256), hmac, false, ["sign", "verify"]);
    const signature = await subtle.sign("hmac", key, text);
    const nameOf = (error: unknown): string => (error as Error).name;
    return [
      Buffer.from(signature).toString("hex"),
      await subtle.verify(hmac, key, signature, text),
      await subtle.verify(hmac, key, signature, salt),
      await subtle.sign("HMAC", password, text).catch(nameOf),
      await derive(7).catch(nameOf),
    ];
  }

  it("gives Node's results and errors for HMAC and PBKDF2", async () => {
    expect(await valueIn(usePassword)).toEqual(await usePassword());
  });

  const rsa = { modulusLength: 1_025, publicExponent: Uint8Array.of(1, 0, 1) };
  it.each([
    ["sign", { name: "HMAC" }],
    ["sign", { name: "Ed25519" }],
    ...["P-256", "P-384", "P-521"].map((namedCurve) => ["sign", { name: "ECDSA", namedCurve }] as const),
    ["sign", { name: "RSA-PSS", ...rsa, saltLength: 20 }],
    ["encrypt", { name: "RSA-OAEP", ...rsa, label: Uint8Array.of(7) }],
    ["encrypt", { name: "AES-GCM", length: 256, iv: new Uint8Array(12) }],
  ] as const)("can %s by the seed, and real Node accepts the result: %o", { tags: ["slow"] }, async (use, given) => {
    const [algorithm, text] = [{ ...given, hash: "SHA-384" }, Buffer.from("text")];
    const work = async () => {
      const made = await crypto.subtle.generateKey(algorithm, false, [use, use === "sign" ? "verify" : "decrypt"]);
      const pair: webcrypto.CryptoKeyPair = "publicKey" in made ? made : { publicKey: made, privateKey: made };
      const reused = Buffer.from(text);
      const result = crypto.subtle[use](algorithm, use === "sign" ? pair.privateKey : pair.publicKey, reused);
      reused.fill(0);
      return { ...pair, bytes: Buffer.from(await result) };
    };
    const [{ publicKey, privateKey, bytes }, again] = [await valueIn(work), await valueIn(work)];
    const isValid =
      use === "sign"
        ? await crypto.subtle.verify(algorithm, publicKey, bytes, text)
        : text.equals(Buffer.from(await crypto.subtle.decrypt(algorithm, privateKey, bytes)));
    expect([isValid, again.bytes]).toEqual([true, bytes]);
    expect((await valueIn(work, { seed: 2 })).bytes).not.toEqual(bytes);
  });
});

it("answers DNS queries with the simulated machines, and leaves the real name servers alone", async () => {
  const servers = dns.getServers();
  const a = script(`const dns = require("node:dns"), resolver = new dns.promises.Resolver();
    dns.setServers(["127.0.0.1:5353"]);
    dns.resolve("a.", async (_, [address]) => {
      const cancelled = resolver.resolve4("a");
      resolver.cancel();
      const queries = [resolver.reverse(address), resolver.resolve6("a"), dns.promises.resolveSrv("_http._tcp.a")];
      const answers = await Promise.all([...queries, cancelled].map((each) => each.catch(({ code }) => code)));
      console.log([address, ...answers, dns.promises.getServers()].join(" "));
    });`);
  expect(await outputOf(a)).toEqual(["192.0.2.1 a ENODATA ENOTFOUND ECANCELLED 127.0.0.1:5353"]);
  expect(dns.getServers()).toEqual(servers);
});

it("lets a tracer start, and shows it only its own process, with figures that repeat", async () => {
  const tracer = script(`require("node:module").register("./hooks.mjs");
    new PerformanceObserver(console.log).observe({ type: "gc" });
    const channel = require("node:diagnostics_channel").channel("requests");
    channel.subscribe((name) => console.log(name));
    setTimeout(() => channel.publish(require("node:os").hostname()), 100);
    const [, rss] = require("node:fs").readFileSync("/proc/self/status", "utf8").match(/VmRSS:\\s+(\\d+)/);
    console.log(rss / 1024, require("node:v8").getHeapStatistics().used_heap_size / 2 ** 20);`);
  await simulate({ seeds: 1, nodes: { a: tracer, b: tracer } }, async (sim) => {
    await sim.sleep(200);
    expect([...sim.output("a"), ...sim.output("b")]).toEqual(["64 16", "a", "64 16", "b"]);
  });
});
