// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { defineWorkload } from "../../../library/workloads/index.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { serverDesign, type ServerClient } from "../../../programs/server/index.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { clientDoing, planOf } from "../support/scripted.ts";

/** A counter for each key. The primary passes each increment on to the standby after some milliseconds. */
const createStore = (lag: number) => `
  const http = require("node:http"), counters = new Map();
  http.createServer(({ method, url }, response) => {
    if (method !== "GET") counters.set(url, (counters.get(url) ?? 0) + 1);
    if (method === "POST") setTimeout(() => http.request("http://standby" + url, { method: "PUT" }).on("error", () => {}).end(), ${lag});
    response.end(String(counters.get(url) ?? 0));
  }).listen(80);`;

/** Writes to the primary, and reads from the standby. */
const FRONT = `
  const http = require("node:http");
  http.createServer(({ method, url }, response) => {
    http.request((method === "GET" ? "http://standby" : "http://primary") + url, { method }, (reply) => reply.pipe(response))
      .on("error", () => response.writeHead(500).end()).end();
  }).listen(80);`;

const workload = defineWorkload({
  operations: { add: {}, count: { readOnly: true } },
  model: { initial: 0, step: (state, { op }) => (op === "add" ? { state: state + 1 } : { state, value: state }) },
});

async function addAndCount({ lag = 200, offset = 0, isOneProgram = false, promises = [] as object[] }) {
  const store = createStore(lag);
  const either = `if (process.argv[2] === "front") { ${FRONT} } else { ${store} }`;
  const folder = folderWith({ "front.cjs": isOneProgram ? either : FRONT, "db/store.cjs": store });
  const database = join(folder, "db/store.cjs");
  const adapter = {
    nodes: ["front", "primary", "standby"],
    clients: ["front"],
    args: ({ id }: { id: string }) => [id],
    ...(!isOneProgram && { programs: { primary: database, standby: database } }),
    ...(promises.length > 0 && { promises }),
    port: 80,
    workload,
    add: async ({ key }: { key: string }, { http }: ServerClient) =>
      (await http("POST", `/${key}`)).status === 200 ? { ok: true } : undefined,
    async count({ key }: { key: string }, { http }: ServerClient) {
      const { status, text } = await http("GET", `/${key}`);
      return status === 200 ? { ok: true, value: Number(text) + offset } : undefined;
    },
  };
  const design = checkedTopology("shop", serverDesign(join(folder, "front.cjs"), adapter));
  const steps = ["add", "count"].map((name) => ({ op: "custom", name, key: "k", readOnly: name === "count" }) as const);
  return runQuickly(design, planOf([{ ...clientDoing("client", steps), workload: "custom" }]));
}

const BLAMES_SERVERS = { verdict: "violated", findings: [{ kind: "workload-violated" }] };

test("an application that reads from a lagging standby gets a finding, although only one node answers", async () => {
  expect(await addAndCount({})).toMatchObject(BLAMES_SERVERS);
});

test("so does a node that passes reads on to a replica which runs the same program", async () => {
  expect(await addAndCount({ isOneProgram: true })).toMatchObject(BLAMES_SERVERS);
});

test("the standby may lag for as long as the design allows for its convergence", async () => {
  const promises = [{ property: "converges", within: 20 * SECOND }];
  expect(await addAndCount({ lag: 10_000, promises })).toMatchObject(BLAMES_SERVERS);
});

test("an adapter whose results no lag explains is still blamed", async () => {
  expect(await addAndCount({ offset: 5 })).toMatchObject({ verdict: "failed", findings: [] });
});
