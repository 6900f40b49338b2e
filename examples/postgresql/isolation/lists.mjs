// Transactions on lists, at one of PostgreSQL's isolation levels.
import { serverDesign } from "faultline/server";
import { options, POSTGRES } from "../alone.mjs";

/**
 * @param {string} setting the level in SQL
 * @param {import("faultline/topologies").IsolationLevel} level what the design promises
 */
export function listsAt(setting, level) {
  return serverDesign(POSTGRES, {
    ...options,
    nodes: 1,
    operations: ["txn"],
    // By default, each deadlock holds up its clients for a second.
    args: [...options.args, `--default_transaction_isolation=${setting}`, "--deadlock_timeout=10ms"],
    promises: [{ property: "isolation", level }],
  });
}
