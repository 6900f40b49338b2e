import * as v from "valibot";

/** The building blocks of the schemas of plans and faults. */

export const whole = v.pipe(v.number(), v.safeInteger());
export const natural = v.pipe(whole, v.minValue(0));
export const perMillion = v.pipe(natural, v.maxValue(1_000_000));
export const name = v.pipe(v.string(), v.minLength(1), v.maxLength(200));
export const text = v.pipe(v.string(), v.maxLength(1_000_000));
