import { leads, patroniWith } from "../../patroni/patroni.mjs";

/** Returns Patroni's strict synchronous mode, in which no failover may lose a commit. */
export const patroni = (options) =>
  patroniWith(
    { synchronous_mode: true, synchronous_mode_strict: true },
    {
      rootFolder: new URL("./installed/root", import.meta.url),
      promises: ["values-written", "durable"],
      // A story quotes the line with which a leader steps down. This line says who has the leader's key then.
      leads: (line) => (/Lock owner: (\w+); I am (?!\1$)/.test(line) ? false : leads(line)),
      ...options,
    },
  );

export default patroni({ version: "Patroni 3.0.2" });
