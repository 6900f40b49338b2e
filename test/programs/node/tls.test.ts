// @module-tag posix
/** What differs from real TLS, or needs several machines. differential/tls.cjs compares the rest with Node. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import https from "node:https";
import tls from "node:tls";
import { expect, test } from "vitest";
import { simulate } from "../../../programs/node/index.ts";
import { failureOf, script, valueIn } from "./support/programs.ts";

const server = (module: "http" | "https") =>
  script(
    `require("node:${module}").createServer(({ socket }, response) => response.end(String(socket.servername))).listen(443)`,
  );

test("fetch and https reach a server that has no certificate, in seed after seed", { tags: ["slow"] }, async () => {
  await simulate({ seeds: 3, nodes: { a: server("https") } }, async () => {
    expect(await (await fetch("https://a/")).text()).toBe("a");
    const [response] = (await once(https.get("https://a/"), "response")) as [IncomingMessage];
    expect((await response.toArray()).join("")).toBe("a");
  });
});

test("a client that asks is told that nothing was checked or encrypted, and so is the reader of a failure", async () => {
  let seen: unknown[] = [];
  const look = async () => {
    const socket = tls.connect(443, "a", { rejectUnauthorized: false });
    await once(socket, "secureConnect");
    seen = [socket.authorized, socket.authorizationError, socket.getCipher().name];
    expect.fail();
  };
  const { message } = await failureOf(valueIn(look, { nodes: { a: server("https") } }));
  expect(seen).toEqual([false, "CERT_NOT_CHECKED", "NULL"]);
  expect(message).toContain("nothing is encrypted, and no certificate is checked");
});

test.each([
  ["https", "http", "wrong version number"],
  ["http", "https", "http request"],
] as const)("a client of %s fails at a server of %s", { tags: ["slow"] }, async (scheme, module, reason) => {
  const { message } = await failureOf(valueIn(() => fetch(`${scheme}://a:443/`), { nodes: { a: server(module) } }));
  expect(message).toContain("fetch failed");
  expect(message).toContain(`fails in the handshake of TLS: SSL routines::${reason}`);
});

test("a handshake that a partition holds up times out at the server", async () => {
  const a = script(`require("node:tls").createServer({ handshakeTimeout: 1000 }).listen(443)
    .on("tlsClientError", ({ code }) => console.log(code))`);
  await simulate({ seeds: 1, nodes: { a } }, async (sim) => {
    const socket = tls.connect(443, "a");
    await once(socket, "connect");
    sim.drop("a", "test");
    await sim.sleep(2000);
    expect(sim.output("a")).toEqual(["ERR_TLS_HANDSHAKE_TIMEOUT"]);
    socket.destroy();
  });
});
