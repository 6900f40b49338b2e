import * as v from "valibot";
import { natural } from "../runs/basic-schemas.ts";
import { DEFAULT_SYSTEM, type System } from "./system.ts";

const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const positive = v.pipe(natural, v.minValue(1));
const share = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
const latency = v.strictObject({ p50: natural, p99: natural });

const { load, repair } = DEFAULT_SYSTEM;

/**
 * The schema of a {@link System} in the product's own files, in its units. Optional fields are missing in measurements of
 * version 1. Their defaults describe how those were made: all machines held a copy, and some failures never struck.
 */
export const systemSchema: v.GenericSchema<unknown, System> = v.strictObject({
  machines: v.pipe(
    v.strictObject({
      count: positive,
      copies: v.optional(positive),
      shards: v.optional(positive, 3),
      zones: v.optional(positive, 1),
      cores: positive,
      requestCost: natural,
    }),
    v.transform(({ count, copies = count, ...rest }) => ({ count, copies, ...rest })),
  ),
  disk: v.strictObject({ sync: latency, read: latency }),
  sharedDisk: v.strictObject({ sync: latency, read: latency, iops: positive }),
  roundTrip: v.strictObject({ "client-primary": natural, "node-node": natural }),
  load: v.strictObject({
    reads: share,
    rate: positive,
    bytes: natural,
    keys: positive,
    cached: v.optional(share, load.cached),
  }),
  needs: v.strictObject({
    writeP99: natural,
    readP99: v.optional(natural, 0),
    readAge: natural,
    lost: amount,
    lostTime: v.optional(natural, 0),
    writesBackWithin: natural,
    minutesAYear: amount,
    budget: v.optional(amount, 0),
  }),
  failuresAYear: v.strictObject({
    process: amount,
    machine: amount,
    disk: amount,
    diskFull: v.optional(amount, 0),
    diskStall: v.optional(amount, 0),
    link: amount,
    storageServer: amount,
    zone: v.optional(amount, 0),
  }),
  repair: v.strictObject({
    process: natural,
    machine: natural,
    link: natural,
    storageServer: natural,
    diskFull: v.optional(natural, repair.diskFull),
    diskStall: v.optional(natural, repair.diskStall),
    zone: v.optional(natural, repair.zone),
    person: natural,
  }),
  prices: v.strictObject({ machineMonth: amount, gigabyteMonth: amount, trafficGigabyte: amount }),
});
