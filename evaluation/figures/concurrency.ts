import { SECOND } from "../../host/time.ts";
import { WINDOW_ROUND_TRIPS } from "../../runs/load/load.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { primariesOf } from "../deployment.ts";
import type { Measurements } from "../saved/measurements.ts";
import { storageServiceOf } from "../storage.ts";
import { figureOf } from "./figures.ts";

/** This many requests in progress keep a machine that accepts writes busy, unless they wait for distant replicas. */
const REQUESTS_PER_PRIMARY = 512;

/**
 * Returns the number of requests in progress for which a design's throughput is stated; undefined if measurements are
 * missing. It is calculated, and `npm run bench throughput` tests it at full speed. Far fewer requests cannot reach the
 * throughput, and far more may exceed it, because more of them share a sync.
 */
export function concurrencyOf(
  topology: Topology,
  measurements: Measurements,
  id: "highest-rate" | "replica-rate" = "highest-rate",
): number | undefined {
  const { system } = measurements;
  const rate = figureOf(id, topology, measurements);
  const write = figureOf("write-at-rest", topology, measurements);
  if (rate === undefined || write === undefined) return undefined;
  // A write that is quicker than a round trip between the machines does not wait for one. Under load, each round trip
  // takes several times as long as at rest.
  const roundTrip = Math.min(write.value, system.roundTrip["node-node"]);
  // An upload answers all its writes at once. Only a second batch keeps the processors busy during the next upload.
  const batches = storageServiceOf(topology, system) === undefined ? 1 : 2;
  const wait = Math.max(batches * write.value, WINDOW_ROUND_TRIPS * roundTrip);
  // By Little's law, the requests in progress are the rate times the time that each of them takes.
  return Math.max(REQUESTS_PER_PRIMARY * primariesOf(topology, system), Math.ceil((rate.value * wait) / SECOND));
}
