/** A function whose result was wrong, or an error that was created at the call which started the failed work. */
export type ErrorOrigin = Error | ((...args: never[]) => unknown);

/** The library and the command line are separate bundles, so the key must be a registered symbol. */
const ORIGIN = Symbol.for("faultline.origin");

/** Notes which code of the user caused an error whose own stack does not show that. No verdict depends on it. */
export function withOrigin<Thrown>(error: Thrown, origin: ErrorOrigin | undefined): Thrown {
  if (error instanceof Error && origin !== undefined) Reflect.defineProperty(error, ORIGIN, { value: origin });
  return error;
}

export function originOfError(error: unknown): ErrorOrigin | undefined {
  return error instanceof Error ? (Reflect.get(error, ORIGIN) as ErrorOrigin | undefined) : undefined;
}
