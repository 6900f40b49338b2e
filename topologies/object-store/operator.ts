/** What an operator does with a backup: restore it on a new machine, and check that a restore would lose nothing. */

import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { OperationError } from "../clients/client-interface.ts";
import { positionOf } from "../operations/position.ts";
import { ORIGIN, type Position } from "../replication/position.ts";
import { sendRequest } from "../clients/send-request.ts";
import type { ClusterConfig, OnCall, OperatorAction, ReplicaReport } from "../definition/topology.ts";
import { Bucket, endOf } from "./bucket.ts";
import { trace } from "./events.ts";
import { objectStoreSettingsOf } from "./settings.ts";

export const BACKUP_NODE = "primary";

const OPERATOR_PORT = 7500;
/** How often the operator's monitoring asks the node. */
const WATCH: Duration = 250 * MILLISECOND;

type Request = "Status" | "Restore";

/** The reply to both requests. It describes the node before the request. */
interface Status {
  readonly awaitsRestore: boolean;
  /** The last entry in the data; undefined while the node does not serve. */
  readonly applied: Position | undefined;
}

/** Answers the operator's requests. Any bytes other than the request "Restore" only ask for the status. */
export function serveOperator(host: Host, node: { status(): Status; orderRestore(): void }): void {
  const codec = new Codec();
  const restore = codec.encode({ type: "Restore" satisfies Request }).join();
  host.net.serve(OPERATOR_PORT, async (bytes) => {
    const status = node.status();
    if (status.awaitsRestore && bytes.join() === restore) node.orderRestore();
    return codec.encode(status);
  });
}

/** Returns undefined if no reply arrives. */
async function ask(host: Host, type: Request): Promise<Status | undefined> {
  const codec = new Codec();
  const reply = await sendRequest(host, { host: BACKUP_NODE, port: OPERATOR_PORT }, codec.encode({ type }), SECOND);
  return reply instanceof Uint8Array ? (codec.decode(reply) as Status) : undefined;
}

export const restoreAction: OperatorAction = {
  name: "restore-backup",
  description: "restores the backup on a machine with an empty disk",
  refusals: ["has-data"],
  async run(host) {
    const status = await ask(host, "Restore");
    if (status === undefined) throw new OperationError("unknown", "timeout", `${BACKUP_NODE} does not answer`);
    if (!status.awaitsRestore) throw new OperationError("failed", "has-data", `${BACKUP_NODE} needs no restore`);
  },
};

/** Watches for a machine with an empty disk, and restores the backup on it after the operator's reaction time. */
export async function onCall(host: Host, { reaction }: OnCall): Promise<void> {
  for (;;) {
    await host.clock.sleep(WATCH);
    if ((await ask(host, "Status"))?.awaitsRestore !== true) continue;
    await host.clock.sleep(reaction);
    if ((await ask(host, "Restore"))?.awaitsRestore === true)
      trace(host, { kind: "operator-step", step: "restored", subject: BACKUP_NODE });
  }
}

/**
 * Reports how far the node has come, and how far a restore would come. A backup with a gap is thus found in every run,
 * and not only in one that loses the disk. The contents are not compared, because that would take a real restore.
 */
export async function surveyBackup(host: Host, config: ClusterConfig): Promise<ReplicaReport[]> {
  const restorable = await findRestorable(new Bucket(host, objectStoreSettingsOf(config).storeTimeout));
  const applied = (await ask(host, "Status"))?.applied;
  const report = (node: string, { epoch, lsn }: Position) => ({ node, position: positionOf(epoch, lsn), digest: "" });
  const backup = { ...report("object-store", restorable), backup: true };
  return applied === undefined ? [backup] : [report(BACKUP_NODE, applied), backup];
}

async function findRestorable(bucket: Bucket): Promise<Position> {
  const { latest } = await bucket.readManifest();
  const files = new Set(await bucket.list("checkpoint/"));
  if (!latest.files.every((key) => files.has(key))) return ORIGIN;
  for (let { position } = latest; ;) {
    const object = await bucket.readLog(position);
    if (object === undefined) return position;
    position = endOf(object);
  }
}
