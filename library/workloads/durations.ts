/** What the ready-made workloads have in common about the times after which a message or a lock is free again. */
import { checkKeys } from "../../host/check-keys.ts";
import { MILLISECOND, MINUTE } from "../../host/time.ts";

/**
 * How many such times the final reads wait before they blame a store. A request of unknown outcome may arrive late, and
 * take the message or the lock once more, and so may a failover restart the timers.
 */
export const GRACE_PERIODS = 3;

/** @throws TypeError unless the option is a duration for which the final reads can wait within the limit of a run */
export function checkDuration(where: string, name: string, isRequired: boolean, options: object = {}): void {
  checkKeys(where, options, [name], { strict: true });
  const value: unknown = Reflect.get(options, name);
  if (value === undefined && !isRequired) return;
  if (!Number.isSafeInteger(value) || (value as number) < MILLISECOND || (value as number) > MINUTE)
    throw new TypeError(`${where}: '${name}' must be from 1 ms to 1 min, in nanoseconds, such as 2 * SECOND`);
}
