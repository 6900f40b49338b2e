/** Compares what replication costs in etcd and in PostgreSQL with what it costs in the simulated designs. */
import { MICROSECOND, SECOND, type Duration } from "../../host/time.ts";
import { median } from "../measure.ts";
import type { MeasuredPeer, Peer } from "./peers.ts";
import type { Round } from "./real-peers.ts";
import { simulateFailover, simulateSample, type Model } from "./simulated-peers.ts";
import { ms, printRow } from "./table.ts";
import { ELECTION_TIMEOUT, type Sample } from "./yardstick.ts";

/** For each round, a sample of each variant. The first variant is one node. */
type Side = readonly (readonly Sample[])[];

const latencyOf = ({ latencies }: Sample): Duration => median(latencies);
const costOf = ({ writes, leaderTime }: Sample): Duration => leaderTime / writes;

/** The figures whose ratios are compared. */
export const COMPARED = { latency: latencyOf, throughput: (sample: Sample) => SECOND / costOf(sample) } as const;

/** The raw figures behind the ratios, each with its title and its formatter. */
const SHOWN: readonly (readonly [string, (sample: Sample) => number, (value: number) => string])[] = [
  ["write", latencyOf, ms],
  ["leader's CPU time", costOf, (cost) => `${Math.round(cost / MICROSECOND)} µs`],
  ["rate by the clock", ({ writes, duration }) => (writes * SECOND) / duration, (rate) => `${Math.round(rate)}/s`],
];

/**
 * Returns, for each round, a variant's figure divided by the single node's figure. Real and simulated results both use
 * this formula.
 */
export function ratiosOf(side: Side, variant: number, figure: (sample: Sample) => number): number[] {
  return side.map((samples) => figure(samples[variant] as Sample) / figure(samples[0] as Sample));
}

/** Simulates what was measured, and prints both. @returns by which factor each ratio is off */
export async function comparePeer(peer: Peer, { version, rounds }: MeasuredPeer): Promise<number[]> {
  const simulated: Sample[][] = [];
  const fitted: Sample[][] = [];
  for (const round of rounds) {
    const samples = await simulateVariants(peer, round);
    const surcharge = Math.max(0, Math.round(costOf(round.samples[0] as Sample) - costOf(samples[0] as Sample)));
    simulated.push(samples);
    fitted.push(await simulateVariants(peer, { ...round, surcharge }));
  }
  const sides = [rounds.map(({ samples }) => samples), simulated, fitted];
  const factors: number[] = [];
  printRow(`\n${peer.id} ${version}`, "real", "simulated", "fitted", "factor");
  for (const [at, { name, design }] of peer.variants.entries()) {
    printRow(`  ${name} (${design.id})`);
    for (const [title, figure, show] of SHOWN) {
      printRow(`    ${title}`, ...sides.map((side) => show(median(side.map((each) => figure(each[at] as Sample))))));
    }
    for (const [title, figure] of at === 0 ? [] : Object.entries(COMPARED)) {
      factors.push(
        printRatios(
          `    ${title} / one node`,
          sides.map((side) => ratiosOf(side, at, figure)),
        ),
      );
    }
  }
  if (rounds.some(({ failovers }) => failovers.length > 0)) factors.push(await compareFailovers(rounds));
  printRow("  sync, by round", ...rounds.map(({ syncs }) => ms(median(syncs))));
  printRow("  round trip, by round", ...rounds.map(({ roundTrips }) => ms(median(roundTrips))));
  printRow("  processors taken by others", ...rounds.map(({ others }) => `${Math.round(100 * others)} %`));
  return factors;
}

async function simulateVariants({ variants }: Peer, model: Model): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (const variant of variants) samples.push(await simulateSample(variant, model));
  return samples;
}

async function compareFailovers(rounds: readonly Round[]): Promise<number> {
  const simulated: Duration[][] = [];
  let seed = 0;
  for (const round of rounds) {
    const times: Duration[] = [];
    while (times.length < round.failovers.length) times.push(await simulateFailover(round, ++seed));
    simulated.push(times);
  }
  const sides = [rounds.map(({ failovers }) => failovers), simulated];
  return printRatios(
    "  failover / election timeout",
    sides.map((side) => side.map((times) => median(times) / ELECTION_TIMEOUT)),
  );
}

/**
 * Prints the median and the range of the rounds' ratios on each side.
 *
 * @returns by which factor the simulated median is off
 */
function printRatios(title: string, sides: readonly (readonly number[])[]): number {
  const [real = NaN, simulated = NaN, fitted] = sides.map(median);
  const factor = Math.max(real, simulated) / Math.min(real, simulated);
  printRow(title, ...[real, simulated, fitted, factor].map((value) => value?.toFixed(2) ?? ""));
  printRow(
    "      range of the rounds",
    ...sides.map((ratios) => `${Math.min(...ratios).toFixed(2)}-${Math.max(...ratios).toFixed(2)}`),
  );
  return factor;
}
