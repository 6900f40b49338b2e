import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import type { Connection, Listener } from "../../../host/network.ts";
import { acceptConnections } from "../../serving/accept-connections.ts";
import { SnapshotError } from "../../replication/copy-receiver.ts";
import { trace } from "../events.ts";
import { DamagedCopyError, type SnapshotReceiver } from "./snapshot-receiver.ts";
import type { RaftDriver } from "./driver.ts";
import { clusterOf } from "./members.ts";
import {
  decodePart,
  encodePart,
  SNAPSHOT_PORT,
  SnapshotProtocolError,
  type SnapshotPart,
} from "./snapshot-protocol.ts";

/** What the snapshot listener needs from a node. */
export interface SnapshotOwner {
  /** Undefined while the node accepts no snapshots. */
  readonly driver: RaftDriver | undefined;
  nextGeneration(): number;
  fail(error: unknown): void;
}

/** Accepts snapshots until it is closed, one at a time, and passes each to the core when it is complete. */
export function acceptSnapshots(host: Host, owner: SnapshotOwner): Listener {
  let latest: { readonly connection: Connection; readonly term: number } | undefined;
  return acceptConnections(host, SNAPSHOT_PORT, "accept snapshots", (connection) => {
    const begin = (term: number): boolean => {
      // Refuse a former leader that connects late. Any other sender replaces the transfer in progress: it either leads
      // a later term, or has itself abandoned that transfer.
      if (latest !== undefined && term < latest.term) return false;
      latest?.connection.reset();
      latest = { connection, term };
      return true;
    };
    host.spawn(`snapshot from ${connection.peer.host}`, () => receiveSnapshot(host, owner, connection, begin));
  });
}

/** @param isWelcome called with the term of a snapshot before it is received; ends the transfer of any earlier one */
async function receiveSnapshot(
  host: Host,
  owner: SnapshotOwner,
  connection: Connection,
  isWelcome: (term: number) => boolean,
): Promise<void> {
  const { driver } = owner;
  if (driver === undefined) {
    connection.reset();
    return;
  }
  const { codec, config, parts } = driver.context;
  const cluster = clusterOf(config);
  let receiver: SnapshotReceiver | undefined;
  const receive = async (): Promise<SnapshotPart | undefined> => {
    const bytes = await connection.receive();
    return bytes === undefined ? undefined : decodePart(codec, cluster, bytes);
  };
  try {
    const begin = await receive();
    if (begin?.kind !== "begin") throw new SnapshotError("a copy must begin with its description");
    if (begin.to !== driver.core.id) throw new SnapshotError(`it is for ${begin.to}`);
    if (!isWelcome(begin.term)) {
      connection.reset();
      return;
    }
    const generation = owner.nextGeneration();
    receiver = new parts.SnapshotReceiver(driver.context, generation);
    const { from, to, term, index, indexTerm, configuration } = begin;
    const whole = await receiver.run(begin, receive);
    const message = { kind: "snapshot", from, to, term, index, indexTerm, configuration } as const;
    const taken = whole && !driver.ended && driver.snapshotReceived(message, generation);
    if (taken) receiver = undefined;
    else await receiver.clear();
    if (whole) await connection.send(encodePart(codec, cluster, { kind: "received", taken, damaged: false }));
    connection.close();
  } catch (error) {
    if (error instanceof DamagedCopyError) {
      // Report the damage. Otherwise the sender would retry for ever without knowing the cause.
      const part = encodePart(codec, cluster, { kind: "received", taken: false, damaged: true });
      await connection.send(part).catch(() => undefined);
      connection.close();
    } else connection.reset();
    if (error instanceof SnapshotError) {
      const from = connection.peer.host;
      // An unusable copy is no violation of the protocol. A correct sender may stop early, send to a member that has
      // been replaced, or read its copy from a disk with bit rot.
      const reason = error instanceof SnapshotProtocolError ? "malformed" : "unusable-copy";
      trace(host, { kind: "message-dropped", from, reason, detail: error.message });
    } else if (!isNetworkError(error)) {
      if (!driver.ended) owner.fail(error);
      return;
    }
    // Otherwise, part of a copy would stay on the disk until the next start.
    await receiver?.clear().catch((failure: unknown) => {
      if (!driver.ended) owner.fail(failure);
    });
  }
}
