import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { AdapterCall } from "../../../../programs/server/adapter/adapter-call.ts";
import { AdapterCheck } from "../../../../programs/server/adapter/adapter-check.ts";
import { serverDesign, type ServerOptions } from "../../../../programs/server/index.ts";
import type { ClientReply } from "../../../../topologies/serving/protocol.ts";
import { failed } from "../../../../topologies/operations/refusal.ts";
import { saying } from "../../../support/saying.ts";
import { assemble, storeSource } from "../../wasi/programs.ts";
import { runServer } from "./fake-server.ts";
import { builtInMethods } from "../../../../programs/server/adapter/adapted-operations.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-server-"));
afterAll(() => rmSync(folder, { recursive: true }));

const unknown = (): Promise<undefined> => Promise.resolve(undefined);
const found = (value: string | null): ClientReply => ({ ok: true, value, position: null });

test.each<[object, string | RegExp]>([
  [{ port: "80" }, "'port' must be a number"],
  [{ write: undefined }, "serverDesign needs 'write'"],
  [{ get: unknown }, "did you mean 'read'?"],
  [{ files: ["a.conf"] }, "'files' must be an object with a text or bytes for each file"],
  [{ files: { "/etc/": "" } }, "'files' must be"],
  [{ clients: ["n0"] }, "a list in 'clients' needs 'nodes'"],
  [{ nodes: 2, clients: ["n2"] }, `'clients' names "n2", but the nodes are n0, n1`],
  [{}, saying("wasi-no-sockets")],
])("a program without sockets and the options %o are refused: %s", (options, words) => {
  const adapter: ServerOptions = { port: 80, read: unknown, write: unknown, ...options };
  expect(() => serverDesign(assemble(join(folder, "store.wasm"), storeSource({})), adapter)).toThrow(words);
});

test("the adapter check outlasts a wrong read, and meanwhile names it rather than a follower's refusal", () => {
  const adapterCheck = new AdapterCheck(builtInMethods(["read", "write"]));
  const call = {
    blame: (_: string, userAction: string) => new Error(userAction),
    describe: () => "GET /k → 200",
  } as AdapterCall;
  const answer = (reply: ClientReply): void =>
    adapterCheck.step && adapterCheck.judge(adapterCheck.step, "n0", reply, call);
  for (const reply of [found(null), found("old"), failed("unavailable", "")]) answer(reply);
  expect(adapterCheck.problem?.message).toMatch(/"old" \} instead of .* just written.*GET \/k → 200/);
  answer(found("trial|12|..."));
  expect(adapterCheck.step?.subject).toBe("a missing key");
  answer(found(null));
  expect(adapterCheck.step).toBeUndefined();
});

test(
  "no node loses power on a shared disk without a server, whose cache the other nodes use too",
  { tags: ["slow"] },
  async () => {
    const losesPower = async (posix: boolean) => {
      const { topology } = await runServer(() => undefined, { disk: "shared", mount: { posix } });
      return topology.faultModel.within.has("power-loss");
    };
    expect([await losesPower(true), await losesPower(false)]).toEqual([false, true]);
  },
);
