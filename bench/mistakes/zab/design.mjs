// Four nodes, of which three or four are members. At first, n3 is an observer. Clients ask any node.
import { serverDesign } from "faultline/server";

/** Only 503 says that nothing has happened. After 504, a proposal may still be committed. */
async function call(http, path, body, valueOf = () => undefined) {
  const { status, text } = await http("POST", path, body);
  if (status === 503) return { unavailable: text };
  if (status !== 200) return undefined;
  const reply = JSON.parse(text);
  return reply.mismatch ? { mismatch: true } : { ok: true, value: valueOf(reply) };
}

/** Sends an operator's request to a node, and says whether it has succeeded. */
async function order({ ask }, id, path, body) {
  const reply = await ask(id, ({ http }) => http("POST", path, body), 3000);
  return reply?.status === 200;
}

const setMember = (operator, id, isMember) => order(operator, id, "/membership", { id, isMember });

/** Makes the observer a member, whichever node it is. The leader refuses this for the other nodes. */
async function addObserver(operator) {
  for (const id of operator.ids.toReversed()) if (await setMember(operator, id, true)) return true;
  return false;
}

// A plain key, a counter and a set may have the same name.
const plain = (key) => `key/${key}`;
const counter = (key) => `counter/${key}`;
const set = (key) => `set/${key}`;

export default serverDesign(new URL("./store.mjs", import.meta.url), {
  nodes: 4,
  port: 8080,
  env: { MISTAKE: process.env.MISTAKE || "0" },
  settings: {
    snapshotAfter: { usual: 50, extremes: [1, 8] },
    keptEntries: { usual: 20, extremes: [0, 4] },
  },
  args: ({ id, ids, settings }) =>
    [id, ids.join(","), "/data", settings.snapshotAfter, settings.keptEntries].map(String),
  leads(line) {
    const [, epoch] = /leading in epoch (\d+)/.exec(line) ?? [];
    if (epoch !== undefined) return { epoch: Number(epoch) };
    return line.includes("stepped down") ? false : undefined;
  },
  oneLeaderPerEpoch: true,
  actions: {
    "hand-over": (id, operator) => order(operator, id, "/hand-over", { id }),
    snapshot: (id, operator) => order(operator, id, "/snapshot", {}),
    "add-member": (_id, operator) => addObserver(operator),
    // Three members must remain, so the observer takes the place of the node.
    async "remove-member"(id, operator) {
      if (await setMember(operator, id, false)) return true;
      return (await addObserver(operator)) && setMember(operator, id, false);
    },
  },
  read: ({ key }, { http }) => call(http, "/read", { key: plain(key) }, ({ value }) => value),
  write: ({ key, value }, { http }) => call(http, "/change", { op: "write", key: plain(key), value }),
  delete: ({ key }, { http }) => call(http, "/change", { op: "delete", key: plain(key) }),
  cas: ({ key, from, to }, { http }) => call(http, "/change", { op: "cas", key: plain(key), from, value: to }),
  increment: ({ key, delta }, { http }) =>
    call(http, "/change", { op: "increment", key: counter(key), value: delta }, ({ value }) => value),
  "read-counter": ({ key }, { http }) => call(http, "/read", { key: counter(key) }, ({ value }) => value ?? 0),
  add: ({ key, element }, { http }) => call(http, "/change", { op: "add", key: set(key), value: element }),
  "read-set": ({ key }, { http }) => call(http, "/read", { key: set(key) }, ({ value }) => value ?? []),
});
