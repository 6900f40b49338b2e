/** The real systems (etcd and PostgreSQL), and the simulated designs that they are compared with. */
import { join } from "node:path";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { single } from "../../topologies/single/single.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { walStreamAsync, walStreamSemi } from "../../topologies/wal-stream/wal-stream.ts";
import { startEtcd } from "./etcd.ts";
import { startPostgreSql } from "./postgresql.ts";
import { findPrograms, Testbed } from "./programs.ts";
import { measureRounds, type Round, type RunningPeer } from "./real-peers.ts";

export interface Variant {
  readonly name: string;
  readonly design: Topology;
  readonly nodes: number;
}

export interface Peer {
  /** The system's name, which is also the name of its package on conda-forge. */
  readonly id: string;
  /** The required executables, with the server first. */
  readonly programs: readonly [string, ...string[]];
  readonly debianPackage: string;
  /**
   * The first variant is the single node, which is the baseline for ratios. `start` returns the variants in the same
   * order.
   */
  readonly variants: readonly [Variant, ...Variant[]];
  start(place: Testbed, programs: string): Promise<RunningPeer>;
}

/** What was measured of a peer. */
export interface MeasuredPeer {
  readonly peer: string;
  readonly version: string;
  readonly rounds: readonly Round[];
}

export const PEERS: readonly Peer[] = [
  {
    id: "etcd",
    programs: ["etcd"],
    debianPackage: "etcd-server",
    variants: [
      { name: "one node", design: raftReadIndex, nodes: 1 },
      { name: "three nodes", design: raftReadIndex, nodes: 3 },
    ],
    start: startEtcd,
  },
  {
    id: "postgresql",
    programs: ["postgres", "initdb"],
    debianPackage: "postgresql",
    variants: [
      { name: "one node", design: single, nodes: 1 },
      { name: "asynchronous", design: walStreamAsync, nodes: 3 },
      { name: "synchronous", design: walStreamSemi, nodes: 3 },
    ],
    start: startPostgreSql,
  },
];

/** @returns undefined if the programs are missing */
export async function measurePeer(
  peer: Peer,
  folder: string,
  given: readonly string[],
): Promise<MeasuredPeer | undefined> {
  if (process.platform !== "linux") {
    console.log(`${peer.id} was NOT measured: its CPU time can only be read on Linux.`);
    return undefined;
  }
  const programs = findPrograms(peer.programs, given);
  if (programs === undefined) {
    const conda = `micromamba create -y -p DIR -c conda-forge ${peer.id}`;
    console.log(
      `${peer.id} was NOT measured: it is not on the PATH. Install it with "apt-get install ${peer.debianPackage}",`,
    );
    console.log(`or with "${conda}" and add "--programs DIR/bin".`);
    return undefined;
  }
  return Testbed.with(folder, async (place) => {
    const about = await place.start(join(programs, peer.programs[0]), ["--version"]).result();
    const rounds = await measureRounds(place, await peer.start(place, programs));
    return { peer: peer.id, version: /\d+(\.\d+)+/.exec(about)?.[0] ?? "", rounds };
  });
}
