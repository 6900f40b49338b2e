import * as v from "valibot";
import { MILLISECOND, SECOND } from "../host/time.ts";
import { natural } from "../runs/plans/basic-schemas.ts";
import { SERVICES } from "../topologies/definition/placement.ts";
import { costsFor } from "./costs.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, type System } from "./system.ts";

const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const positive = v.pipe(natural, v.minValue(1));
const share = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
const latency = v.strictObject({ p50: natural, p99: natural });
const names = v.array(v.string());
const site = v.strictObject({
  name: v.string(),
  machines: natural,
  witnesses: natural,
  standbys: natural,
  clients: share,
  roundTrips: v.array(natural),
});
const siteLoss = v.strictObject({
  lost: v.exactOptional(amount),
  lostTime: v.exactOptional(natural),
  writesBackWithin: v.exactOptional(natural),
  of: v.exactOptional(v.array(names)),
});

const { load, objectStore, prices, repair, replication } = DEFAULT_SYSTEM;

/**
 * Optional fields are missing in measurements of versions 1 and 2. Their defaults describe how those were made: for
 * example, each design had its own timeout, and in version 1 all machines held a copy, and some failures never hit.
 * Version 3 gained the fields of the object store later, and no built-in design of earlier files used one.
 * It also gained `needs.failures`, `needs.lossAYear`, `machines.storage`, the sites and `lacks` later.
 */
const stored = v.strictObject({
  sites: v.exactOptional(
    v.pipe(
      v.array(site),
      v.check((sites) => sites.some(({ machines }) => machines > 0)),
      v.check((sites) => sites.every(({ roundTrips }) => roundTrips.length === sites.length)),
    ),
  ),
  leader: v.exactOptional(names),
  neverLeader: v.exactOptional(names),
  acknowledge: v.exactOptional(v.literal("other-site")),
  machines: v.pipe(
    v.strictObject({
      count: positive,
      copies: v.optional(positive),
      shards: v.optional(positive, 3),
      zones: v.optional(positive, 1),
      cores: positive,
      storage: v.optional(positive, DEFAULT_SYSTEM.machines.storage),
      requestCost: v.optional(natural, 25_000),
    }),
    v.transform(({ count, copies = count, ...rest }) => ({ count, copies, ...rest })),
  ),
  costs: v.optional(v.strictObject({ request: positive, message: positive, engine: positive })),
  disk: v.strictObject({ sync: latency, read: latency }),
  sharedDisk: v.strictObject({ sync: latency, read: latency, iops: positive }),
  objectStore: v.optional(
    v.strictObject({ write: latency, read: latency, bandwidth: positive, errors: share }),
    objectStore,
  ),
  lacks: v.exactOptional(v.array(v.picklist(SERVICES))),
  roundTrip: v.strictObject({ "client-primary": natural, "node-node": natural, "within-zone": v.optional(natural) }),
  timeouts: v.optional(v.strictObject({ detection: positive, election: natural, lease: natural }), {
    detection: 400 * MILLISECOND,
    election: 0,
    lease: 30 * SECOND,
  }),
  replication: v.optional(v.strictObject({ lag: natural, bandwidth: positive }), {
    ...replication,
    lag: 100 * MILLISECOND,
  }),
  load: v.strictObject({
    reads: share,
    rate: positive,
    bytes: natural,
    keys: positive,
    cached: v.optional(share, load.cached),
  }),
  needs: v.strictObject({
    consistency: v.optional(v.picklist(CONSISTENCIES), "bounded"),
    writeP99: natural,
    readP99: v.optional(natural, 0),
    readAge: natural,
    lost: amount,
    lostTime: v.optional(natural, 0),
    writesBackWithin: natural,
    failures: v.optional(positive, 1),
    lossAYear: v.optional(share, 1),
    minutesAYear: amount,
    budget: v.optional(amount, 0),
    siteLoss: v.exactOptional(siteLoss),
  }),
  failuresAYear: v.strictObject({
    process: amount,
    machine: amount,
    disk: amount,
    sharedDisk: v.optional(amount),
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
  prices: v.strictObject({
    machineMonth: amount,
    gigabyteMonth: amount,
    trafficGigabyte: amount,
    objectGigabyteMonth: v.optional(amount, prices.objectGigabyteMonth),
    objectWrites: v.optional(amount, prices.objectWrites),
    objectReads: v.optional(amount, prices.objectReads),
  }),
});

/** The schema of a {@link System} in the product's own files, in its units. */
export const systemSchema: v.GenericSchema<unknown, System> = v.pipe(
  stored,
  v.transform((read): System => {
    const {
      machines: { requestCost, ...machines },
      costs = costsFor(requestCost),
      ...rest
    } = read;
    const { roundTrip, failuresAYear } = rest;
    return {
      machines,
      costs,
      ...rest,
      roundTrip: { ...roundTrip, "within-zone": roundTrip["within-zone"] ?? roundTrip["node-node"] },
      failuresAYear: { ...failuresAYear, sharedDisk: failuresAYear.sharedDisk ?? failuresAYear.disk },
    };
  }),
);
