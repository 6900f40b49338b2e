/** Runs one critical section at a time, in the order of the calls. */
export class Mutex {
  private last: Promise<unknown> = Promise.resolve();

  /** Runs `section` after all earlier ones have settled, and returns its result. */
  run<T>(section: () => Promise<T>): Promise<T> {
    if (typeof (section as unknown) !== "function")
      throw new TypeError("Mutex.run takes a function, as in lock.run(async () => {…})");
    const result = runAfter(this.last, section);
    this.last = result.then(nothing, nothing);
    return result;
  }
}

async function runAfter<T>(last: Promise<unknown>, section: () => Promise<T>): Promise<T> {
  await last;
  return await section();
}

function nothing(): void {
  // The next section runs whether or not this one succeeded.
}
