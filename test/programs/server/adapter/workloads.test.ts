import { expect, onTestFinished, test } from "vitest";
import { runQuickly } from "../../../../hunt/plan-runner.ts";
import { printToConsole, warnings } from "../../../../host/warnings.ts";
import { defineWorkload, queueWorkload } from "../../../../library/workloads/index.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { designOfServer } from "../../../../programs/server/adapter/server-design.ts";
import { serverDesign, type ServerClient } from "../../../../programs/server/index.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { fitToWorkload } from "../../../../runs/workloads/fit-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { answer } from "../../../cli/support/faultline.ts";
import { createProgram, type Handler } from "./fake-server.ts";

async function run(scenario: string, handle: Handler, methods: object) {
  // The fake server has no files, so a promise of durability would stay untested.
  const adapter = { nodes: 1, port: 80, promises: ["linearizable" as const], ...methods };
  const design = checkedTopology("fake", designOfServer(createProgram(handle), adapter));
  const plan = drawPlan(fitToWorkload(scenarios.get(scenario)!, design), "fake", 1);
  const { verdict, failure, data } = await runQuickly(design, { ...plan, faults: [] });
  return failure?.message ?? `${verdict} ${data.state}`;
}

/** Keeps a list for each key: POST appends, GET returns it, and DELETE removes an element. */
const lists: Handler = ({ method, key, body, data }) => {
  const list = JSON.parse(data.get(key) ?? "[]") as string[];
  if (method === "POST") data.set(key, JSON.stringify([...list, body]));
  if (method === "DELETE") data.set(key, JSON.stringify(list.filter((each) => each !== body)));
  return `200 ${JSON.stringify(list)}`;
};

type Request = Record<string, string>;
const get = async (path: string, { http }: ServerClient) => JSON.parse((await http("GET", path)).text) as string[];
async function send(method: string, path: string, body: unknown, { http }: ServerClient) {
  await http(method, path, String(body));
  return { ok: true };
}

const QUEUE = {
  workload: queueWorkload({ redelivery: 1e6 }),
  enqueue: ({ key, value }: Request, client: ServerClient) => send("POST", `/${key}`, value, client),
  async receive({ key }: Request, client: ServerClient) {
    const [value] = await get(`/${key}`, client);
    return { ok: true, value: value === undefined ? null : { value, receipt: 1 } };
  },
  ack: ({ key, value }: Request, client: ServerClient) => send("DELETE", `/${key}`, value, client),
};

test(
  "a queue that delivers its head until that is acknowledged is safe, also with short values",
  { tags: ["slow"] },
  async () => {
    expect(await run("register", lists, QUEUE)).toBe("holds safe");
    expect(await run("register", lists, { ...QUEUE, shortValues: true })).toBe("holds safe");
  },
);

test("an adapter's mistakes with a workload are named instead of the server", { tags: ["slow"] }, async () => {
  const withReceive = (value: unknown) =>
    run("register", lists, { ...QUEUE, receive: async () => ({ ok: true, value }) });
  expect(await withReceive("v1")).toMatch(/the adapter's 'receive' returned .* must be \{ value, receipt \}/);
  expect(await withReceive(null)).toMatch(/disagrees with one client.*lost-message. Check the adapter's methods/);
  expect(await run("register", lists, { ...QUEUE, enqueue: async () => undefined })).toMatch(
    /'enqueue' gave a refusal/,
  );
});

test.each(["write", "operator", "settings", "diskImage"])(
  "a workload's own operation %s is passed on as it is",
  async (name) => {
    const workload = defineWorkload({
      operations: { [name]: { arguments: ({ unique }) => ({ port: unique, sync: 1 }) }, scan: { readOnly: true } },
      model: {
        initial: [] as unknown[],
        step: (list, { op, port }) => (op === "scan" ? { value: list } : { state: [...list, port] }),
      },
    });
    const write = ({ key, port }: Request, client: ServerClient) => send("POST", `/${key}`, port, client);
    const scan = async ({ key }: Request, client: ServerClient) => ({ ok: true, value: await get(`/${key}`, client) });
    expect(await run("register", lists, { workload, [name]: write, scan })).toBe("holds safe");
    expect(() => serverDesign("absent.wasm", { port: 80, workload, [name]: write, scan })).toThrow("absent.wasm");
  },
);

test("a missing method, a method of no operation, and an operation named like an option are refused", () => {
  const load = (options: object) => () => serverDesign("absent.wasm", { port: 80, ...options });
  expect(load({ ...QUEUE, ack: undefined })).toThrow("needs a method 'ack' for its workload");
  expect(load({ ...QUEUE, read: QUEUE.receive })).toThrow("has no option 'read'");
  const workload = defineWorkload({ operations: { setup: {} }, check: () => [] });
  expect(load({ workload })).toThrow("operation 'setup' has the name of an option");
  expect(load({ increment: QUEUE.ack })).toThrow("needs 'read-counter'");
});

const sum = (list: string[]) => list.reduce((total, each) => total + Number(each), 0);
const COUNTER = {
  increment: ({ key, delta }: Request, client: ServerClient) => send("POST", `/counter-${key}`, delta, client),
  "read-counter": async ({ key }: Request, client: ServerClient) => ({
    ok: true,
    value: sum(await get(`/counter-${key}`, client)),
  }),
};
const SET = {
  add: ({ key, element }: Request, client: ServerClient) => send("POST", `/set-${key}`, element, client),
  "read-set": async ({ key }: Request, client: ServerClient) => ({
    ok: true,
    value: (await get(`/set-${key}`, client)).map(Number),
  }),
};

interface BankRequest {
  op: string;
  keys?: string[];
  from: string;
  to: string;
  amount: number;
}

/** Carries out each operation on accounts in one request. */
const bank: Handler = ({ body, data }) => {
  const { op, keys, from, to, amount } = JSON.parse(body) as BankRequest;
  const balance = (key: string) => Number(data.get(key) ?? 0);
  const add = (key: string, delta: number) => data.set(key, String(balance(key) + delta));
  if (op === "transfer" && balance(from) < amount) return "409 null";
  if (op === "transfer") add(from, -amount);
  if (op !== "read-accounts") for (const key of keys ?? [to]) add(key, amount);
  return `200 ${JSON.stringify(Object.fromEntries((keys ?? []).map((key) => [key, balance(key)])))}`;
};

async function askBank(operation: object, { http }: ServerClient) {
  const { status, text } = await http("POST", "/bank", operation);
  return status === 409 ? { mismatch: true } : { ok: true, value: JSON.parse(text) as unknown };
}

test("a server can have counters, sets or accounts without any registers", { tags: ["slow"] }, async () => {
  expect(await run("counter", lists, COUNTER)).toBe("holds safe");
  expect(await run("set", lists, { ...COUNTER, ...SET })).toBe("holds safe");
  expect(await run("bank", bank, { deposit: askBank, transfer: askBank, "read-accounts": askBank })).toBe("holds safe");
});

test("the adapter check names a counter that is not read back", { tags: ["slow"] }, async () => {
  const blind = { ...COUNTER, "read-counter": async () => ({ ok: true, value: 0 }) };
  expect(await run("counter", lists, blind)).toMatch(/'read-counter' gave .* for a counter that was just incremented/);
});

test("the command line's delayed warning about a failing adapter check does not crash the server", async () => {
  await answer("--version");
  onTestFinished(() => warnings.printWith(printToConsole));
  const refusing = { ...QUEUE, enqueue: async () => undefined };
  expect(await run("register", lists, refusing)).toMatch(/'enqueue' gave a refusal/);
});
