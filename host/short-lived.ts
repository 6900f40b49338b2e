/**
 * Returns the function that it gets. Use it where a run assigns a function literal to a field.
 *
 * V8 takes such a literal for a method that lives long, and creates it in the old generation. From there it keeps all
 * machines of its run alive until the next full collection, so the garbage collector copies each run that has ended.
 */
export function shortLived<Callback>(callback: Callback): Callback {
  return callback;
}
