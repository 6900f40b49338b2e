/** What distinguishes the service "object-store" from a map in memory: latency, transient errors and billed requests. */

import * as v from "valibot";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { drawLatency } from "../../sim/fs/disk-profile.ts";
import type { ObjectStoreNumbers } from "../../topologies/definition/placement.ts";
import { withTail } from "../plans/hardware.ts";
import type { AnswerRequest, PriceClass } from "./service.ts";
import { latency, rate } from "../plans/hardware-schema.ts";
import { perMillion } from "../plans/basic-schemas.ts";

/**
 * Amazon S3 Standard, from a machine in its region; docs/designs.md has the sources. The latencies were
 * measured by TopicPartition. The bandwidth is AWS's figure for one request, and the errors are what remains of the
 * 99.99 % availability for which S3 is designed.
 */
export const S3_STANDARD: Required<ObjectStoreNumbers> = {
  read: 26 * MILLISECOND,
  readP99: 86 * MILLISECOND,
  write: 70 * MILLISECOND,
  writeP99: 137 * MILLISECOND,
  bandwidth: 85_000_000,
  errorsPerMillion: 100,
};

/** The true times at which an object store received its requests, including those that failed. */
export type RequestTimes = Readonly<Record<PriceClass, number[]>>;

/** The fastest request, the median and the slowest request before the tail, in multiples of the median. */
const SPREAD = [0.6, 1, 1.4];

/**
 * Returns the function through which an object store answers its requests.
 *
 * @param numbers undefined for a store that answers at once and never fails
 * @param onRequest called when a request arrives
 */
export function answerAsObjectStore(
  host: Host,
  numbers: ObjectStoreNumbers | undefined,
  onRequest: (billedAs: PriceClass) => void,
): AnswerRequest {
  const answer = numbers === undefined ? undefined : answerLate(host, numbers);
  return (request) => {
    onRequest(request.billedAs);
    return answer === undefined ? request.carryOut() : answer(request);
  };
}

function answerLate(host: Host, numbers: ObjectStoreNumbers): AnswerRequest {
  const { bandwidth, errorsPerMillion } = { ...S3_STANDARD, ...numbers };
  const [reads, writes] = [latenciesOf(numbers, "read"), latenciesOf(numbers, "write")];
  const [latency, errors] = [host.random("latency"), host.random("errors")];
  return async (request) => {
    const time =
      drawLatency(request.changes ? writes : reads, latency) + Math.ceil((request.bytes * SECOND) / bandwidth);
    // A request takes effect at any moment before its reply, so concurrent requests can do so in any order.
    const before = latency.between(0, time);
    const fails = errors.chance(errorsPerMillion, 1_000_000);
    await host.clock.sleep(before);
    // An error does not tell the client whether its change was made.
    const reply = fails && errors.chance(1, 2) ? null : request.carryOut();
    await host.clock.sleep(time - before);
    return fails ? null : reply;
  };
}

/** Returns the quantiles of a latency. If only the median is given, the tail keeps its usual proportion to it. */
function latenciesOf(numbers: ObjectStoreNumbers, kind: "read" | "write"): readonly Duration[] {
  const median = numbers[kind] ?? S3_STANDARD[kind];
  const p99 = numbers[`${kind}P99`] ?? Math.round((median / S3_STANDARD[kind]) * S3_STANDARD[`${kind}P99`]);
  return withTail(
    SPREAD.map((factor) => Math.round(factor * median)),
    p99,
  );
}

/** What a plan may say about the service. */
export const objectStoreSchema = v.strictObject({
  read: v.exactOptional(latency),
  write: v.exactOptional(latency),
  readP99: v.exactOptional(latency),
  writeP99: v.exactOptional(latency),
  bandwidth: v.exactOptional(rate),
  errorsPerMillion: v.exactOptional(perMillion),
});

/** Returns the 99th percentile that is below its median, if there is one. */
export function impossibleObjectTail(numbers: ObjectStoreNumbers = {}): "readP99" | "writeP99" | undefined {
  const { read, write } = { ...S3_STANDARD, ...numbers };
  if ((numbers.readP99 ?? read) < read) return "readP99";
  return (numbers.writeP99 ?? write) < write ? "writeP99" : undefined;
}
