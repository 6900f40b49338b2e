/** Compares what replication costs in etcd and in PostgreSQL with what it costs in the simulated designs. */
import { loadavg } from "node:os";
import { join } from "node:path";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { walStreamAsync, walStreamSemi } from "../../topologies/wal-stream/wal-stream.ts";
import { Etcd } from "./etcd.ts";
import { PostgreSql } from "./postgresql.ts";
import { findPrograms, Testbed } from "./programs.ts";
import { median, quantile } from "../measure.ts";
import { simulateFailover, simulateWrites } from "./simulated-peers.ts";
import { ms, printFactor, printRow } from "./table.ts";
import { timeInTurns } from "./turns.ts";
import { ELECTION_TIMEOUT, type Hardware } from "./yardstick.ts";

const FAILOVERS = 11;

/** A system that Faultline did not write. */
export interface Peer {
  /** Also its package on conda-forge. */
  readonly id: string;
  readonly programs: readonly string[];
  readonly debianPackage: string;
  /** Measures and prints. @returns by which factor each ratio is off */
  compare(place: Testbed, programs: string): Promise<number[]>;
}

export const PEERS: readonly Peer[] = [
  { id: "etcd", programs: ["etcd"], debianPackage: "etcd-server", compare: compareEtcd },
  { id: "postgresql", programs: ["postgres", "initdb"], debianPackage: "postgresql", compare: comparePostgreSql },
];

/** @returns undefined if the programs are missing */
export async function comparePeer(peer: Peer, folder: string, given: readonly string[]): Promise<number[] | undefined> {
  const programs = findPrograms(peer.programs, given);
  if (programs !== undefined) return Testbed.with(folder, (place) => peer.compare(place, programs));
  const conda = `micromamba create -y -p DIR -c conda-forge ${peer.id}`;
  console.log(
    `\n${peer.id} was NOT measured: it is not on the PATH. Install it with "apt-get install ${peer.debianPackage}",`,
  );
  console.log(`or with "${conda}" and add "--programs DIR/bin".`);
  return undefined;
}

async function compareEtcd(place: Testbed, programs: string): Promise<number[]> {
  const one = await Etcd.start(place, programs, 1);
  const three = await Etcd.start(place, programs, 3);
  const real = await timeInTurns(place, {
    one: (round) => one.write(round),
    three: (round) => three.write(round),
    bare: () => one.ask(),
  });
  const failovers: Duration[] = [];
  while (failovers.length < FAILOVERS) failovers.push(await three.failOver());
  one.close();
  three.close();

  const simulated: Duration[] = [];
  for (let seed = 1; seed <= FAILOVERS; seed++) simulated.push(await simulateFailover(real, seed));
  printRow(`\netcd ${await versionOf(place, programs, "etcd")} and ${raftReadIndex.id}`, "real", "simulated", "factor");
  const writes = printPair(
    ["write, one node", real.one, await simulateWrites(raftReadIndex, 1, real)],
    ["write, three nodes", real.three, await simulateWrites(raftReadIndex, 3, real)],
    "three nodes / one",
  );
  const range = (values: readonly Duration[]): string =>
    [0, 1].map((share) => Math.round(quantile(values, share) / MILLISECOND)).join("-") + " ms";
  printRow("  failover", ms(median(failovers)), ms(median(simulated)));
  printRow(`  range of ${FAILOVERS} failovers`, range(failovers), range(simulated));
  const failover = printFactor(
    "failover / election timeout",
    median(failovers) / ELECTION_TIMEOUT,
    median(simulated) / ELECTION_TIMEOUT,
  );
  printMachine(real, real.bare);
  return [writes, failover];
}

async function comparePostgreSql(place: Testbed, programs: string): Promise<number[]> {
  const cluster = await PostgreSql.start(place, programs);
  const real = await timeInTurns(place, {
    asynchronous: (round) => cluster.asynchronous.write(round),
    synchronous: (round) => cluster.synchronous.write(round),
    bare: () => cluster.asynchronous.query("SELECT 1"),
  });
  cluster.close();
  printRow(
    `\nPostgreSQL ${await versionOf(place, programs, "postgres")} and wal-stream`,
    "real",
    "simulated",
    "factor",
  );
  const writes = printPair(
    ["write, asynchronous", real.asynchronous, await simulateWrites(walStreamAsync, 3, real)],
    ["write, one replica waited for", real.synchronous, await simulateWrites(walStreamSemi, 3, real)],
    "synchronous / asynchronous",
  );
  printMachine(real, real.bare);
  return [writes];
}

type Variant = readonly [name: string, real: readonly Duration[], simulated: readonly Duration[]];

/** Prints the medians of two variants and their ratio. @returns by which factor the simulated ratio is off */
function printPair(base: Variant, other: Variant, ratio: string): number {
  for (const [name, real, simulated] of [base, other]) printRow(`  ${name}`, ms(median(real)), ms(median(simulated)));
  return printFactor(ratio, median(other[1]) / median(base[1]), median(other[2]) / median(base[2]));
}

function printMachine({ syncs, roundTrips }: Hardware, bare: readonly Duration[]): void {
  printRow("  request without a write", ms(median(bare)));
  printRow("  sync", ms(median(syncs)));
  printRow("  round trip", ms(median(roundTrips)));
  printRow("  load average", (loadavg()[0] ?? 0).toFixed(1));
}

async function versionOf(place: Testbed, programs: string, name: string): Promise<string> {
  return /\d+(\.\d+)+/.exec(await place.start(join(programs, name), ["--version"]).result())?.[0] ?? "";
}
