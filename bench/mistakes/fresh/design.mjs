import { serverDesign } from "faultline/server";

// The status 504 and a broken connection leave the outcome unknown, so they yield no result.
async function perform(http, command) {
  const { status, text } = await http("POST", "/kv", command);
  if (status === 503) return { unavailable: JSON.parse(text).error };
  if (status === 413) return { failed: JSON.parse(text).error };
  if (status !== 200) return undefined;
  const result = JSON.parse(text);
  return result.mismatch ? { mismatch: true } : { ok: true, ...result };
}

const action =
  (name) =>
  async (id, { ask }) =>
    (await ask(id, ({ http }) => http("POST", `/admin/${name}`, {})))?.status === 200;

export default serverDesign(new URL("./store.mjs", import.meta.url), {
  nodes: 3,
  port: 8080,
  settings: {
    snapshotEvery: { usual: 100, extremes: [3, 12], group: "log" },
    keptEntries: { usual: 20, extremes: [0, 2], group: "log" },
    entriesPerAppend: { usual: 32, extremes: [1, 2] },
    walBytes: { usual: 65_536, extremes: [1, 2048] },
  },
  env: ({ id, ids, settings }) => ({
    MISTAKE: process.env.MISTAKE || "0",
    NODE_ID: id,
    MEMBERS: ids.join(","),
    SNAPSHOT_EVERY: String(settings.snapshotEvery),
    KEPT_ENTRIES: String(settings.keptEntries),
    ENTRIES_PER_APPEND: String(settings.entriesPerAppend),
    WAL_BYTES: String(settings.walBytes),
  }),
  leads(line) {
    const [, role, term] = /^became (\S+) in term (\d+)/.exec(line) ?? [];
    if (role === undefined) return undefined;
    return role === "leader" ? { epoch: Number(term) } : false;
  },
  oneLeaderPerEpoch: true,
  actions: { compact: action("compact"), campaign: action("campaign"), "step-down": action("step-down") },
  read: ({ key }, { http }) => perform(http, { op: "read", key: `register/${key}` }),
  write: ({ key, value }, { http }) => perform(http, { op: "write", key: `register/${key}`, value }),
  delete: ({ key }, { http }) => perform(http, { op: "delete", key: `register/${key}` }),
  cas: ({ key, from, to }, { http }) => perform(http, { op: "cas", key: `register/${key}`, from, to }),
  increment: ({ key, delta }, { http }) => perform(http, { op: "increment", key: `counter/${key}`, delta }),
  async "read-counter"({ key }, { http }) {
    const result = await perform(http, { op: "read", key: `counter/${key}` });
    return result?.ok ? { ok: true, value: result.value ?? 0 } : result;
  },
});
