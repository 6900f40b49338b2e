// What the designs with streaming standbys share. n0 is the first primary.
import { SECOND } from "faultline/topologies";
import { options } from "./alone.mjs";
import { STREAMING } from "./failover.mjs";

const READ_ONLY = "25006";
/** With the defaults, a standby needs up to a minute to notice a dead connection, and five seconds to connect again. */
const TIMEOUTS = ["wal_receiver_timeout=4s", "wal_sender_timeout=4s", "wal_retrieve_retry_interval=500ms"];

/** @type {import("faultline/server").AdapterMethod<"write">} */
async function write({ key, value }, { postgres }) {
  const { error, code } =
    await postgres`insert into kv values (${key}, ${value}) on conflict (k) do update set v = excluded.v`;
  if (code === READ_ONLY) return { unavailable: error };
  return error === undefined ? { ok: true } : undefined;
}

/**
 * @param {{ standbys: number, isSynchronous: boolean }} cluster a synchronous commit waits for one standby
 * @returns {import("faultline/server").ServerOptions}
 */
export function withStandbys({ standbys, isSynchronous }) {
  const nodes = Array.from({ length: 1 + standbys }, (_, index) => `n${index}`);
  const settings = [...TIMEOUTS, ...(isSynchronous ? ["synchronous_standby_names=ANY 1 (*)"] : [])];
  const imageOf = (id) => new URL(id === "n0" ? "./images/primary" : "./images/standby", import.meta.url);
  return {
    ...options,
    nodes,
    diskImage: Object.fromEntries(nodes.map((id) => [id, imageOf(id)])),
    args: [...options.args, ...settings.flatMap((setting) => ["-c", setting])],
    // A primary that restarts shows commits which no standby has yet, so reads are not linearizable.
    promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],

    leads(line) {
      const timeline = /selected new timeline ID: (\d+)/.exec(line);
      if (timeline !== null) return { epoch: Number(timeline[1]) };
      return line.includes("ready to accept connections") ? true : undefined;
    },
    setup: async ({ id }, { postgres }) => id !== "n0" || (await postgres(STREAMING)).count === standbys,

    async read({ key }, { postgres }) {
      const { error, rows } = await postgres`select pg_is_in_recovery(), (select v from kv where k = ${key})`;
      if (error !== undefined) return undefined;
      const [[isStandby, value]] = rows;
      return isStandby === "t" ? { unavailable: "a standby" } : { ok: true, value };
    },
    write,
    // A DELETE that finds no row waits for no standby, although the standbys may still have that row.
    delete: ({ key }, client) => write({ key, value: null }, client),
  };
}
