import { installedPostgres, postgresProtocol, serverDesign } from "faultline/server";

const { program, options } = installedPostgres({
  settings: {
    synchronous_commit: "on", // BREAK ME: with "off", a crash loses the latest commits.
    default_transaction_isolation: "serializable",
    deadlock_timeout: "10ms",
  },
});

// One node promises that no commit is lost, that reads are linearizable, and that transactions are serializable.
// At the default level, "read committed", promise only "monotonic-atomic-view".
export default serverDesign(program, {
  ...options,
  ...postgresProtocol,
  nodes: 1,
  fileSystem: "ext4",
  promises: [{ property: "isolation", level: "serializable" }],
});
