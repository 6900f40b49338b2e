// Three replicas in a chain, and a master that configures it. Clients ask any replica.
import { serverDesign } from "faultline/server";

const REPLICAS = ["n0", "n1", "n2"];
const MASTER = "master";

/** Only 503 says that nothing has happened. After 504, a change may still reach the tail. */
async function call(http, path, body, valueOf = () => undefined) {
  const { status, text } = await http("POST", path, body);
  if (status === 503) return { unavailable: text };
  if (status !== 200) return undefined;
  const reply = JSON.parse(text);
  return reply.mismatch ? { mismatch: true } : { ok: true, value: valueOf(reply) };
}

/** Sends an operator's request to a node, and says whether it has succeeded. */
async function order({ ask }, id, path, body) {
  const reply = await ask(id, ({ http }) => http("POST", path, body));
  return reply?.status === 200;
}

// A plain key and a counter may have the same name.
const plain = (key) => `key/${key}`;
const counter = (key) => `counter/${key}`;

export default serverDesign(new URL("./store.mjs", import.meta.url), {
  nodes: [...REPLICAS, MASTER],
  clients: REPLICAS,
  port: 8080,
  env: { MISTAKE: process.env.MISTAKE || "0" },
  settings: {
    compactAfter: { usual: 50, extremes: [1, 8] },
    keptEntries: { usual: 20, extremes: [0, 4] },
  },
  args: ({ id, settings }) =>
    [id, MASTER, REPLICAS.join(","), "/data", settings.compactAfter, settings.keptEntries].map(String),
  leads(line) {
    if (line.includes("not head in version")) return false;
    const [, version] = /head in version (\d+)/.exec(line) ?? [];
    return version === undefined ? undefined : { epoch: Number(version) };
  },
  oneLeaderPerEpoch: true,
  actions: {
    rotate: (id, operator) => order(operator, MASTER, "/rotate", { id }),
    compact: (id, operator) => order(operator, id, "/compact", {}),
  },
  read: ({ key }, { http }) => call(http, "/read", { key: plain(key) }, ({ value }) => value),
  write: ({ key, value }, { http }) => call(http, "/change", { op: "write", key: plain(key), value }),
  delete: ({ key }, { http }) => call(http, "/change", { op: "delete", key: plain(key) }),
  cas: ({ key, from, to }, { http }) => call(http, "/change", { op: "cas", key: plain(key), from, value: to }),
  increment: ({ key, delta }, { http }) =>
    call(http, "/change", { op: "increment", key: counter(key), value: delta }, ({ value }) => value),
  "read-counter": ({ key }, { http }) => call(http, "/read", { key: counter(key) }, ({ value }) => value ?? 0),
});
