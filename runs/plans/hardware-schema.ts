import * as v from "valibot";
import { SECOND } from "../../host/time.ts";
import type { NetworkProfileName } from "../../sim/network/profile.ts";
import { natural } from "./basic-schemas.ts";
import type { DiskNumbers, DiskProfileName, NetworkNumbers } from "./hardware.ts";
import type { FullLoad } from "../load/load.ts";

const diskName = v.picklist(["nvme", "ssd", "network", "network-fast"]);
const networkName = v.picklist(["rack", "region", "cross-region"]);

/** Larger latencies would leave no time for anything else in a run. */
export const latency = v.pipe(natural, v.maxValue(10 * SECOND));
export const rate = v.pipe(natural, v.minValue(1));

/** Accepts a profile's name or custom numbers. Unlike a union, choosing by type lets an error name the wrong field. */
function nameOrNumbers(profile: v.GenericSchema, numbers: v.GenericSchema): v.GenericSchema {
  return v.lazy((input) => (typeof input === "object" && input !== null ? numbers : profile));
}

/** The schema of a disk: its profile or its numbers. */
export const diskSchema = nameOrNumbers(
  diskName,
  v.strictObject({
    like: v.exactOptional(diskName),
    read: v.exactOptional(latency),
    write: v.exactOptional(latency),
    sync: v.exactOptional(latency),
    readP99: v.exactOptional(latency),
    writeP99: v.exactOptional(latency),
    syncP99: v.exactOptional(latency),
    syncTimes: v.exactOptional(v.pipe(v.array(latency), v.minLength(2), v.maxLength(1_001), v.readonly())),
    bandwidth: v.exactOptional(rate),
    iops: v.exactOptional(rate),
  }),
) as v.GenericSchema<DiskProfileName | DiskNumbers>;

const networkNumbers = v.strictObject({
  like: v.exactOptional(networkName),
  latency: v.exactOptional(latency),
  jitter: v.exactOptional(latency),
  spike: v.exactOptional(latency),
  bandwidth: v.exactOptional(rate),
});

/** The schema of the links between machines. */
export const networkSchema = nameOrNumbers(networkName, networkNumbers) as v.GenericSchema<
  NetworkProfileName | NetworkNumbers
>;

/** The schema of the links between the clients of a load and the nodes. */
export const clientNetworkSchema = nameOrNumbers(
  v.picklist(["primary-rack", "rack", "region", "cross-region"]),
  networkNumbers,
) as v.GenericSchema<FullLoad["network"]>;

const perMille = v.exactOptional(v.pipe(natural, v.minValue(1), v.maxValue(1_000_000)));

/** The schema of the processors of nodes. */
export const processorsSchema = v.strictObject({
  cores: v.exactOptional(v.pipe(natural, v.minValue(1), v.maxValue(1_024))),
  costPerMille: perMille,
  requestPerMille: perMille,
  messagePerMille: perMille,
});
