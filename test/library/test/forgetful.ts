import { single } from "../../../topologies/single/single.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

/** A single node whose clients take every third write for done without sending it. */
const forgetful: Topology = {
  ...single,
  id: "forgetful",
  connect(host, config, timeout) {
    const client = single.connect(host, config, timeout);
    let writes = 0;
    return {
      execute: (operation, ...rest) =>
        operation.op === "write" && ++writes % 3 === 0
          ? Promise.resolve({ value: null, node: "primary", position: undefined })
          : client.execute(operation, ...rest),
    };
  },
};

export default forgetful;
