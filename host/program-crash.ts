/** The library and the command line are separate bundles, so the key must be a registered symbol. */
const FRAMES = Symbol.for("faultline.frames");
const FORMER = Symbol.for("faultline.former-error");

/** Notes the frames of the program whose end an error reports. The error's own stack is only that of the simulator. */
export function withFrames(error: Error, frames: readonly string[]): Error {
  return Object.defineProperty(error, FRAMES, { value: frames });
}

export function framesOfProgram(error: unknown): readonly string[] | undefined {
  return error instanceof Error ? (Reflect.get(error, FRAMES) as readonly string[] | undefined) : undefined;
}

/** Notes the error with which releases up to 1.5.0 reported the same crash, and by which their cases know it. */
export function withFormerError(error: Error, former: Error): Error {
  return former.message === error.message ? error : Object.defineProperty(error, FORMER, { value: former });
}

export function formerErrorOf(error: unknown): Error | undefined {
  return error instanceof Error ? (Reflect.get(error, FORMER) as Error | undefined) : undefined;
}
