// The PostgreSQL of this machine, on one node.
import { installedPostgres, postgresProtocol, serverDesign } from "faultline/server";

const installed = installedPostgres();

export const POSTGRES = installed.program;

/** What the designs in this folder share. @satisfies {import("faultline/server").ServerOptions} */
export const options = {
  ...postgresProtocol,
  ...installed.options,
  operations: ["read", "write", "delete"],
  // With SIGTERM, PostgreSQL would wait for its clients. Its packages stop it with this signal.
  gracefulStop: { signal: "SIGINT" },
};

// A run is too short for PostgreSQL to begin a checkpoint by itself.
export const actions = { checkpoint: (id, { ask }) => ask(id, ({ postgres }) => postgres`checkpoint`) };

export default serverDesign(POSTGRES, { ...options, nodes: 1, actions });
