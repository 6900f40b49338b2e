/** What a number in a system file counts, which decides the units that it may have. */
export type Quantity = "count" | "share" | "bytes" | "rate" | "bandwidth";

const COUNTS = { "": 1, k: 1e3, K: 1e3, M: 1e6, G: 1e9 };
const BYTES = { B: 1, byte: 1, bytes: 1, kB: 1e3, KB: 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };
const BITS = { kbit: 1e3 / 8, Mbit: 1e6 / 8, Gbit: 1e9 / 8, Mb: 1e6 / 8, Gb: 1e9 / 8 };

const perSecond = (units: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(
    Object.entries(units).flatMap(([name, size]) => [`${name}/s`, `${name}ps`].map((each) => [each, size])),
  );

/** Case matters: "Mb" and "MB" differ by a factor of eight, and "m" may be minutes. */
const UNITS: Readonly<Record<Quantity, Readonly<Record<string, number>>>> = {
  count: COUNTS,
  share: { "": 1, "%": 0.01 },
  bytes: { "": 1, ...BYTES },
  rate: { ...COUNTS, ...perSecond(COUNTS) },
  bandwidth: { "": 1, ...perSecond({ ...BYTES, ...BITS }) },
};

/** A single comma may be a decimal one, so thousands count only if they cannot be read otherwise, as in 10,000,000. */
const AMOUNT = /^(\d+(?:\.\d+)?|[1-9]\d{0,2}(?:[ _]\d{3})+|[1-9]\d{0,2}(?:,\d{3}){2,}|[1-9]\d{0,2},000)\s*([a-z%/]*)$/i;

/** Reads a number as people type it, such as "5", "10k", "90%", "4 KiB" or "1 Gbit/s". Returns undefined for any other text. */
export function parseAmount(text: string, quantity: Quantity): number | undefined {
  const [, digits, unit = ""] = AMOUNT.exec(text.trim()) ?? [];
  const units = UNITS[quantity];
  if (digits === undefined || !Object.hasOwn(units, unit)) return undefined;
  // Rounding removes what binary fractions add: 1.1 * 1000 is no whole number.
  return Number((Number(digits.replaceAll(/[ _,]/g, "")) * (units[unit] as number)).toPrecision(15));
}
