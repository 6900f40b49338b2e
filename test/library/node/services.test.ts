import { KeyObject } from "node:crypto";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate } from "../../../library/node/index.ts";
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

  it("draws a new key for HMAC from the seed", async () => {
    const draw = async (): Promise<string> => {
      const key = await crypto.subtle.generateKey({ name: "HMAC", hash: "SHA-384" }, true, ["sign"]);
      return KeyObject.from(key).export().toString("hex");
    };
    const [first, again, other] = [await valueIn(draw), await valueIn(draw), await valueIn(draw, { seed: 2 })];
    expect([first === again, first === other, first.length]).toEqual([true, false, (await draw()).length]);
  });

  it("refuses a signature with random parts, and names the algorithm", async () => {
    const { message } = await failureOf(outputOf(script(`crypto.subtle.sign({ name: "ECDSA" });`)));
    expect(message).toContain("called crypto.subtle.sign() with ECDSA, but only HMAC is simulated there");
  });
});
