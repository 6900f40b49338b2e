import * as v from "valibot";
import { MILLISECOND, MINUTE, SECOND, type Duration } from "../../host/time.ts";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { natural, whole } from "../plans/basic-schemas.ts";
import { clientNetworkSchema, networkSchema } from "../plans/hardware-schema.ts";
import { expectedOperations, fullLoad, type Load } from "./load.ts";

const MAX_OPERATIONS = 1_000_000;
/** Bytes of all values together. Each node has its own copy, in the memory of this process. */
const MAX_BYTES = 512 * 1024 * 1024;

const between = (min: number, max: number) => v.pipe(whole, v.minValue(min), v.maxValue(max));

export const MAX_SITES = 1_000;
const places = v.exactOptional(v.pipe(v.array(natural), v.readonly()));
const siteSchema = v.strictObject({
  network: networkSchema,
  to: v.exactOptional(v.pipe(v.array(networkSchema), v.readonly())),
  nodes: places,
  clients: v.exactOptional(v.pipe(v.number(), v.finite(), v.minValue(0))),
  readsAt: places,
});

/** The schema of {@link Load}, for plans that come from files. */
export const loadSchema = v.strictObject({
  rate: between(1, 1_000_000),
  changes: v.exactOptional(
    v.pipe(v.array(v.strictObject({ from: natural, rate: between(1, 1_000_000) })), v.readonly()),
  ),
  reads: v.exactOptional(v.pipe(v.number(), v.minValue(0), v.maxValue(1))),
  bytes: v.exactOptional(between(0, 65_536)),
  keys: v.exactOptional(between(1, 10_000_000)),
  idle: v.exactOptional(natural),
  warmUp: v.exactOptional(between(0, 10 * MINUTE)),
  opening: v.exactOptional(between(0, 10 * MINUTE)),
  duration: v.exactOptional(between(MILLISECOND, 60 * MINUTE)),
  retry: v.exactOptional(between(MILLISECOND, 60 * MINUTE)),
  readFrom: v.exactOptional(v.picklist(["primary", "replica"])),
  readAge: v.exactOptional(natural),
  network: v.exactOptional(clientNetworkSchema),
  storageNetwork: v.exactOptional(networkSchema),
  sites: v.exactOptional(v.pipe(v.array(siteSchema), v.minLength(1), v.maxLength(MAX_SITES), v.readonly())),
  leader: v.exactOptional(v.picklist(["awaited", "placed"])),
  inFlight: v.exactOptional(between(1, 100_000)),
  sessions: v.exactOptional(between(1, 128)),
  recovery: v.exactOptional(
    v.strictObject({
      from: natural,
      writes: between(1, 10_000),
      afterwards: v.exactOptional(between(MILLISECOND, 600 * MINUTE)),
    }),
  ),
});

/**
 * Checks the limits that depend on several fields of a load.
 *
 * @param limit the limit of the plan
 * @returns the field and what is wrong with it; undefined if the load is valid
 */
export function loadProblem(load: Load, limit: Duration): Translatable | undefined {
  const { keys, bytes, warmUp, duration, retry, changes } = fullLoad(load);
  if (changes.some(({ from }, place) => from < (changes[place - 1]?.from ?? 0))) {
    return msg`load.changes: the moments must be in order`;
  }
  const operations = expectedOperations(load);
  if (operations > MAX_OPERATIONS) {
    return msg`load.rate: ${operations} operations in warmUp and duration; a run has up to ${MAX_OPERATIONS}`;
  }
  if (keys * bytes > MAX_BYTES) {
    return msg`load.keys: ${keys} values of ${bytes} bytes take ${keys * bytes} bytes; a database has up to ${MAX_BYTES}`;
  }
  const min = warmUp + duration + retry;
  // Clients could not finish in time, and the design would be blamed for it.
  if (min >= limit)
    return msg`load.duration: with warmUp and retry it takes ${min / SECOND} s, and limit is ${limit / SECOND} s`;
  return undefined;
}
