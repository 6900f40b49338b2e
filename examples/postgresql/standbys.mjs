// What the designs with streaming standbys share. n0 is the first primary.
import { installedPostgres } from "faultline/server";
import { SECOND } from "faultline/topologies";
import { options } from "./alone.mjs";
import { STREAMING } from "./failover.mjs";

/** With the defaults, a standby needs up to a minute to notice a dead connection, and five seconds to connect again. */
const TIMEOUTS = ["wal_receiver_timeout=4s", "wal_sender_timeout=4s", "wal_retrieve_retry_interval=500ms"];

/**
 * @param {{ standbys: number, isSynchronous: boolean }} cluster a synchronous commit waits for one standby
 * @returns {import("faultline/server").ServerOptions}
 */
export function withStandbys({ standbys, isSynchronous }) {
  const nodes = Array.from({ length: 1 + standbys }, (_, index) => `n${index}`);
  const settings = [...TIMEOUTS, ...(isSynchronous ? ["synchronous_standby_names=ANY 1 (*)"] : [])];
  const standby = installedPostgres({ standbyOf: "n0" }).options;
  return {
    ...options,
    nodes,
    diskImage: Object.fromEntries(nodes.map((id) => [id, (id === "n0" ? options : standby).diskImage])),
    args: [...options.args, ...settings.flatMap((setting) => ["-c", setting])],
    // A primary that restarts shows commits which no standby has yet, so reads are not linearizable.
    promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
    setup: async ({ id }, { postgres }) => id !== "n0" || (await postgres(STREAMING)).count === standbys,
    // A DELETE that finds no row waits for no standby, although the standbys may still have that row.
    delete: ({ key }, client) => options.write({ op: "write", key, value: null }, client),
  };
}
