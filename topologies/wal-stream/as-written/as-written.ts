import { Codec } from "../../../host/codec.ts";
import { SECOND } from "../../../host/time.ts";
import { askNode, decodeMessage, surveySchema } from "../../replication/control-messages.ts";
import { nodeNames, onLocalDisks, surveyed } from "../../replication/local-disks.ts";
import { holding } from "../../definition/roles.ts";
import { RoutedClient } from "../../clients/routed-client.ts";
import type { Topology } from "../../definition/topology.ts";
import { COMMON_AND_FOREIGN, tolerates } from "../../definition/fault-model.ts";
import { UNREPLICATED } from "../../definition/protocol.ts";
import { AsWrittenNode, SURVEY_PORT } from "./node.ts";
import { WAL_PORT } from "./wal-sender.ts";

/** The names of messages by port. A message has no field for its kind, but each port carries only one kind. */
const MESSAGE_NAMES: ReadonlyMap<number, { readonly name: string }> = new Map([
  [WAL_PORT, { name: "WAL entry" }],
  [SURVEY_PORT, { name: "survey" }],
]);

const SURVEY_TIMEOUT = 5 * SECOND;

/**
 * WAL streaming as the code in the evaluated document (docs/designs.md) has it, and nothing else: no positions, no
 * acknowledgements, no way to catch up and no failover. It is expected to keep what the document says about it.
 */
export const walStreamAsWritten: Topology = {
  id: "wal-stream:async:as-written",
  summary: "the primary writes locally, then sends the entry to all connected replicas (as written)",
  promises: [
    { property: "values-written" },
    { property: "linearizable", of: "primary" },
    { property: "durable" },
    { property: "converges", within: 30 * SECOND },
    { property: "progress", within: 30 * SECOND },
  ],
  // Nothing restarts the primary after a failed write, so a full disk would end all writes.
  faultModel: tolerates(...COMMON_AND_FOREIGN, "suspend"),
  protocol: UNREPLICATED,
  opensEngine: true,
  roles: [
    { role: "primary", holders: (nodes) => holding(nodes, "primary"), whenVacant: "nobody" },
    { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "nobody" },
    { role: "disk", holders: () => [], whenVacant: "primary" },
  ],
  tracesChanges: true,
  nameMessage: ({ port, request }) => (request === undefined ? MESSAGE_NAMES.get(port) : undefined),
  invariants: [],
  actions: [],
  // The messages are requests, replies and entries. The states are primary and replica.
  complexity: { messages: 3, states: 2, settings: 0, steps: 0 },
  place: (config) => onLocalDisks(nodeNames(config)),
  cores: (config) => [nodeNames(config)],
  startNode: (host, config) => new AsWrittenNode(host, config),
  connect: (host, config, timeout) => new RoutedClient(host, nodeNames(config), timeout),
  survey: (host, config) => {
    const codec = new Codec();
    return surveyed(nodeNames(config), async (node) => {
      const bytes = await askNode(host, node, SURVEY_PORT, new Uint8Array(0), SURVEY_TIMEOUT);
      return bytes === undefined ? undefined : decodeMessage(codec, surveySchema, bytes);
    });
  },
};
